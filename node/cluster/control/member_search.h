// Finds the members of this node's cluster after their addresses have changed.
//
// The machine sends a hello (questions.h) to each address at which a member may be: the seeds, the
// members' host names, the hints from nodes.conf, the remembered addresses, and the addresses that
// other members report. It resolves names again in every round. It sends its own address to each
// member that it finds. One member that the others can reach is therefore enough for all.
//
// An address is only a hint. It becomes a member's address when that member answers there with its
// node id and with this node's log id. The machine never starts a join (SAFETY 28).
//
// In a small cluster, a node without a majority searches in every round. A node with a majority
// searches less often, and only while a member is missing. A healthy cluster and a node alone send
// nothing.
//
// Thread-compatible. No I/O and no clock.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_MEMBER_SEARCH_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_MEMBER_SEARCH_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/peer_addresses.h"
#include "node/cluster/control/questions.h"

namespace slotmesh::node {

class MemberSearch {
 public:
  static constexpr absl::Duration kRoundInterval = absl::Seconds(1);
  // A node with a majority searches in every so many rounds.
  static constexpr uint64_t kRoundsPerSearchWithMajority = 5;
  // In a large cluster the members that do not vote wait longer. About this many search in a round.
  static constexpr uint64_t kSearchingNonVoters = 4;
  static constexpr uint64_t kSlowdownMax = 10;
  // A round takes this many entries from each source. The next round continues after them.
  static constexpr size_t kPerSourceMax = 8;
  static constexpr size_t kLookupsOpenMax = 3 * kPerSourceMax;
  static constexpr size_t kProbesOpenMax = 64;
  static constexpr size_t kProbesPerRoundMax = 64;
  static constexpr size_t kQueuedMax = 1024;
  static constexpr size_t kReportedMax = 64;  // Problems that one search logs.

  // `peers` and `last_ask` must outlive the machine. `first_turn` staggers the nodes, so that they
  // do not all begin with the same entries.
  MemberSearch(PeerAddresses& peers, uint64_t& last_ask, uint64_t first_turn)
      : peers_(peers), last_ask_(last_ask), first_turn_(first_turn) {}

  // The next Step starts a round with the new hints.
  void ReplaceHints(std::vector<AddressHint> hints);
  // Another node reports that it is at `address`. The next Step verifies that.
  void Verify(const std::string& address);

  void Step(const ControlFacts& facts, ControlOutput* out);
  absl::Time NextDeadline() const { return round_at_; }
  // The factor by which a large cluster searches less often, and tries fewer entries. Each probe
  // opens a connection, so the searches could keep an overloaded cluster from regaining its
  // majority.
  uint64_t Slowdown() const;

  void OnResolved(const Resolved& resolved, ControlOutput* out);
  // Ignores answers to other requests. Returns the address of the answerer if this node may have
  // been removed, or if its log may have been taken into another. Join decides those cases.
  std::optional<std::string> OnAnswered(const ControlFacts& facts, const std::string& own_address,
                                        const Answered& answer, ControlOutput* out);

 private:
  struct Probe {
    std::string address;
    // False for Verify. Otherwise two nodes could notify each other forever.
    bool searches = true;
  };

  // The members to look for. Empty if this node has no reason to search.
  std::set<slots::NodeId> Wanted(const ControlFacts& facts) const;
  bool IsDue(const ControlFacts& facts) const;
  void StartRound(const ControlFacts& facts, const std::set<slots::NodeId>& wanted,
                  ControlOutput* out);
  void Try(const AddressHint& hint, ControlOutput* out);
  void Enqueue(const std::string& address);
  void SendProbes(const ControlFacts& facts, ControlOutput* out);
  void OnMember(const ControlFacts& facts, const std::string& own_address, const Probe& probe,
                const Hello& hello, ControlOutput* out);
  // True once for each `subject` in one search.
  bool IsNewProblem(const std::string& subject);

  PeerAddresses& peers_;
  uint64_t& last_ask_;
  const uint64_t first_turn_;
  std::vector<AddressHint> hints_;

  uint64_t round_ = 0;
  uint64_t searches_ = 0;  // Rounds in which this node has searched.
  absl::Time round_at_ = absl::InfinitePast();
  size_t sent_in_round_ = 0;
  std::set<std::string> skipped_;  // Addresses that this round does not probe, or not again.
  std::deque<Probe> queue_;
  std::map<uint64_t, Probe> open_;                     // By request.
  std::map<std::string, std::set<uint16_t>> lookups_;  // The bus ports of each name being resolved.
  std::set<std::string> reported_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_MEMBER_SEARCH_H_
