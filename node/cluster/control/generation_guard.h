// Decides whether this node follows a quorum recovery, which starts a later generation of the log.
//
// An operator can recover a minority while the majority still serves elsewhere. A member of that
// majority would lose its newer data if it followed. So a node follows only in two cases
// (SAFETY 41), with T the node timeout:
//   - It has answered a recovery's survey, and its ledger has not worked since.
//   - It has seen no majority for 2 T, and it knows no entry that the recovery lacks. If it cannot
//     tell the latter, its process must also have run for 2 T.
//
// Thread-compatible. No I/O and no clock.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_GENERATION_GUARD_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_GENERATION_GUARD_H_

#include <cstdint>

#include "absl/time/time.h"

namespace slotmesh::node {

// Which history of the log a node follows.
struct Lineage {
  uint64_t generation = 0;  // 0 if the node has no map.
  uint64_t forked_at = 0;   // See ledger::View.

  // As one number for bus::Frame::stream: the generation in the low 24 bits, then the fork.
  uint64_t Pack() const { return generation | forked_at << kGenerationBits; }
  static Lineage Unpack(uint64_t packed) {
    return {packed & ((uint64_t{1} << kGenerationBits) - 1), packed >> kGenerationBits};
  }
  static constexpr int kGenerationBits = 24;
};

class GenerationGuard {
 public:
  // A recovery that has not reached a surveyed node by then counts as one that skipped it.
  static constexpr absl::Duration kSurveyLasts = absl::Seconds(30);

  struct Own {
    uint64_t generation = 0;    // Of the newest committed map that the node has. 0 if it has none.
    uint64_t sequence = 0;      // Of that map.
    bool has_majority = false;  // See LeaseMachine::has_majority.
    bool ledger_works = false;  // See StandingAnswer::saw_majority.
  };
  enum class Verdict : uint8_t {
    kAccept,
    kEarlier,  // The sender may only ask for the view.
    kRefuse,
  };

  GenerationGuard(absl::Duration node_timeout, absl::Time started)
      : node_timeout_(node_timeout), started_(started) {}

  void Step(absl::Time now, const Own& own);
  void OnSurveyed(absl::Time now) {
    surveyed_ = now;
    following_ = false;
  }
  // Judges a frame by its sender's lineage.
  Verdict Judge(absl::Time now, const Lineage& sender);

  // True if a member of another generation must not make this node change its log.
  bool KeepsGeneration(absl::Time now) const;

 private:
  // As KeepsGeneration, if the node last had reason to expect a majority at `since`.
  bool Keeps(absl::Time now, absl::Time since) const;

  const absl::Duration node_timeout_;
  const absl::Time started_;
  Own own_;
  absl::Time majority_seen_ = absl::InfinitePast();
  absl::Time surveyed_ = absl::InfinitePast();
  bool contested_ = false;  // The node has met a later generation that lacks its entries.
  // The node has accepted a later generation after a survey, and still lacks its map. The leader
  // that it hears meanwhile is no sign that its own ledger works.
  bool following_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_GENERATION_GUARD_H_
