#include "admin/cli/change/pod_stop.h"

#include <algorithm>
#include <utility>

#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "admin/view/poll.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kPoll = absl::Milliseconds(200);
constexpr absl::Duration kApiInterval = absl::Seconds(2);

bool IsTransient(const absl::Status& status) {
  return absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status);
}

// The pods of a deleted StatefulSet keep their volumes, and may return as the same cluster.
absl::StatusOr<uint32_t> ReadStopLimit(const PodStopEnvironment& env) {
  absl::StatusOr<uint32_t> limit = env.read_limit();
  if (absl::IsNotFound(limit.status())) return 0;
  return limit;
}

absl::StatusOr<uint32_t> AwaitLimit(const PodStopEnvironment& env) {
  absl::StatusOr<uint32_t> limit;
  for (Poll poll(env, kApiPatience, kApiInterval); poll.Next();) {
    limit = ReadStopLimit(env);
    if (!IsTransient(limit.status())) break;
  }
  return limit;
}

enum class Fate { kHasLeft, kRestarts, kAllPodsStop };

Fate FateOfMember(uint32_t limit) { return limit == 0 ? Fate::kAllPodsStop : Fate::kRestarts; }

// The member stays if the pod is within the StatefulSet's size, or if the size has grown again. The
// wait has no bound of its own, because the pod's grace period ends it.
absl::StatusOr<Fate> Leave(uint32_t ordinal, const PodStopEnvironment& env) {
  ASSIGN_OR_RETURN(const uint32_t first, AwaitLimit(env));
  uint32_t limit = first;
  absl::Time read_at = env.now();
  absl::Time heard_at = read_at;
  const auto is_beyond = [&] { return limit != 0 && ordinal >= limit; };
  if (!is_beyond()) return FateOfMember(limit);
  while (is_beyond()) {
    const absl::StatusOr<bool> left = env.scale_down(limit);
    if (left.ok() && *left) return Fate::kHasLeft;
    if (left.ok()) {
      heard_at = env.now();
    } else if (!IsTransient(left.status()) || env.now() - heard_at >= kNodePatience) {
      return left.status();
    }
    env.sleep(kPoll);
    if (env.now() - read_at < kApiInterval) continue;
    limit = ReadStopLimit(env).value_or(limit);
    read_at = env.now();
  }
  // If this call fails, the node's report expires by itself.
  env.scale_down(0).IgnoreError();
  return FateOfMember(limit);
}

// Repeats Leave() until the cluster can spare the member, or until the grace period ends the hook.
// The deletion of a namespace revokes the pod's rights, so a refusal of the API server ends the
// wait.
absl::StatusOr<Fate> AwaitTurn(uint32_t ordinal, const PodStopEnvironment& env) {
  // Pods whose claims have collided must try again at different times.
  const absl::Duration pause = kApiInterval + kPoll * (ordinal % 7);
  for (std::string reported;; env.sleep(pause)) {
    absl::StatusOr<Fate> fate = Leave(ordinal, env);
    if (fate.ok() ? *fate != Fate::kRestarts : !IsTransient(fate.status())) return fate;
    const std::string obstacle = env.claim_stop();
    if (obstacle.empty()) return fate;
    if (std::exchange(reported, obstacle) == obstacle) continue;
    env.report(StrCat("The stop waits, because ", obstacle, "."));
  }
}

absl::StatusOr<std::string> HandOver(const PodStopEnvironment& env) {
  absl::Status last = absl::DeadlineExceededError("no replica has a copy yet");
  std::string successor;
  for (Poll poll(env, kNodePatience, kPoll); poll.Next();) {
    ASSIGN_OR_RETURN(const wire::ClusterStatus status, env.status());
    const auto& nodes = status.nodes();
    const auto self = std::find_if(nodes.begin(), nodes.end(), std::mem_fn(&wire::Node::myself));
    if (self == nodes.end() || !IsPrimary(*self)) {
      return successor.empty() ? "The node is not a primary, and stays a member."
                               : StrCat(successor, " has taken over. The node stays a member.");
    }
    const bool has_replica = std::any_of(nodes.begin(), nodes.end(), [&](const wire::Node& node) {
      return IsReplica(node) && node.shard() == self->shard() && IsOnline(node) &&
             !node.lacks_module();
    });
    if (!has_replica || status.remembered()) {
      return "No replica can take over. The node stays a member and a primary.";
    }
    const wire::Node* const replica = BestReplica(status, self->shard());
    if (replica == nullptr || LinkOf(*replica) != LinkState::kUp) continue;
    successor = AddressText(*replica);
    last = env.take_over(*replica);
    if (absl::IsPermissionDenied(last)) return last;
  }
  return absl::AbortedError(StrCat("no replica took over within ",
                                   absl::FormatDuration(kNodePatience), ": ", last.message()));
}

}  // namespace

absl::StatusOr<std::string> PrepareToStop(uint32_t ordinal, absl::Duration linger,
                                          const PodStopEnvironment& environment) {
  const absl::StatusOr<Fate> left = AwaitTurn(ordinal, environment);
  // A node that has left answers CLUSTERDOWN, so it must not linger.
  if (left.ok() && *left == Fate::kHasLeft) return "The node has left the cluster.";
  absl::StatusOr<std::string> handed_over = HandOver(environment);
  if (handed_over.ok()) environment.sleep(linger);
  if (left.ok()) return handed_over;
  return absl::Status(left.status().code(),
                      StrCat("the node stays a member, because ", left.status().message()));
}

}  // namespace slotmesh::admin
