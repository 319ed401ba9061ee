#include "admin/declared/forming.h"

#include <algorithm>
#include <set>
#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

using FormingKind = FormingStep::Kind;

FormingStep Wait(std::string text) { return {.kind = FormingKind::kWait, .text = std::move(text)}; }

FormingStep Meet(const SeedAnswer& seed, std::string_view purpose) {
  return {.kind = FormingKind::kMeet,
          .text = StrCat("joining ", seed.standing->hostname, purpose),
          .host = seed.host,
          .bus_port = seed.bus_port};
}

// A stale DNS record can lead to a node of another cluster, whose host names differ (SAFETY 28).
bool IsOfOtherCluster(const Standing& own, const Standing& other) {
  return DomainIn(own.hostname) != DomainIn(other.hostname);
}

// Pods without an address are in no survey. If they hold the cluster, the pods of a scale-up could
// be enough to form another one. Numbered nodes therefore form only with the first numbers.
std::string MissingName(const Declaration& declared, std::string_view own,
                        const std::set<std::string_view>& names) {
  if (!OrdinalOf(own).has_value()) return "";
  for (int ordinal = 0; ordinal < declared.members(); ++ordinal) {
    std::string name = StrCat(own.substr(0, own.rfind('-') + 1), ordinal);
    if (!names.contains(name)) return name;
  }
  return "";
}

// Why the surveyed nodes must not form a cluster now. Empty if they may.
std::string Obstacle(const Declaration& declared, const Standing& own, const Survey& survey) {
  std::set<std::string_view> names;
  for (const SeedAnswer& seed : survey) {
    if (!seed.standing.has_value()) {
      return StrCat("the seed ", seed.host, " does not answer (", seed.error, ")");
    }
    const Standing& node = *seed.standing;
    if (IsOfOtherCluster(own, node)) {
      return StrCat("the seed ", seed.host, " has the host name '", node.hostname,
                    "', which is not in this node's domain");
    }
    switch (node.history) {
      case History::kUnknown:
        return StrCat(node.hostname, " does not know its cluster yet");
      case History::kOwnData:
        return StrCat(node.hostname, " holds keys from elsewhere. To form the cluster with them, ",
                      "run slotmesh create");
      case History::kFormed:
        return StrCat(node.hostname, " remembers the cluster, but reaches no majority of its ",
                      "voters. Run slotmesh check on that node");
      case History::kFresh:
        if (!node.arbiter) names.insert(NameIn(node.hostname));
    }
  }
  const std::string missing = MissingName(declared, NameIn(own.hostname), names);
  if (std::cmp_less(names.size(), declared.members())) {
    return StrCat("the seeds name only ", names.size(), " of the ", declared.members(),
                  " declared nodes", missing.empty() ? "" : ", and not ", missing);
  }
  return missing.empty() ? "" : StrCat("the seeds do not name ", missing);
}

// REQUIRES: the survey has no obstacle.
FormingStep Gather(const Standing& own, const Survey& survey) {
  if (!own.decides) return Wait("a join is under way, or the nodes that have met lack a majority");
  const auto by_name = [](const SeedAnswer& a, const SeedAnswer& b) {
    return a.standing->hostname < b.standing->hostname;
  };
  const SeedAnswer& first = *std::min_element(survey.begin(), survey.end(), by_name);
  if (first.standing->log != own.log) {
    return first.standing->decides
               ? Meet(first, " to form the cluster")
               : Wait(StrCat(first.standing->hostname, " cannot take nodes in yet"));
  }
  const auto outside = std::find_if(survey.begin(), survey.end(), [&](const SeedAnswer& seed) {
    return seed.standing->log != own.log;
  });
  if (outside != survey.end()) return Wait(StrCat(outside->standing->hostname, " has not joined"));
  return {.kind = FormingKind::kForm, .text = "all nodes have joined, and get their roles"};
}

}  // namespace

FormingStep FormingMachine::JudgeFormerCopy(const Standing& own, const Survey& survey,
                                            absl::Time now) {
  bool is_confirmed = false;
  for (const SeedAnswer& seed : survey) {
    const std::optional<Standing>& node = seed.standing;
    if (!node.has_value() || node->history != History::kFormed || !node->decides ||
        IsOfOtherCluster(own, *node)) {
      continue;
    }
    has_seen_outage_ |= node->primaries_heard_within == absl::InfiniteDuration();
    // The node began its present log when it learned of its removal.
    is_confirmed |= node->primaries_heard_within < now - in_log_since_;
  }
  if (has_seen_outage_) {
    return Wait(
        "this node keeps its keys, because a primary of its former cluster has been down. Run "
        "slotmesh check on this node");
  }
  if (!is_confirmed) return Wait("this node keeps its keys until each primary has been heard");
  return {.kind = FormingKind::kDiscardCopy,
          .text = "discarding the keys from before this node's removal, because each shard serves"};
}

FormingStep FormingMachine::Step(const Declaration& declared, const Standing& own,
                                 const Survey& survey, absl::Time now) {
  const std::optional<absl::Time> stuck_at = std::exchange(stuck_at_, std::nullopt);
  if (std::exchange(log_, own.log) != own.log) {
    stuck_for_ = absl::ZeroDuration();
    in_log_since_ = now;
    has_seen_outage_ = false;
  }
  if (own.history == History::kUnknown) return Wait("this node does not know its cluster yet");
  if (own.removed_while_down) return JudgeFormerCopy(own, survey, now);
  if (own.history == History::kOwnData) {
    return Wait(
        "this node holds keys from elsewhere. To form a cluster with them, run slotmesh create. To "
        "discard them and join, start the node with an empty directory");
  }
  std::vector<const SeedAnswer*> members;
  for (const SeedAnswer& seed : survey) {
    const std::optional<Standing>& node = seed.standing;
    if (!node.has_value() || node->history != History::kFormed || IsOfOtherCluster(own, *node))
      continue;
    if (node->log == own.log) return Wait("the cluster is formed, and this node awaits its map");
    if (node->decides) members.push_back(&seed);
  }
  if (members.empty()) {
    std::string obstacle = Obstacle(declared, own, survey);
    if (!obstacle.empty()) return Wait(std::move(obstacle));
  }
  FormingStep step = members.empty()
                         ? Gather(own, survey)
                         : Meet(*members[meets_++ % members.size()], " of the formed cluster");
  if (step.kind != FormingKind::kMeet && own.decides) {
    stuck_for_ = absl::ZeroDuration();
    return step;
  }
  stuck_for_ += now - stuck_at.value_or(now);
  stuck_at_ = now;
  if (stuck_for_ < kStuckAfter) return step;
  return {.kind = FormingKind::kStartOver,
          .text = "starting over under a new id, because an earlier join did not complete"};
}

}  // namespace slotmesh::admin
