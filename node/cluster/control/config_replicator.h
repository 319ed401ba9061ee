// Keeps a node's copy of the shared configuration at the digest that the ledger has decided.
//
//   1. The proposer sends its change to the voters. A voter stores it only if it also has the state
//      that the change builds on.
//   2. Once a majority has stored it, the proposer asks the ledger to replace the digest. So a
//      majority of the voters can rebuild every decided state (SAFETY 43).
//   3. A node that cannot rebuild the decided state fetches it from another member: the missing
//      changes if that member still has them, and otherwise the whole state.
//
// `recover-quorum` may continue from a digest whose change no survivor has. After kLostAfter, the
// leader then proposes its own state in its place.
//
// A step machine. Its file writes through a DiskQueue, so its methods return errors only while the
// node starts. Thread-compatible.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_CONFIG_REPLICATOR_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_CONFIG_REPLICATOR_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/random/bit_gen_ref.h"
#include "node/cluster/control/config_file.h"
#include "node/cluster/control/config_questions.h"
#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/offers/majority_offer.h"
#include "node/cluster/offers/peer_fetch.h"

namespace slotmesh::node {

class ConfigReplicator {
 public:
  static constexpr size_t kOffersMax = 16;
  static constexpr absl::Duration kLostAfter = absl::Seconds(15);

  struct Own {
    ControlFacts facts;
    const ledger::View& view;  // The newest that the node knows to be committed.
    slots::BootId boot = 0;
  };
  // Entries to propose, each with the ticket of its ChangeConfig. Ticket 0 has no caller.
  using Ready = std::vector<std::pair<uint64_t, ledger::ConfigChanged>>;
  struct Progress {
    Ready ready;
    bool changed = false;        // The engine needs state() at once.
    std::string rotated_secret;  // The secret to prove from now on. Empty if there is no news.
  };
  struct Location {
    ledger::LogDisk& folder;  // Makes files that only their owner can read.
    std::string name;
  };

  // `random` and `last_ask` must outlive this object.
  ConfigReplicator(absl::BitGenRef random, uint64_t& last_ask)
      : random_(random), last_ask_(last_ask) {}

  // Call first. `make_secret` returns text that nobody can guess, for salts. If it is null, they
  // come from `random`.
  absl::Status Open(const Location& location, std::function<std::string()> make_secret);

  // Takes up own.view, and updates state(). Step() does so too.
  absl::Status Follow(const Own& own, ControlOutput* out);
  const ConfigState& state() const { return state_; }

  // The change later appears in Step()'s result, or its failure in ControlOutput::decided.
  absl::Status OnChange(const Own& own, const ChangeConfig& input, ControlOutput* out);
  void OnLogSwitched();
  static bool Handles(std::string_view method) {
    return method == kAskStageConfig || method == kAskConfig;
  }
  absl::Status OnRpcRequest(const Own& own, const RpcRequest& input, ControlOutput* out);
  // Absent if the request was not one of this object's.
  std::optional<absl::Status> OnAnswered(const Own& own, const Answered& input);

  absl::StatusOr<Progress> Step(const Own& own, ControlOutput* out);
  absl::Time NextDeadline() const;

 private:
  struct Offer {
    uint64_t ticket = 0;
    ledger::ConfigChanged entry;
    std::string question = {};  // Empty if the voters have nothing to store.
    MajorityOffer voters;
  };

  absl::Status Reach(const ledger::ConfigDigest& digest, const slots::MapVersion& version);
  // The answer's error, or the disk's in *disk.
  absl::StatusOr<std::string> AnswerStage(const ConfigMessage& request, absl::Status* disk);
  absl::StatusOr<std::string> AnswerFetch(const ConfigMessage& request, absl::Status* disk);
  absl::Status TakeFetched(ConfigMessage answer);
  // Returns true when the offer has ended.
  bool StepOffer(const Own& own, Offer& offer, Ready* ready, ControlOutput* out);
  void StepFetch(const Own& own, ControlOutput* out);
  void ReplaceLostState(const Own& own, Ready* ready, ControlOutput* out);

  std::unique_ptr<ConfigFile> file_;
  std::function<std::string()> make_secret_;
  absl::BitGenRef random_;
  uint64_t& last_ask_;

  ConfigState state_;
  ConfigState reported_;    // At the last Step().
  bool caught_up_ = false;  // Since this process became a member of its log.
  std::vector<Offer> offers_;

  PeerFetch fetch_;
  absl::Time behind_since_ = absl::InfiniteFuture();
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_CONFIG_REPLICATOR_H_
