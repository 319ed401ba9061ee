#include "admin/import/side_checks.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "admin/resp/layout.h"
#include "admin/view/info_fields.h"
#include "admin/view/poll.h"
#include "admin/writer/partial_key.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kAckTimeout = absl::Seconds(3);  // Replicas acknowledge every second.
constexpr absl::Duration kAckPoll = absl::Milliseconds(50);
constexpr const char* kAckWaitMillis = "250";  // Below any timeout of the connection.

node::ReplyValue AskOrEmpty(RespClient& client, const std::vector<std::string>& words) {
  return client.Ask(words).value_or(node::ReplyValue());
}

InfoFields AskFields(RespClient& client, const std::vector<std::string>& words) {
  return ParseInfoFields(AskOrEmpty(client, words).text);
}

// Includes the primaries without hash slots, which may have whole databases.
std::vector<HostPort> AllPrimaries(const CopySide& side) {
  std::vector<HostPort> primaries = side.Primaries();
  if (side.kind() != CopySide::Kind::kCluster || primaries.empty()) return primaries;
  const auto layout = LayoutFinder(primaries.front(), side.open(), LayoutRights::kOperator).Ask();
  if (!layout.ok()) return primaries;
  for (const backup::ShardLayout& shard : layout->shards) {
    if (shard.slots.empty()) primaries.push_back(shard.primary);
  }
  return primaries;
}

// Also counts the replicas that have lost their connection.
uint64_t CountOwnReplicas(const HostPort& primary, RespClient& client) {
  return ReadLayout(primary, client, LayoutRights::kOperator).value_or(Layout()).self.replicas;
}

// The replicas that INFO lists at `offset` or later. Tools that sync have the port 0.
uint64_t CountReplicasAt(const InfoFields& replication, uint64_t offset) {
  return std::ranges::count_if(replication, [offset](const auto& field) {
    if (!field.first.starts_with("slave")) return false;
    // The value has the form "ip=...,port=...,offset=...".
    const InfoFields replica = absl::StrSplit(field.second, absl::ByAnyChar(",="));
    return InfoNumber(replica, "port") != 0 && InfoNumber(replica, "offset") >= offset;
  });
}

struct AwaitedShard {
  HostPort primary;
  uint64_t offset = 0;
  uint64_t replicas = 0;
};

// All offsets are read first, so that the waits for the shards overlap.
std::vector<std::string> FindLaggingShards(const CopySide& side, const ReadEnvironment& env) {
  std::vector<AwaitedShard> shards;
  for (const HostPort& primary : AllPrimaries(side)) {
    absl::StatusOr<RespClient> client = side.open()(primary);
    if (!client.ok()) continue;
    const InfoFields info = AskFields(*client, {"INFO", "replication"});
    uint64_t replicas = CountReplicasAt(info, 0);
    if (side.kind() == CopySide::Kind::kCluster && info.contains("role"))
      replicas = std::max(replicas, CountOwnReplicas(primary, *client));
    if (replicas > 0) shards.push_back({primary, InfoNumber(info, "master_repl_offset"), replicas});
  }
  const absl::Time end = env.now() + kAckTimeout;
  std::vector<std::string> lagging;
  for (const AwaitedShard& shard : shards) {
    absl::StatusOr<RespClient> client = side.open()(shard.primary);
    if (!client.ok()) continue;
    bool caught_up = false;
    for (Poll poll(env, end - env.now(), kAckPoll); !caught_up && poll.Next();) {
      const InfoFields info = AskFields(*client, {"INFO", "replication"});
      caught_up = CountReplicasAt(info, shard.offset) >= shard.replicas;
    }
    if (!caught_up) lagging.push_back(ToText(shard.primary));
  }
  return lagging;
}

// A single port lists no replicas, and WAIT covers only the writes of its own connection. An owner
// that has ever served a sync is taken to have a replica.
bool DatabaseLags(RespClient& client, int database, absl::Time end, const ReadEnvironment& env) {
  if (database != 0 && AskOrEmpty(client, {"SELECT", absl::StrCat(database)}).text != "OK")
    return false;
  if (AskOrEmpty(client, {"DBSIZE"}).integer == 0) return false;
  const InfoFields stats = AskFields(client, {"INFO", "stats"});
  const bool synced = InfoNumber(stats, "sync_full") + InfoNumber(stats, "sync_partial_ok") > 0;
  const int64_t replicas =
      std::max<int64_t>(AskOrEmpty(client, {"WAIT", "0", "0"}).integer, synced ? 1 : 0);
  if (replicas == 0) return false;
  // A write of this connection gives WAIT an offset behind all of the copy's writes. It is async,
  // because a synced write would change how the shard fails over.
  const std::string key = PartialKeyName("", absl::ToUnixNanos(env.now()));
  AskOrEmpty(client, {"CLIENT", "WRITE-SAFETY", "async"});
  AskOrEmpty(client, {"SET", key, "", "PX", "1000"});
  AskOrEmpty(client, {"DEL", key});
  do {
    const auto reply = client.Ask({"WAIT", absl::StrCat(replicas), kAckWaitMillis});
    if (!reply.ok() || reply->is_error() || reply->integer >= replicas) return false;
  } while (env.now() < end);
  return true;
}

std::vector<std::string> FindLaggingDatabases(const CopySide& side, const std::set<int>& databases,
                                              const ReadEnvironment& env) {
  const absl::Time end = env.now() + kAckTimeout;
  std::vector<std::string> lagging;
  for (const int database : databases) {
    absl::StatusOr<RespClient> client = side.open()(side.seed());
    if (client.ok() && DatabaseLags(*client, database, end, env))
      lagging.push_back(absl::StrCat("database ", database));
  }
  return lagging;
}

}  // namespace

absl::Status CheckSourceLink(const CopySide& source) {
  if (source.kind() == CopySide::Kind::kCluster) return absl::OkStatus();
  absl::StatusOr<RespClient> client = source.open()(source.seed());
  if (!client.ok() || AskFields(*client, {"INFO", "replication"})["master_link_status"] != "down")
    return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      "the source ", ToText(source.seed()),
      " is a replica with master_link_status:down, so it may lack its primary's writes. Let it "
      "catch up, or copy from the primary. If that is gone, run REPLICAOF NO ONE"));
}

std::vector<std::string> AwaitReplicas(const CopySide& destination, const std::set<int>& databases,
                                       const ReadEnvironment& environment) {
  std::vector<std::string> shards = destination.kind() == CopySide::Kind::kWholeDatabases
                                        ? FindLaggingDatabases(destination, databases, environment)
                                        : FindLaggingShards(destination, environment);
  for (std::string& shard : shards) {
    shard = absl::StrCat(
        "A replica in the shard of ", shard,
        " has not confirmed the data. A failover can lose keys until it has caught up.");
  }
  return shards;
}

bool OmitsWholeDatabases(const CopySide& side) {
  return side.kind() == CopySide::Kind::kCluster &&
         std::ranges::any_of(AllPrimaries(side), [&](const HostPort& primary) {
           absl::StatusOr<RespClient> client = side.open()(primary);
           return client.ok() && InfoNumber(AskFields(*client, {"CLUSTER", "INFO"}),
                                            "cluster_my_whole_database_keys") > 0;
         });
}

}  // namespace slotmesh::admin
