// Keeps this member's copy of the cluster's events, in memory and in
// `<cluster-config-file>.events`.
//
// The member records what its pictures show. It sends its requests and the changes that it has
// caused to all members, because only it knows their actors. After a start or an outage, it fetches
// the histories of a few members. Serving needs none of this, so a failure only loses events.
//
// Engine thread only. Borrows its dependencies.
#ifndef SLOTMESH_NODE_MEMBER_EVENTS_MEMBER_EVENTS_H_
#define SLOTMESH_NODE_MEMBER_EVENTS_MEMBER_EVENTS_H_

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "admin/load/events.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/cluster/serving/outage_log.h"
#include "node/engine/all_nodes.h"
#include "node/member/events/client_audit.h"
#include "node/member/events/event_causes.h"
#include "node/member/events/event_exchange.h"
#include "node/member/events/outage_finder.h"
#include "node/member/events/request_tally.h"
#include "node/threads/paced_writer.h"
#include "slots/base/log.h"
#include "slots/base/posted_tasks.h"
#include "slots/ledger/log_disk.h"

namespace slotmesh::node {

class MemberEvents {
 public:
  // The other members need a moment to record this node's own return.
  static constexpr int64_t kFetchAfterMillis = 2000;
  // If the node still runs this long after a request to stop, that shutdown has failed.
  static constexpr absl::Duration kShutdownTimeMax = absl::Minutes(10);

  struct Dependencies {
    const Engine& engine;
    ClusterState& state;
    AllNodes& nodes;
    SharedChanges& changes;
    EventCauses& causes;
    Log& log;
    TaskPoster post;
  };

  // Reads the file.
  explicit MemberEvents(const Dependencies& dependencies);

  const admin::EventHistory& history() const { return history_; }
  // Call after the engine has taken up a picture, and several times a second.
  void Step(bool has_loaded);
  ClientAudit& clients() { return clients_; }
  const OutageFinder& outages() const { return outages_; }
  void Audit(const AuditedRequest& request);
  // Makes the running operation with CauseScope::kStop the cause of the coming shutdown.
  void ExpectStop();
  // Records the shutdown. Call once, when the event loop has ended.
  void Stop();

 private:
  absl::Time Now() const { return absl::FromUnixMillis(deps_.engine.now_ms); }
  std::string OwnAddress() const;
  void LogOutages(bool has_loaded);
  void ChangeLog(const slots::LogId& log);
  void RecordChanges(const ClusterPicture& before, const ClusterPicture& after);
  void RecordRequests(absl::Time now);
  // Records and publishes events about this process.
  void RecordOwn(std::vector<admin::ClusterEvent> events);
  void ScheduleFetch();
  void OnFetched(const admin::EventHistory* fetched);
  void Reconcile(const admin::EventHistory& fetched);
  void Merge(const admin::EventHistory& other);
  void OnHistoryChanged();
  bool Save(const admin::EventHistory& history);  // On the writer's thread.

  const Dependencies deps_;
  admin::EventHistory history_;
  ClientAudit clients_;
  EventExchange exchange_;
  RequestTally requests_;
  OutageFinder outages_;
  OutageLog outage_log_;
  admin::ClusterEvent stop_request_;  // The time, cause and actor of the latest one.
  Lifetime lifetime_;
  std::shared_ptr<const ClusterPicture> last_;  // The last picture with a map. Null before that.
  std::optional<int64_t> fetch_at_ns_;
  bool fetching_ = false;
  std::unique_ptr<ledger::LogDisk> folder_;  // Null if it cannot be opened.
  std::string file_;
  bool failing_ = false;  // Only Save() uses it.
  PacedWriter writer_{std::chrono::seconds(1)};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_EVENTS_MEMBER_EVENTS_H_
