#include "node/member/events/request_tally.h"

#include <utility>

namespace slotmesh::node {

bool RequestTally::Add(const AuditedRequest& request, absl::Time now) {
  Advance(now);
  if (tallies_.empty()) window_start_ = counted_at_ = now;
  const auto key_in = [](const auto& map, size_t size_max, const std::string& name) {
    return map.size() < size_max || map.contains(name) ? name : "(others)";
  };
  const std::string command = key_in(tallies_, kCommandsMax, request.command);
  const std::string user = key_in(tallies_[command], kUsersMax, request.actor.user);
  Tally& tally = tallies_[command][user];
  if (tally.rest.repeats > 0) {
    ++tally.rest.repeats;
    return false;
  }
  const bool listed = tally.listed++ < kListedMax;
  (listed ? ready_.emplace_back() : tally.rest) = admin::ClusterEvent{
      .time = now,
      .kind = admin::EventKind::kRequest,
      .text = EventText(listed ? request.text : command),
      .source = admin::ClusterEvent::Source::kInitiator,
      .actor = EventActor({listed ? request.actor.user : user, request.actor.address}),
      .serial = ++serial_,
      .command = EventText(command),
      .repeats = listed ? 0u : 1u};
  return listed;
}

std::vector<admin::ClusterEvent> RequestTally::Take(absl::Time now) {
  Advance(now);
  return std::exchange(ready_, {});
}

void RequestTally::Advance(absl::Time now) {
  if (tallies_.empty()) return;
  const bool window_ends = now < counted_at_ || now >= window_start_ + kWindow;
  if (!window_ends && now < counted_at_ + kCountsEvery) return;
  counted_at_ = now;
  for (auto& [command, users] : tallies_) {
    for (auto& [user, tally] : users) {
      if (std::exchange(tally.taken_repeats, tally.rest.repeats) != tally.rest.repeats)
        ready_.push_back(tally.rest);
    }
  }
  if (window_ends) tallies_.clear();
}

}  // namespace slotmesh::node
