#include "node/cluster/shared/applied_poll.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "node/cluster/link/peers.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

struct AppliedPoll::Wait {
  std::vector<std::string> request;
  int64_t until_ns = 0;
  std::map<slots::NodeId, std::string> pending;  // With their addresses.
  SharedOutcome outcome;
  Done done;
};

AppliedPoll::AppliedPoll(ClusterState& state, AllNodes& nodes, const ConfigFollower& follower,
                         Clock& clock)
    : state_(state), nodes_(nodes), follower_(follower), clock_(clock) {
  nodes_.Serve(Topic::kConfigApplied,
               [this](const AllNodes::Caller&, Args request) { return Answer(request); });
}

AllNodes::Answer AppliedPoll::Answer(Args request) const {
  if (request.size() != 3) return {};
  const slots::MapVersion wanted{.log = state_.map().version().log,
                                 .generation = ParseUint64(request[0]).value_or(0),
                                 .sequence = ParseUint64(request[1]).value_or(0)};
  if (!Includes(follower_.as_of(), wanted) || !state_.picture().config.durable) return {};
  AllNodes::Answer answer = {state_.self_id().ToHex()};
  for (const auto& [key, problem] : follower_.problems()) {
    // A setting that was reset has no record.
    const ConfigRecord* const record = follower_.applied().Find(key.kind, key.name);
    const bool concerned = record != nullptr
                               ? record->changed_ms == ParseUint64(request[2])
                               : std::ranges::binary_search(follower_.last_changed(), key);
    if (!concerned) continue;
    answer.push_back(StrCat(DescribeRecord(key), ": ", problem));
    if (answer.size() > kProblemsMax) break;
  }
  return answer;
}

void AppliedPoll::Await(uint64_t changed_ms, SharedOutcome outcome, Done done) {
  const slots::SlotMap& map = state_.picture().Shown();
  const auto wait = std::make_shared<Wait>(
      Wait{.request = {StrCat(map.version().generation), StrCat(map.version().sequence),
                       StrCat(changed_ms)},
           .until_ns = clock_.MonotonicNanos() + kWaitMillis * kNanosPerMilli,
           .outcome = std::move(outcome),
           .done = std::move(done)});
  for (const slots::NodeInfo& node : map.data().nodes) {
    wait->pending[node.id] = NameOf(map, node.id);
  }
  Ask(wait);
}

void AppliedPoll::Ask(const std::shared_ptr<Wait>& wait) {
  const std::vector<std::string_view> request(wait->request.begin(), wait->request.end());
  Take(*wait, Answer(request));
  AllNodes::Ticket ticket = 0;
  for (const auto& [node, address] : wait->pending) {
    if (node != state_.self_id() && nodes_.CanCall(node))
      nodes_.CallOne(node, Topic::kConfigApplied, request, &ticket);
  }
  if (ticket == 0) return Continue(wait);
  nodes_.Await(ticket, [this, wait](const AllNodes::Answers& answers) {
    for (const AllNodes::Answer& answer : answers) Take(*wait, answer);
    Continue(wait);
  });
}

void AppliedPoll::Take(Wait& wait, const AllNodes::Answer& answer) const {
  const std::optional<slots::NodeId> id =
      answer.empty() ? std::nullopt : slots::NodeId::FromHex(answer[0]);
  const auto member = wait.pending.extract(id.value_or(slots::NodeId()));
  if (member.empty()) return;
  for (size_t i = 1; i < std::min(answer.size(), kProblemsMax + 1); ++i) {
    wait.outcome.problems.push_back(StrCat(member.mapped(), " has not applied ", answer[i]));
  }
}

void AppliedPoll::Continue(const std::shared_ptr<Wait>& wait) {
  const bool any_alive = std::ranges::any_of(
      wait->pending, [this](const auto& member) { return state_.IsUp(member.first); });
  if (any_alive && clock_.MonotonicNanos() < wait->until_ns)
    return state_.Later([this, wait] { Ask(wait); });
  for (const auto& [node, address] : wait->pending) wait->outcome.pending.push_back(address);
  std::ranges::sort(wait->outcome.pending);
  std::ranges::sort(wait->outcome.problems);
  wait->done(wait->outcome);
}

}  // namespace slotmesh::node
