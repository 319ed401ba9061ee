// Cluster members in one process, for tests of a member's logic. They decide through FakeControl,
// and replicate over the network in memory of World. Time moves only when a test moves it.
//
// Not thread-safe. While a MemberWorld exists, the working directory is an empty one of its own.
#ifndef SLOTMESH_NODE_MEMBER_TESTING_MEMBER_WORLD_H_
#define SLOTMESH_NODE_MEMBER_TESTING_MEMBER_WORLD_H_

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "node/cluster/migration/migration_history.h"
#include "node/cluster/migration/staged_moves.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/cluster/serving/synced_writes.h"
#include "node/cluster/testing/fake_control_link.h"
#include "node/commands/server/persistence.h"
#include "node/member/member_role.h"
#include "node/member/own_health.h"
#include "node/replication/testing/world.h"
#include "slots/base/log.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

// Reports the status that a test sets, and touches no file.
struct FakeFiles : Persistence {
  absl::Status Save() override { return absl::OkStatus(); }
  Started SaveInBackground() override { return Started::kFailed; }
  bool CancelBackgroundSave() override { return false; }
  bool has_save_points() const override { return true; }
  absl::Status Reload(const ReloadOptions& /*options*/) override { return absl::OkStatus(); }
  PersistenceStatus Status() const override { return rdb; }
  bool RewriteAof() override { return false; }
  absl::Status ReloadAof() override { return absl::OkStatus(); }
  AofStatus StatusOfAof() const override { return aof; }

  PersistenceStatus rdb;
  AofStatus aof;
};

// One process of a member. Its role follows each new picture.
struct TestMember {
  struct CollectedLog : Log {
    void Write(Severity /*severity*/, std::string_view line) override { lines.emplace_back(line); }
    std::vector<std::string> lines;
  };

  TestMember(TestNode& test_node, FakeControlLink& control_link);

  // Stores a key without a request, as the loading of a file does.
  void Store(std::string_view key, int database = 0);
  // Sets a directive. REQUIRES: the value is valid.
  void Configure(std::string_view name, const std::string& value);
  HealthSources health_sources() const;

  TestNode& node;
  Engine& engine;
  FakeControlLink& link;
  CollectedLog log;
  FakeFiles files;
  MigrationHistory moves;
  ledger::View stored_view;  // The role takes this for the view in the node's files.
  bool imports_running = false;
  absl::Duration next_turn_within;  // From the last MemberRole::EngineTurned().
  ClusterState state;
  SyncedWrites synced_writes;
  StagedMoves staged;
  MemberRole role;
};

// Members have the numbers 1 to 4, and member N listens on 127.0.0.1 with the port 7000 + N. A
// primary's first shard has its number. The methods that change the cluster deliver the pictures.
class MemberWorld {
 public:
  static constexpr int64_t kNodeTimeoutMillis = 3000;

  MemberWorld();
  ~MemberWorld();

  static slots::NodeId IdOf(int number) { return FakeControl::NodeIdOf(number); }
  FakeControl& control() { return control_; }
  World& network() { return network_; }
  const ledger::View& decided() const { return control_.state().view(); }
  const slots::ShardInfo& shard(int number) const;

  // The new member has loaded its files.
  TestMember& AddPrimary(int number, const slots::SlotSet& slots = slots::SlotSet::All());
  // The in-sync set becomes the primary and this replica. The replica has no copy until
  // Replicate().
  TestMember& AddReplica(int number, int shard);
  // Replaces the member with its next process, which has neither called MemberRole::OnLoaded() nor
  // resumed its shard. The engine and its keys stay.
  TestMember& Restart(int number);
  // REQUIRES: the ledger accepts the change.
  void Commit(const ledger::Change& change);
  void MakeSynced(int shard);
  void DeclareDead(int number);

  // Decides all proposals, and delivers all answers and pictures.
  void Settle();
  // Runs until every replica has its primary's data.
  void Replicate() { network_.Settle(); }
  // Moves all clocks. No bytes travel between primaries and replicas meanwhile.
  void Advance(int64_t millis) { network_.AdvanceMillis(millis); }

 private:
  TestMember& Start(int number, FakeControlLink& link);

  const std::filesystem::path outer_directory_ = std::filesystem::current_path();
  std::filesystem::path directory_;
  FakeControl control_{/*seed=*/1};
  World network_;
  std::map<int, std::unique_ptr<TestMember>> members_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_TESTING_MEMBER_WORLD_H_
