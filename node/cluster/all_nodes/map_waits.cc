#include "node/cluster/all_nodes/map_waits.h"

#include <utility>

#include "node/cluster/all_nodes/frames.h"
#include "slots/slot_map.h"

namespace slotmesh::node::all_nodes {

void MapWaits::Await(const slots::MapVersion& version, std::function<void()> done) {
  Wait wait{.version = version,
            .until_ms = network_.MonotonicMillis() + kNodeTimeoutsMax * network_.node_timeout_ms(),
            .asked_ms = 0,
            .done = std::move(done)};
  if (IsOver(wait)) return wait.done();
  AskLaggards(wait);
  waits_.push_back(std::move(wait));
}

bool MapWaits::HasReported(const slots::NodeId& node, const slots::MapVersion& wanted) const {
  const auto found = reported_.find(node);
  return found != reported_.end() && Includes(found->second, wanted);
}

bool MapWaits::IsOver(const Wait& wait) const {
  if (network_.MonotonicMillis() >= wait.until_ms) return true;
  bool known = Includes(network_.map_version(), wait.version);
  network_.ForEachLive(
      [&](const slots::NodeId& node) { known = known && HasReported(node, wait.version); });
  return known;
}

void MapWaits::AskLaggards(Wait& wait) {
  wait.asked_ms = network_.MonotonicMillis();
  network_.ForEachLive([&](const slots::NodeId& node) {
    if (HasReported(node, wait.version)) return;
    network_.Send(node, Encode(MapRequestFrame{wait.version}));
  });
}

void MapWaits::OnRequest(const slots::NodeId& from, const slots::MapVersion& wanted) {
  askers_[from] = wanted;
  AnswerAskers();
}

void MapWaits::AnswerAskers() {
  const slots::MapVersion own = network_.map_version();
  std::erase_if(askers_, [&](const auto& caller) {
    if (!Includes(own, caller.second)) return !network_.IsMember(caller.first);
    network_.Send(caller.first, Encode(MapReportFrame{own}));
    return true;
  });
}

void MapWaits::OnReport(const slots::NodeId& from, const slots::MapVersion& version) {
  reported_[from] = version;
  Settle();
}

void MapWaits::Settle() {
  // A callback may begin another wait.
  std::vector<std::function<void()>> over;
  for (Wait& wait : std::exchange(waits_, {})) {
    if (IsOver(wait)) {
      over.push_back(std::move(wait.done));
    } else {
      waits_.push_back(std::move(wait));
    }
  }
  for (const std::function<void()>& done : over) done();
}

void MapWaits::Poll() {
  AnswerAskers();
  std::erase_if(reported_, [&](const auto& entry) { return !network_.IsLive(entry.first); });
  Settle();
  for (Wait& wait : waits_) {
    if (network_.MonotonicMillis() - wait.asked_ms >= kAskAgainMillis) AskLaggards(wait);
  }
}

}  // namespace slotmesh::node::all_nodes
