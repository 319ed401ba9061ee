// Decides when and whom a node asks for one content that the ledger has decided and the node lacks.
//
// Most voters have it, so every other try goes to a live voter, and the rest to any live member.
//
// A step machine. The owner encodes and sends the questions. Thread-compatible.
#ifndef SLOTMESH_NODE_CLUSTER_OFFERS_PEER_FETCH_H_
#define SLOTMESH_NODE_CLUSTER_OFFERS_PEER_FETCH_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/random/bit_gen_ref.h"
#include "absl/time/time.h"
#include "slots/ids.h"
#include "slots/ledger/view.h"

namespace slotmesh::node {

class PeerFetch {
 public:
  static constexpr absl::Duration kRetryMin = absl::Milliseconds(10);
  static constexpr absl::Duration kRetryMax = absl::Seconds(1);
  // A question that takes longer no longer keeps the node from asking another member.
  static constexpr absl::Duration kPatience = absl::Milliseconds(500);
  static constexpr size_t kOpenMax = 4;

  using IsAlive = absl::FunctionRef<bool(const slots::NodeId&)>;

  // Null if nobody is to be asked now. Otherwise the owner asks that member, and calls OnAsked().
  const slots::NodeInfo* NextSource(absl::Time now, const ledger::View& view,
                                    const slots::NodeId& self, IsAlive is_alive,
                                    absl::BitGenRef random);
  void OnAsked(uint64_t ask) { open_.push_back(ask); }
  // Returns false if the question was not one of this fetch's. Each answer doubles the next pause.
  bool OnAnswer(absl::Time now, uint64_t ask);
  // Begins again at that time, with the shortest pause.
  void Restart(absl::Time at) {
    answers_ = 0;
    next_ = at;
  }

  size_t open() const { return open_.size(); }
  absl::Time NextDeadline() const { return next_; }

 private:
  std::vector<uint64_t> open_;
  size_t answers_ = 0;
  absl::Time next_ = absl::InfinitePast();
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_OFFERS_PEER_FETCH_H_
