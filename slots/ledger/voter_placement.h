// Ranks the sets of members that could vote. The criteria are, most important first:
//
//   1. No zone holds a majority, and no machine does, if the members allow that.
//   2. Arbiters vote.
//   3. Primaries that own slots vote, so that the loss of replicas costs no votes.
//   4. The voters are spread evenly over zones, then machines, then shards.
//
// An exchange of voters always gives a strictly better set, so the voters cannot flap.
//
// Immutable. Borrows nothing. A method costs at most the number of voters times that of candidates.
#ifndef SLOTMESH_SLOTS_LEDGER_VOTER_PLACEMENT_H_
#define SLOTMESH_SLOTS_LEDGER_VOTER_PLACEMENT_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "slots/ids.h"
#include "slots/machines.h"
#include "slots/slot_map.h"

namespace slotmesh::ledger {

class VoterPlacement {
 public:
  using Nodes = std::set<slots::NodeId>;

  // `candidates` are the members that may vote, and `wanted` is the final number of voters. All
  // methods ignore voters that are not candidates.
  VoterPlacement(const slots::SlotMapData& map, const slots::Machines& machines,
                 const Nodes& candidates, size_t wanted);

  // The best further voter. Absent if all candidates vote.
  std::optional<slots::NodeId> BestAddition(const Nodes& voters) const;
  // The voter that the others miss least. Among equals it is not `leader`, which spares an
  // election. Absent if no candidate votes.
  std::optional<slots::NodeId> BestRemoval(const Nodes& voters, const slots::NodeId& leader) const;
  // The candidate that improves the set most by replacing a voter. Absent if none improves it.
  std::optional<slots::NodeId> BestReplacement(const Nodes& voters) const;

 private:
  enum Domain : uint8_t { kZone, kMachine, kShard, kDomains };
  // Compared in order; less is better. The entries follow the criteria above.
  using Cost = std::array<int, 7>;
  // For each kind of domain, the number of voters in each of them.
  using Counts = std::array<std::vector<int>, kDomains>;

  struct Candidate {
    slots::NodeId id;
    std::array<size_t, kDomains> domain{};  // Indexes into Counts.
    bool arbiter = false;
    bool primary = false;
  };
  struct Choice {
    const Candidate* candidate = nullptr;
    Cost cost{};
  };

  Counts Count(const Nodes& voters) const;
  // What the candidate's vote adds to the cost of a set that lacks it.
  Cost CostOfAdding(const Counts& counts, const Candidate& candidate) const;
  Choice Cheapest(const Counts& counts, const Nodes& voters) const;
  static void Add(Counts& counts, const Candidate& candidate, int votes);

  std::vector<Candidate> candidates_;  // Sorted by id.
  Counts no_voters_;
  // The most votes that a zone or a machine should hold.
  std::array<int, kShard> limit_{};
};

}  // namespace slotmesh::ledger

#endif  // SLOTMESH_SLOTS_LEDGER_VOTER_PLACEMENT_H_
