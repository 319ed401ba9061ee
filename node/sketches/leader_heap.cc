#include "node/sketches/leader_heap.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "node/data/memory_mover.h"

namespace slotmesh::node {

void LeaderHeap::Append(TopKLeader leader, uint32_t fingerprint) {
  leaders_.Append(std::move(leader));
  fingerprints_.Resize(size() * sizeof(wchar_t));
  fingerprints_.As<wchar_t>().back() = static_cast<wchar_t>(fingerprint);
}

std::optional<size_t> LeaderHeap::Find(std::string_view name, uint32_t fingerprint) const {
  const std::wstring_view all(fingerprints_.As<wchar_t>().data(), size());
  const auto wanted = static_cast<wchar_t>(fingerprint);
  for (size_t place = all.find(wanted); place < size(); place = all.find(wanted, place + 1)) {
    if (!leaders_[place].vacant() && leaders_[place].name() == name) return place;
  }
  return std::nullopt;
}

void LeaderHeap::Swap(size_t a, size_t b) {
  std::swap(leaders_[a], leaders_[b]);
  std::swap(fingerprints_.As<wchar_t>()[a], fingerprints_.As<wchar_t>()[b]);
}

void LeaderHeap::SetCount(size_t place, uint32_t count) {
  leaders_[place].count = count;
  const size_t start = place;
  for (size_t child = 2 * place + 1; child < size(); child = 2 * place + 1) {
    if (child + 1 < size() && leaders_[child + 1].count < leaders_[child].count) ++child;
    // An equal count is passed only in the first step, which expels tied items in Redis's order.
    if (leaders_[child].count > count || (leaders_[child].count == count && place != start)) break;
    Swap(std::exchange(place, child), child);
  }
}

void LeaderHeap::ReplaceLowest(std::string_view name, uint32_t fingerprint, uint32_t count) {
  TopKLeader& lowest = leaders_[0];
  leaders_.ResizeBlock(lowest, name.size() + 1);
  *std::copy(name.begin(), name.end(), lowest.block.data()) = '\0';
  fingerprints_.As<wchar_t>().front() = static_cast<wchar_t>(fingerprint);
  SetCount(0, count);
}

std::vector<const TopKLeader*> LeaderHeap::Ranking() const {
  std::vector<const TopKLeader*> ranking;
  ranking.reserve(size());
  for (const TopKLeader& leader : leaders_) {
    if (leader.count > 0) ranking.push_back(&leader);
  }
  std::sort(ranking.begin(), ranking.end(), [](const TopKLeader* a, const TopKLeader* b) {
    return a->count != b->count ? a->count > b->count : a < b;
  });
  return ranking;
}

bool LeaderHeap::Relocate(MemoryMover& mover, uint64_t* next) {
  if (*next == 0) fingerprints_.Relocate(mover);
  return leaders_.Relocate(mover, next);
}

}  // namespace slotmesh::node
