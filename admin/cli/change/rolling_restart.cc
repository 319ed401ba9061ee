#include "admin/cli/change/rolling_restart.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "admin/cli/render.h"
#include "admin/diagnosis/finding.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "admin/view/loss.h"
#include "admin/view/poll.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kPollEvery = absl::Milliseconds(100);
constexpr absl::Duration kClaimEvery = absl::Seconds(1);
// A wait for a restarted member is explained this often.
constexpr absl::Duration kExplainEvery = absl::Seconds(15);
// The asked member may learn of a recent change later than the member that an operator has checked.
constexpr absl::Duration kSettleTime = absl::Seconds(3);

// What of the cluster is not well; empty if nothing.
std::string ProblemOf(const wire::ClusterStatus& status) {
  if (!IsServing(status)) return absl::StrCat("the cluster is not well: ", status.reason());
  for (const wire::Node& node : status.nodes()) {
    if (!IsOnline(node)) {
      return absl::StrCat(NodeName(status, node.id()), " is ", node.health());
    }
    const wire::Node* const primary = PrimaryOf(status, node.shard());
    const bool lacks_data = IsReplica(node) && !FollowsStream(node) && primary != nullptr &&
                            primary->replication_offset() > 0;
    if (lacks_data) return absl::StrCat(NodeName(status, node.id()), " has no copy yet");
  }
  return "";
}

class Roll {
 public:
  Roll(const RestartEnvironment& environment, const RollingRestartOptions& options)
      : environment_(environment), options_(options) {}

  absl::StatusOr<std::vector<std::string>> Run() {
    const absl::StatusOr<wire::ClusterStatus> status = SettledStatus();
    if (!status.ok()) return status.status();
    if (const std::string problem = ProblemOf(*status); !problem.empty()) {
      return absl::FailedPreconditionError(
          absl::StrCat("nothing was restarted: ", problem, " (slotmesh check says more)"));
    }
    for (const wire::Node& node : status->nodes()) {
      const absl::Status able = environment_.check_restart(node);
      if (able.ok()) continue;
      return absl::Status(
          able.code(), absl::StrCat("nothing was restarted: ", NodeName(*status, node.id()), ": ",
                                    able.message()));
    }
    WarnOfInterruptedWrites(*status);
    if (!status->migrations().empty()) {
      environment_.warn("warning: slots are moving. A restart of either side aborts the move.");
    }
    for (const std::string& id : RestartOrder(*status)) {
      if (options_.dry_run) {
        RETURN_IF_ERROR(HandSlotsOver(*status, *FindById(*status, id)));
        environment_.report("restart " + NodeName(*status, id));
        continue;
      }
      if (absl::Status done = RestartOne(id); !done.ok()) return done;
      restarted_.push_back(id);
    }
    if (restarted_.size() > 1) ReportUnevenPrimaries();
    return restarted_;
  }

 private:
  // A shard without a replica is left out, because its restart needs --allow-gaps anyway.
  void WarnOfInterruptedWrites(const wire::ClusterStatus& status) const {
    std::vector<std::string> primaries;
    for (const wire::Node& node : status.nodes()) {
      const size_t members = std::ranges::count(status.nodes(), node.shard(), &wire::Node::shard);
      if (OwnsData(node) && members > 1 && members <= environment_.copies_needed(node))
        primaries.push_back(NodeName(status, node.id()));
    }
    if (primaries.empty()) return;
    environment_.warn(absl::StrCat(
        "warning: each restart interrupts writes in the ",
        primaries.size() == 1 ? "shard" : "shards", " of ", ListOfNames(primaries),
        ", because min-in-sync or min-replicas-to-write demands every copy. Writes under way may "
        "get no reply. To avoid that, add a replica or lower the setting first."));
  }

  void ReportUnevenPrimaries() const {
    // The finding needs a leader, and a report from each new process, which also names its version.
    const auto has_reported = [](const wire::Node& node) {
      return IsOnline(node) && !node.version().empty();
    };
    wire::ClusterStatus status;
    for (Poll poll(environment_, kSettleTime, kPollEvery); poll.Next();) {
      status = environment_.look(restarted_.back()).value_or(wire::ClusterStatus());
      if (!status.leader().empty() && std::ranges::all_of(status.nodes(), has_reported)) break;
    }
    for (const wire::Finding& finding : status.findings()) {
      if (ConditionNamed(finding.state()) != ClusterCondition::kPrimariesUneven) continue;
      environment_.report(absl::StrCat(finding.text(), ". To even them out: ", finding.command()));
    }
  }

  // Returns the first status without a problem, or the last one after kSettleTime.
  absl::StatusOr<wire::ClusterStatus> SettledStatus() const {
    absl::StatusOr<wire::ClusterStatus> status;
    for (Poll poll(environment_, kSettleTime, kPollEvery); poll.Next();) {
      status = environment_.look("");
      if (!status.ok() || ProblemOf(*status).empty()) break;
    }
    return status;
  }

  // Returns the status in which the member's stop is claimed, or one that lacks the member.
  absl::StatusOr<wire::ClusterStatus> AwaitTurn(const std::string& id) const {
    const absl::Time end = environment_.now() + options_.timeout_per_node;
    for (std::string reported;; environment_.sleep(kClaimEvery)) {
      absl::StatusOr<wire::ClusterStatus> status = SettledStatus();
      const wire::Node* const node = status.ok() ? FindById(*status, id) : nullptr;
      if (node == nullptr) return status;
      const std::string obstacle = ClaimStop(*status, *node, environment_.claims);
      if (obstacle.empty()) return status;
      if (environment_.now() >= end) {
        return Named(absl::FailedPreconditionError("it was not restarted, because " + obstacle),
                     NodeName(*status, id));
      }
      if (std::exchange(reported, obstacle) == obstacle) continue;
      environment_.report("waiting, because " + obstacle);
    }
  }

  absl::Status RestartOne(const std::string& id) {
    const absl::StatusOr<wire::ClusterStatus> status = AwaitTurn(id);
    if (!status.ok()) return status.status();
    const wire::Node* node = FindById(*status, id);
    if (node == nullptr) return absl::OkStatus();  // It left meanwhile.
    const std::string name = NodeName(*status, id);
    absl::Status begun = HandSlotsOver(*status, *node);
    const absl::Time start = environment_.now();
    if (begun.ok()) {
      environment_.report(absl::StrCat("restarting ", name));
      begun = Named(environment_.restart(*node), name);
    }
    if (!begun.ok()) {
      environment_.claims.announce(*node, wire::AnnounceStopRequest());
      return begun;
    }
    if (absl::Status back = WaitFor(id, node->boot(), name); !back.ok()) return back;
    environment_.report(absl::StrCat(
        name, " is back after ",
        absl::FormatDuration(absl::Trunc(environment_.now() - start, absl::Milliseconds(10)))));
    return absl::OkStatus();
  }

  absl::Status HandSlotsOver(const wire::ClusterStatus& status, const wire::Node& node) {
    if (!OwnsData(node)) return absl::OkStatus();
    const std::string name = NodeName(status, node.id());
    const wire::Node* const replica = BestReplica(status, node.shard());
    if (replica == nullptr) {
      if (options_.allow_gaps) return Named(CheckKeysSurvive(node), name);
      return absl::FailedPreconditionError(
          absl::StrCat(name, " has no replica that could stand in for it: nobody would serve its ",
                       slots::DescribeOwned(static_cast<int>(node.slot_count()),
                                            static_cast<int>(node.database_count())),
                       " meanwhile (--allow-gaps restarts it all the same)"));
    }
    if (!options_.dry_run)
      environment_.report(absl::StrCat(NodeName(status, replica->id()), " takes over from ", name));
    return Named(environment_.fail_over(*replica), name);
  }

  absl::Status CheckKeysSurvive(const wire::Node& node) const {
    if (options_.accept_data_loss) return absl::OkStatus();
    const absl::StatusOr<uint64_t> keys = environment_.keys_lost_on_restart(node);
    if (!keys.ok() || *keys == 0) return keys.status();
    return absl::FailedPreconditionError(
        absl::StrCat("it has neither a replica nor persistence, so a restart discards its ",
                     Counted(*keys, "key"),
                     ". To keep them, add a replica or turn persistence on; to discard them, "
                     "add ",
                     ConsentTo(Loss::kUnsavedKeys)));
  }

  // Until the member is back and all is well, as another member sees it and it does itself.
  absl::Status WaitFor(const std::string& id, uint64_t old_boot, const std::string& name) {
    std::string problem = "it has not come back";
    uint64_t wanted_offset = 0;
    for (Poll poll(environment_, options_.timeout_per_node, kPollEvery); poll.Next();) {
      if (poll.ReportIsDue(kExplainEvery))
        environment_.report(absl::StrCat("waiting after the restart of ", name, ": ", problem));
      const absl::StatusOr<wire::ClusterStatus> status = environment_.look(id);
      if (!status.ok()) {
        problem = std::string(status.status().message());
        continue;
      }
      const wire::Node* const node = FindById(*status, id);
      if (node == nullptr || node->boot() == old_boot || !IsOnline(*node)) continue;
      problem = ProblemOf(*status);
      if (!problem.empty()) continue;
      const wire::Node* const primary = PrimaryOf(*status, node->shard());
      if (wanted_offset == 0 && primary != nullptr) wanted_offset = primary->replication_offset();
      problem = "it does not have all data yet";
      if (IsReplica(*node) && node->replication_offset() < wanted_offset) continue;
      problem = "it does not serve yet";
      if (environment_.serves(*node)) return absl::OkStatus();
    }
    return absl::DeadlineExceededError(absl::StrCat(name, " was restarted, but within ",
                                                    absl::FormatDuration(options_.timeout_per_node),
                                                    " ", problem));
  }

  absl::Status Named(const absl::Status& status, const std::string& name) const {
    if (status.ok()) return status;
    return {status.code(), absl::StrCat(name, ": ", status.message(), " (", restarted_.size(),
                                        " nodes were restarted before it)")};
  }

  const RestartEnvironment& environment_;
  const RollingRestartOptions& options_;
  std::vector<std::string> restarted_;
};

}  // namespace

absl::StatusOr<std::vector<std::string>> RestartAll(const RestartEnvironment& environment,
                                                    const RollingRestartOptions& options) {
  return Roll(environment, options).Run();
}

}  // namespace slotmesh::admin
