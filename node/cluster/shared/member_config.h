// The shared configuration and the required modules on one member: it applies what the cluster has
// decided, proposes this node's changes one at a time, and reports the node's modules.
//
// A change that another one overtakes is planned again on the new state. Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_SHARED_MEMBER_CONFIG_H_
#define SLOTMESH_NODE_CLUSTER_SHARED_MEMBER_CONFIG_H_

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/cluster/serving/cluster_state.h"
#include "node/cluster/shared/applied_poll.h"
#include "node/cluster/shared/change_planner.h"
#include "node/cluster/shared/config_follower.h"
#include "node/cluster/shared/file_conflicts.h"
#include "node/cluster/shared/login_gate.h"
#include "node/cluster/shared/own_files.h"
#include "node/cluster/shared/shared_indexes.h"
#include "node/engine/shared_changes.h"

namespace slotmesh::node {

class MemberConfig : public SharedChanges {
 public:
  static constexpr size_t kWaitingMax = 4096;
  // A change fails if the node cannot propose it, or keeps being overtaken, for this long.
  static constexpr int64_t kGiveUpMillis = 8000;

  // All of it outlives the MemberConfig.
  struct Dependencies {
    Engine& engine;
    ConfigStore& settings;
    ClusterState& state;
    AllNodes& nodes;
    Log& log;
    std::function<std::vector<ledger::ModuleVersion>()> loaded_modules;
    std::function<std::string()> draw_secret;
  };

  explicit MemberConfig(Dependencies dependencies);

  // As in ConfigFollower.
  void Start(bool has_current_aof);
  void OnLoaded();
  // Call with each picture, and several times a second.
  void Step();

  void Submit(std::vector<SharedEdit> edits, Done done) override;
  void EditIndexes(int database, IndexEdit edit, Done done) override;
  // Plans the edits on the state that this node has, and proposes nothing.
  absl::StatusOr<PlannedChange> Plan(const std::vector<SharedEdit>& edits, bool is_current) const;
  // Calls `done` when the live members have the map and what is shared, or have had their time.
  void AwaitApplied(std::function<void()> done);
  // FAILED_PRECONDITION while a member runs a release without the shared configuration.
  absl::Status CheckProtocol() const;

  const ConfigFollower& follower() const { return follower_; }

  // True if the cluster has set a default user who needs a password or is disabled.
  bool SharesPassword() const;
  // Another node has reported SharesPassword() of a cluster that expects this node.
  void OnPasswordNotice();

  // It follows an edit of the files within a few seconds.
  const FileConflicts& file_conflicts() const { return conflicts_; }

 private:
  struct Waiting {
    std::vector<SharedEdit> edits;
    Done done;
    int database = 0;
    IndexEdit index_edit = nullptr;  // In place of `edits`.
    int64_t give_up_ns = 0;          // 0 until the change is first in line.
  };

  // Updates file_conflicts(), and logs new ones.
  void InspectFiles(int64_t now_ns);
  void FollowModules();
  void EraseOrphanedIndexes(int64_t now_ns);
  void Enqueue(Waiting change);
  absl::StatusOr<PlannedChange> PlanFirst(bool is_current);
  // Returns false if the first waiting change has to wait.
  bool ProposeFirst();
  void OnDecided(const absl::Status& status, const ledger::ConfigDigest& expected,
                 uint64_t changed_ms, SharedOutcome outcome);
  void FailFirst(const absl::Status& status);

  const Dependencies deps_;
  ConfigFollower follower_;
  SharedIndexes indexes_;
  int64_t erase_orphans_at_ns_ = 0;
  AppliedPoll poll_;
  LoginGate gate_;
  std::optional<OwnFiles> files_;  // Absent before Start().
  FileConflicts conflicts_;
  ledger::ConfigDigest read_under_;  // The state when the last read of `files_` began.
  std::optional<ledger::ConfigDigest> inspected_;  // The state for which `conflicts_` holds.
  int64_t inspect_at_ns_ = 0;
  std::deque<Waiting> waiting_;
  bool proposing_ = false;  // The first waiting change.
  std::vector<ledger::ModuleVersion> modules_;
  uint64_t registry_version_ = 0;
  bool reporting_ = false;
  int64_t report_at_ms_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SHARED_MEMBER_CONFIG_H_
