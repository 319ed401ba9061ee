#include "node/app/peer_conditions.h"

#include <algorithm>

namespace slotmesh::node {

void PeerConditions::Update(const std::vector<PeerHealth>& peers, absl::Time wall,
                            absl::Duration uptime) {
  for (const PeerHealth& peer : peers) {
    Entry& entry = entries_[peer.node];
    if (entry.bytes == peer.report) continue;
    // A first report may be of any age. A report that replaces another has just arrived.
    const bool fresh = entry.report.has_value();
    entry = {.bytes = peer.report,
             .changed_at = uptime,
             .report = admin::DecodeHealthReport(peer.report)};
    if (fresh && entry.report.has_value()) {
      entry.clock_offset = absl::FromUnixSeconds(entry.report->wall_seconds) - wall;
    }
  }
  if (entries_.size() == peers.size()) return;
  std::erase_if(entries_, [&](const auto& entry) {
    return std::none_of(peers.begin(), peers.end(),
                        [&](const PeerHealth& peer) { return peer.node == entry.first; });
  });
}

void PeerConditions::Fill(absl::Duration uptime, admin::NodeState* state) const {
  const auto found = entries_.find(state->id);
  if (found == entries_.end()) return;
  const Entry& entry = found->second;
  const bool online = state->health == admin::NodeHealth::kOnline;
  if (online && uptime - entry.changed_at > kStale) return;
  state->report = entry.report;
  if (online) state->clock_offset = entry.clock_offset;
}

}  // namespace slotmesh::node
