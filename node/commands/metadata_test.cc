// Every row agrees with the reference (node/commands/testing/metadata.h).
#include "node/commands/testing/metadata.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "node/commands/acl/acl.h"
#include "node/commands/bitmaps/bitmaps.h"
#include "node/commands/connection/client.h"
#include "node/commands/connection/connection.h"
#include "node/commands/generic/generic.h"
#include "node/commands/geo/geo.h"
#include "node/commands/hashes/hashes.h"
#include "node/commands/hyperloglog/hyperloglog.h"
#include "node/commands/lists/lists.h"
#include "node/commands/migrate/migrate.h"
#include "node/commands/pubsub/pubsub.h"
#include "node/commands/server/command_family.h"
#include "node/commands/server/server.h"
#include "node/commands/sets/sets.h"
#include "node/commands/sort/sort.h"
#include "node/commands/streams/streams.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/reference_commands.h"
#include "node/commands/transactions/transactions.h"
#include "node/commands/zsets/zsets.h"

namespace slotmesh::node {
namespace {

TEST(Metadata, RowsAgreeWithTheReference) {
  const absl::StatusOr<nlohmann::json> reference = LoadReference();
  if (!reference.ok()) GTEST_SKIP() << reference.status().message();
  size_t compared = 0;
  for (const auto rows : {StringCommands(), BitmapCommands(),          SetCommands(),
                          HashCommands(),   GenericCommands(),         MigrateCommands(),
                          ListCommands(),   StreamCommands(),          SortCommands(),
                          PubSubCommands(), SortedSetReadCommands(),   SortedSetWriteCommands(),
                          GeoCommands(),    HyperLogLogCommands(),     CommandCommands(),
                          AclCommandRows(), ConnectionCommands(),      TransactionCommands(),
                          ClientCommands(), ServerContainerCommands(), ServerPlainCommands()}) {
    compared += ExpectRowsAgree(rows, *reference);
  }
  EXPECT_GE(compared, 140u);
}

TEST(Metadata, AllCommandsOfTheGroupsAreHere) {
  const absl::StatusOr<nlohmann::json> reference = LoadReference();
  if (!reference.ok()) GTEST_SKIP() << reference.status().message();
  const std::pair<std::string, std::vector<absl::Span<const CommandSpec>>> groups[] = {
      {"string", {StringCommands()}},
      {"set", {SetCommands()}},
      {"hash", {HashCommands()}},
      {"list", {ListCommands()}},
      {"pubsub", {PubSubCommands()}},
      {"bitmap", {BitmapCommands()}},
      {"geo", {GeoCommands()}},
      {"hyperloglog", {HyperLogLogCommands()}},
      {"sorted-set", {SortedSetReadCommands(), SortedSetWriteCommands()}},
  };
  for (const auto& [group, families] : groups) {
    ExpectGroupComplete(group, families, *reference);
  }
}

}  // namespace
}  // namespace slotmesh::node
