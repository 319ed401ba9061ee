#include "node/member/peer_conditions.h"

#include <algorithm>

namespace slotmesh::node {

void PeerConditions::Update(const std::vector<PeerHealth>& peers, absl::Duration uptime) {
  for (const PeerHealth& peer : peers) {
    Entry& entry = entries_[peer.node];
    if (entry.bytes == peer.report) continue;
    // A first report may be of any age. A report that replaces another has just arrived.
    const bool fresh = entry.report.has_value();
    entry = {.bytes = peer.report,
             .changed_at = uptime,
             .report = admin::DecodeHealthReport(peer.report)};
    if (!entry.report.has_value()) continue;
    machines_.Set(peer.node, entry.report->machine);
    if (fresh) entry.wall_at_start = absl::FromUnixSeconds(entry.report->wall_seconds) - uptime;
  }
  if (entries_.size() == peers.size()) return;
  std::erase_if(entries_, [&](const auto& entry) {
    const bool has_left = !std::ranges::contains(peers, entry.first, &PeerHealth::node);
    if (has_left) machines_.Set(entry.first, 0);
    return has_left;
  });
}

void PeerConditions::Fill(absl::Time wall, absl::Duration uptime, admin::NodeState* state) const {
  const auto found = entries_.find(state->id);
  if (found == entries_.end()) return;
  const Entry& entry = found->second;
  const bool online = state->health == admin::NodeHealth::kOnline;
  if (online && uptime - entry.changed_at > kStale) return;
  state->report = entry.report;
  if (online && entry.wall_at_start.has_value()) {
    state->clock_offset = *entry.wall_at_start + uptime - wall;
  }
}

}  // namespace slotmesh::node
