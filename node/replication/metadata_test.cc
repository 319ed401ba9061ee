// The rows of replication agree with the reference, and with them the generic commands are
// complete.
#include "node/commands/testing/metadata.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "node/commands/generic/generic.h"
#include "node/commands/migrate/migrate.h"
#include "node/commands/sort/sort.h"
#include "node/commands/testing/reference_commands.h"
#include "node/replication/replication.h"

namespace slotmesh::node {
namespace {

TEST(Metadata, RowsAgreeWithTheReference) {
  const absl::StatusOr<nlohmann::json> reference = LoadReference();
  if (!reference.ok()) GTEST_SKIP() << reference.status().message();
  EXPECT_EQ(ExpectRowsAgree(ReplicationCommands(), *reference), 9u);
  ExpectGroupComplete("generic",
                      {GenericCommands(), MigrateCommands(), SortCommands(), ReplicationCommands()},
                      *reference);
}

}  // namespace
}  // namespace slotmesh::node
