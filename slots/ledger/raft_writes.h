// The writes that a Raft server has asked for, and the messages that wait for them.
//
// Thread-compatible. It keeps at most kHeldMax of each.
#ifndef SLOTMESH_SLOTS_LEDGER_RAFT_WRITES_H_
#define SLOTMESH_SLOTS_LEDGER_RAFT_WRITES_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "absl/time/time.h"
#include "slots/ledger/raft_types.h"

namespace slotmesh::ledger {

inline constexpr size_t kHeldMax = 1024;

class RaftWrites {
 public:
  explicit RaftWrites(Index stable) : stable_(stable) {}

  // Returns the id of a write that makes the log durable up to `last`.
  uint64_t Begin(absl::Time now, Index last);
  void OnStored(uint64_t id);
  // The log has lost its entries after `kept`.
  void OnTruncated(Index kept);
  // The commit index has risen. That counts as quick for the writes begun since `recent`.
  void OnCommitted(Index before, Index after, absl::Time recent);

  // With `after_writing`, the message waits for all writes that begin before the next Release.
  void Send(RaftMessage message, bool after_writing);
  // Appends the messages that may leave. Returns the number of those that it has dropped.
  size_t Release(std::vector<RaftMessage>* sends);

  Index stable() const { return stable_; }  // The log is durable up to here.
  bool idle() const { return writing_.empty(); }
  // The age of the oldest write under way. Zero if there is none.
  absl::Duration Age(absl::Time now) const {
    return idle() ? absl::ZeroDuration() : now - writing_.front().since;
  }
  // True if other servers have quickly committed entries that this one is still writing.
  bool IsOutrun() const;

 private:
  static constexpr uint64_t kNotKnownYet = UINT64_MAX;

  struct Writing {
    uint64_t id = 0;
    Index last = 0;
    absl::Time since;
    bool outrun = false;
  };
  struct Held {
    uint64_t needs = 0;  // The id of a write.
    RaftMessage message;
  };

  Index stable_;
  uint64_t issued_ = 0;
  uint64_t done_ = 0;
  std::deque<Writing> writing_;
  std::deque<Held> held_;
};

}  // namespace slotmesh::ledger

#endif  // SLOTMESH_SLOTS_LEDGER_RAFT_WRITES_H_
