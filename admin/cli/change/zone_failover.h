// Moves all primaries into some availability zones, and makes the other members standbys: they get
// cluster-replica-no-failover.
//
// Each step follows from the cluster's present state, so a second run finishes an interrupted one.
// The directive changes last. Until then, the old site still replaces a primary that dies.
//
// Calls block, and reach the outside only through ZoneEnvironment.
#ifndef SLOTMESH_ADMIN_CLI_CHANGE_ZONE_FAILOVER_H_
#define SLOTMESH_ADMIN_CLI_CHANGE_ZONE_FAILOVER_H_

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/rpc/admin.pb.h"

namespace slotmesh::admin {

// The functions that take a member may run on several threads at once, each for another member.
struct ZoneEnvironment {
  std::function<absl::StatusOr<wire::ClusterStatus>()> status;
  std::function<absl::StatusOr<wire::FailoverStateReply>(const wire::Node&)> state_of;
  // Returns once the replica is its shard's primary.
  std::function<absl::Status(const wire::Node&)> promote;
  std::function<absl::StatusOr<wire::SetStandbyReply>(const wire::Node&, bool standby)> set_standby;
  std::function<absl::Status()> recover_quorum;
  std::function<absl::Time()> now;
  std::function<void(absl::Duration)> sleep;
  std::function<void(const std::string& line)> report;
};

struct ZonePlan {
  bool recovers_quorum = false;
  std::vector<wire::Node> successors;
  std::vector<wire::Node> relabelled;  // The members whose directive changes.
  std::vector<std::string> risks;      // With force: what each successor may lack.
};

struct ZoneOutcome {
  bool recovered_quorum = false;
  std::vector<std::string> promoted;  // Addresses.
  // By address, why a member's configuration file may have the wrong directive.
  std::map<std::string, std::string> not_stored;
  std::vector<std::string> warnings;
};

class ZoneFailover {
 public:
  // The bound of each wait, in node timeouts.
  static constexpr int kPatienceTimeouts = 10;

  // With `force`, the primaries outside `zones` are lost. Borrows `environment`.
  ZoneFailover(const ZoneEnvironment& environment, const std::vector<std::string>& zones,
               bool force)
      : environment_(environment), zones_(zones.begin(), zones.end()), force_(force) {}

  // Checks the zones, the caller's rights and the cluster's state. Changes nothing.
  absl::StatusOr<ZonePlan> Prepare();
  // Succeeds only if each shard with data accepts writes in the zones. REQUIRES: Prepare()
  // succeeded.
  absl::StatusOr<ZoneOutcome> Run();

 private:
  using Members = std::vector<const wire::Node*>;  // Valid until the next Refresh().

  // Updates status_ and states_. With force, it skips the members in lost_.
  absl::Status Refresh();
  // Polls until `check` succeeds. Returns its last error after so many node timeouts.
  absl::Status Await(absl::FunctionRef<absl::Status()> check, int timeouts = kPatienceTimeouts);
  // Null if the member has not answered the last poll.
  const wire::FailoverStateReply* StateOf(const wire::Node& member) const;
  bool IsInside(const wire::Node& member) const { return zones_.contains(member.zone()); }
  bool HasLostMajority() const;
  // The primaries that must be replaced.
  Members Outgoing() const;
  absl::StatusOr<const wire::Node*> SuccessorOf(const wire::Node& primary) const;
  absl::StatusOr<Members> Successors() const;

  absl::Status CheckZonesExist() const;
  absl::Status CheckCanHandOver() const;
  absl::Status CheckOldSiteIsStopped() const;
  absl::Status CheckOldSiteIsUnheard() const;
  absl::Status CheckVotesHaveSettled() const;
  absl::Status CheckEnoughCopiesRun() const;
  absl::Status CheckAllServe() const;

  absl::Status HandOver();
  absl::Status TakeOver();
  absl::Status RestoreMajority();
  absl::Status Promote(const Members& successors);
  absl::Status SetStandbys();
  void AwaitVotes();

  const ZoneEnvironment& environment_;
  const std::set<std::string> zones_;
  const bool force_;

  wire::ClusterStatus status_;
  std::map<std::string, wire::FailoverStateReply> states_;  // By id.
  std::set<std::string> lost_;  // The ids of outside members that were silent in Prepare().
  absl::Duration node_timeout_;
  ZoneOutcome outcome_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CHANGE_ZONE_FAILOVER_H_
