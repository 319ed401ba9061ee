#include "node/keyspace/slot_index.h"

#include <algorithm>
#include <numeric>

#include "slots/base/check.h"

namespace slotmesh::node {

void SlotIndex::Allocate() {
  counts_.resize(slots_);
  groups_.resize((slots_ + kGroup - 1) / kGroup);
}

int SlotIndex::SlotOfRank(uint64_t rank) const {
  CHECK_LT(rank, total_);
  if (slots_ == 1) return 0;
  // A step over several counts takes hardly longer than one over a single count.
  const auto find = [&rank](const std::vector<uint64_t>& counts, size_t at) {
    constexpr size_t kStep = 8;
    for (; at + kStep <= counts.size(); at += kStep) {
      const uint64_t sum = std::accumulate(&counts[at], &counts[at] + kStep, uint64_t{0});
      if (rank < sum) break;
      rank -= sum;
    }
    for (; rank >= counts[at]; ++at) rank -= counts[at];
    return at;
  };
  return static_cast<int>(find(counts_, find(groups_, 0) * kGroup));
}

int SlotIndex::NextNonEmpty(int slot) const {
  if (total_ == 0) return -1;
  if (slots_ == 1) return slot == 0 ? 0 : -1;
  constexpr int kRun = 8;  // Slots that one test skips.
  const auto empty_run_at = [&](int first) {
    uint64_t any = 0;
#pragma GCC unroll 8
    for (int i = 0; i < kRun; ++i) any |= counts_[first + i];
    return any == 0;
  };
  while (slot < slots_) {
    if (groups_[slot >> kGroupShift] == 0) {
      slot = (slot | (kGroup - 1)) + 1;
    } else if (slot + kRun <= slots_ && empty_run_at(slot)) {
      slot += kRun;
    } else {
      for (const int end = std::min(slot + kRun, slots_); slot < end; ++slot) {
        if (counts_[slot] != 0) return slot;
      }
    }
  }
  return -1;
}

void SlotIndex::CheckInvariants() const {
  if (counts_.empty()) {
    CHECK(slots_ == 1 || total_ == 0);
    return;
  }
  uint64_t all = 0;
  for (size_t group = 0; group < groups_.size(); ++group) {
    uint64_t sum = 0;
    for (int slot = static_cast<int>(group) * kGroup;
         slot < static_cast<int>(group + 1) * kGroup && slot < slots_; ++slot) {
      sum += counts_[slot];
    }
    CHECK_EQ(sum, groups_[group]);
    all += sum;
  }
  CHECK_EQ(all, total_);
}

}  // namespace slotmesh::node
