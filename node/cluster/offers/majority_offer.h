// Sends the parts of some content to each voter in order, until a majority has stored them all. The
// owner then proposes the content's digest (SAFETY 43).
//
// A step machine. The owner encodes and sends the questions. Thread-compatible.
#ifndef SLOTMESH_NODE_CLUSTER_OFFERS_MAJORITY_OFFER_H_
#define SLOTMESH_NODE_CLUSTER_OFFERS_MAJORITY_OFFER_H_

#include <cstddef>
#include <cstdint>
#include <map>

#include "absl/functional/function_ref.h"
#include "absl/time/time.h"
#include "slots/ids.h"
#include "slots/ledger/view.h"

namespace slotmesh::node {

class MajorityOffer {
 public:
  // Without progress of a voter, or of this node's disk.
  static constexpr absl::Duration kTimeout = absl::Seconds(5);
  static constexpr absl::Duration kRetryMin = absl::Milliseconds(10);
  static constexpr absl::Duration kRetryMax = absl::Seconds(1);

  struct Question {
    uint64_t ask = 0;  // Not 0.
    size_t parts = 1;
  };
  // Sends one question with parts from `first` on.
  using Send = absl::FunctionRef<Question(const slots::NodeInfo& voter, size_t first)>;

  MajorityOffer(absl::Time now, size_t parts) : parts_(parts), deadline_(now + kTimeout) {}

  void AskVoters(absl::Time now, const ledger::View& view, const slots::NodeId& self, Send send);
  // Returns false if the question was not one of this offer's.
  bool OnAnswer(absl::Time now, uint64_t ask, bool stored);
  // Has no effect once the offer has failed.
  void OnProgress(absl::Time now, absl::Time made_at);
  void Fail() { deadline_ = absl::InfinitePast(); }

  // `stored_here`: this node's own copy is durable.
  bool HasMajority(const ledger::View& view, const slots::NodeId& self, bool stored_here) const;
  bool HasFailed(absl::Time now) const { return now >= deadline_; }
  absl::Time NextDeadline() const;

 private:
  struct Voter {
    size_t stored = 0;  // Parts.
    Question open;      // Its `ask` is 0 if there is none.
    absl::Time ask_at = absl::InfinitePast();
    absl::Duration pause = kRetryMin;
  };

  bool Waits(const Voter& voter) const { return voter.open.ask == 0 && voter.stored < parts_; }

  size_t parts_;
  absl::Time deadline_;
  std::map<slots::NodeId, Voter> voters_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_OFFERS_MAJORITY_OFFER_H_
