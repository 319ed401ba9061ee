// Bounds the reply bytes of one client that are on their way over a shared link.
//
// The owner sends a mark after each kPartBytes, and the client's node answers each mark with a
// credit. The owner stops while kMarksMax marks are unanswered. Another client's reply therefore
// waits behind about a mebibyte of this client's, and the owner holds at most one reply beyond
// that. A window that is off never stops. Thread-compatible.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_REPLY_WINDOW_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_REPLY_WINDOW_H_

#include <cstddef>

namespace slotmesh::node {

class ReplyWindow {
 public:
  static constexpr size_t kPartBytes = size_t{256} << 10;
  static constexpr int kMarksMax = 4;

  void set_on(bool on) { on_ = on; }
  bool on() const { return on_; }
  bool full() const { return marks_ >= kMarksMax; }
  // True if a reply of this size must travel in parts.
  bool Splits(size_t bytes) const { return on_ && bytes > kPartBytes; }

  // Counts bytes that were sent. Returns true if a mark must follow them.
  bool OnSent(size_t bytes) {
    unmarked_bytes_ += bytes;
    if (!on_ || unmarked_bytes_ < kPartBytes) return false;
    unmarked_bytes_ = 0;
    ++marks_;
    return true;
  }
  // A credit may also answer a mark of the client's earlier proxy client.
  void OnCredit() {
    if (marks_ > 0) --marks_;
  }

 private:
  bool on_ = false;
  int marks_ = 0;
  size_t unmarked_bytes_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_REPLY_WINDOW_H_
