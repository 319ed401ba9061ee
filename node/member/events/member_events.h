// Keeps this member's copy of the cluster's events, in memory and in
// `<cluster-config-file>.events`.
//
// The member records what its pictures show. It sends the events that it has caused to all members,
// because only it knows their cause. After a start or an outage, it fetches the histories of a few
// members. None of this is needed for serving, so a failure only loses events.
//
// Engine thread only. Borrows its dependencies.
#ifndef SLOTMESH_NODE_MEMBER_EVENTS_MEMBER_EVENTS_H_
#define SLOTMESH_NODE_MEMBER_EVENTS_MEMBER_EVENTS_H_

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "admin/load/events.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/cluster/serving/outage_log.h"
#include "node/engine/all_nodes.h"
#include "node/member/events/event_causes.h"
#include "node/threads/paced_writer.h"
#include "slots/base/log.h"
#include "slots/ledger/log_disk.h"

namespace slotmesh::node {

class MemberEvents {
 public:
  // The other members need a moment to record this node's own return.
  static constexpr int64_t kFetchAfterMillis = 2000;
  static constexpr int kFetchedMembers = 3;
  // A large cluster gets the caused events in one message, once none has followed for this long.
  static constexpr int64_t kQuietMillis = 1000;

  struct Dependencies {
    const Engine& engine;
    ClusterState& state;
    AllNodes& nodes;
    SharedChanges& changes;
    EventCauses& causes;
    Log& log;
  };

  // Reads the file.
  explicit MemberEvents(const Dependencies& dependencies);

  const admin::EventHistory& history() const { return history_; }
  // Call after the engine has taken up a picture, and several times a second.
  void Step(bool has_loaded);
  // For the commands of clients.
  SharedChanges& changes() { return changes_; }

 private:
  void Record(const ClusterPicture& before, const ClusterPicture& after);
  void LogOutages(bool has_loaded);
  void Fetch();
  void SendCaused();
  void Merge(const std::optional<admin::EventHistory>& other);
  bool Save(const admin::EventHistory& history);  // On the writer's thread.

  const Dependencies deps_;
  ExplainedChanges changes_{deps_.engine, deps_.changes, deps_.causes};
  OutageLog outages_;
  admin::EventHistory history_;
  admin::EventHistory caused_;  // Not sent yet.
  int64_t send_at_ns_ = 0;
  std::shared_ptr<const ClusterPicture> last_;  // The last picture with a map. Null before that.
  std::optional<int64_t> fetch_at_ns_;
  std::unique_ptr<ledger::LogDisk> folder_;  // Null if it cannot be opened.
  std::string file_;
  bool failing_ = false;  // Only Save() uses it.
  PacedWriter writer_{std::chrono::seconds(1)};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_EVENTS_MEMBER_EVENTS_H_
