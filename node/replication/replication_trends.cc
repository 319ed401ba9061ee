#include "node/replication/replication_trends.h"

#include <algorithm>
#include <utility>

#include "slots/base/time_units.h"

namespace slotmesh::node {

void ReplicationTrends::Tick(int64_t now_ms, uint64_t offset) {
  const int64_t elapsed_ms = samples_.empty() ? 0 : now_ms - samples_.back().at_ms;
  for (auto& [peer, row] : rows_) {
    row.quiet_ms = std::exchange(row.active, false) ? 0 : row.quiet_ms + elapsed_ms;
  }
  std::erase_if(rows_, [](const auto& one) { return one.second.quiet_ms >= kQuietMillis; });
  // Another history may have lower offsets.
  if (!samples_.empty() && offset < samples_.back().offset) samples_.clear();
  if (samples_.size() == kSamplesMax) samples_.pop_front();
  samples_.push_back({now_ms, offset});
}

int64_t ReplicationTrends::LagSeconds(uint64_t acknowledged) const {
  const auto first = std::ranges::upper_bound(samples_, acknowledged, {}, &Sample::offset);
  return first == samples_.end() ? 0 : (samples_.back().at_ms - first->at_ms) / kMillisPerSecond;
}

void ReplicationTrends::BeginFullSync(const std::string& peer) {
  if (rows_.size() < kPeersMax || rows_.contains(peer)) ++rows_[peer].full_syncs;
  ContinueFullSync(peer);
}

void ReplicationTrends::ContinueFullSync(const std::string& peer) {
  if (const auto row = rows_.find(peer); row != rows_.end()) row->second.active = true;
}

uint64_t ReplicationTrends::full_syncs_in_a_row() const {
  uint64_t most = 0;
  for (const auto& [peer, row] : rows_) most = std::max(most, row.full_syncs);
  return most;
}

}  // namespace slotmesh::node
