#include "slots/ledger/raft_writes.h"

#include <algorithm>
#include <utility>

#include "slots/base/check.h"

namespace slotmesh::ledger {

uint64_t RaftWrites::Begin(absl::Time now, Index last) {
  if (writing_.size() == kHeldMax) writing_.pop_back();  // The new write stands for that one too.
  writing_.push_back({++issued_, last, now});
  return issued_;
}

void RaftWrites::OnStored(uint64_t id) {
  CHECK_LE(id, issued_);
  done_ = std::max(done_, id);
  for (; !writing_.empty() && writing_.front().id <= id; writing_.pop_front()) {
    stable_ = std::max(stable_, writing_.front().last);
  }
}

void RaftWrites::OnTruncated(Index kept) {
  stable_ = std::min(stable_, kept);
  for (Writing& writing : writing_) writing.last = std::min(writing.last, kept);
}

void RaftWrites::OnCommitted(Index before, Index after, absl::Time recent) {
  for (Writing& writing : writing_) {
    if (writing.last > before && writing.last <= after && writing.since >= recent) {
      writing.outrun = true;
    }
  }
}

bool RaftWrites::IsOutrun() const { return std::ranges::any_of(writing_, &Writing::outrun); }

void RaftWrites::Send(RaftMessage message, bool after_writing) {
  held_.push_back({after_writing ? kNotKnownYet : 0, std::move(message)});
}

size_t RaftWrites::Release(std::vector<RaftMessage>* sends) {
  for (Held& held : held_) {
    held.needs = std::min(held.needs, issued_);
    if (held.needs <= done_) sends->push_back(std::move(held.message));
  }
  std::erase_if(held_, [this](const Held& held) { return held.needs <= done_; });
  size_t dropped = 0;
  for (; held_.size() > kHeldMax; held_.pop_front()) ++dropped;
  return dropped;
}

}  // namespace slotmesh::ledger
