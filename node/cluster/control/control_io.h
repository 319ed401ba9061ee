// The options, inputs and outputs of ControlNode and of its three step machines. Plain values.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_CONTROL_IO_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_CONTROL_IO_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "gossip/bus/frame.h"
#include "gossip/message.h"
#include "node/cluster/control/agreed_secret.h"
#include "node/cluster/link/library_digest.h"
#include "node/cluster/link/peer_fault.h"
#include "node/cluster/link/shared_config.h"
#include "slots/ids.h"
#include "slots/ledger/entry.h"
#include "slots/ledger/state.h"
#include "slots/machines.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

struct ClusterPicture;  // control_link.h

struct ControlOptions {
  slots::NodeInfo info;  // Addresses, labels and `arbiter`. `id`, `shard` and `voter` are ignored.
  slots::BootId boot = 0;
  absl::Duration node_timeout = absl::Seconds(3);
  // True if this node's files hold every write that it has acknowledged. After a restart such a
  // primary has at least as much data as its replicas, so it keeps its shard.
  bool keeps_every_write = false;
  uint32_t protocol = bus::kProtocolVersion;  // The newest version that this node speaks.
};

struct TimePassed {};
struct FrameCame {
  bus::Sender sender;
  bus::Frame frame;
};
struct LinkChanged {
  slots::NodeId peer;
  bool up = false;
};
// The bus has refused a stream, or its own stream was refused.
struct PeerRefused {
  PeerFault fault;
};
// A request from another node. The answer appears in ControlOutput::answers.
struct RpcRequest {
  uint64_t call = 0;
  std::string method;
  std::string payload;
  bool proven = true;  // The caller has proved the cluster's secret, or none is required.
  uint32_t protocol = bus::kProtocolVersion;  // The newest version that both nodes speak.
};
// The answer to one of ControlOutput::asks.
struct Answered {
  uint64_t ask = 0;
  absl::StatusOr<std::string> answer = absl::UnknownError("");
};
struct ProposeChange {
  uint64_t ticket = 0;  // The caller chooses it. ControlOutput::decided returns it.
  ledger::Change change;
};
// Proposes a change of function libraries. The node sends the texts to the voters first.
struct ChangeLibraries {
  uint64_t ticket = 0;
  ledger::LibrariesChanged change;
  std::vector<LibraryText> texts;
};
// Proposes a change of the shared configuration. The node sends it to the voters first.
struct ChangeConfig {
  uint64_t ticket = 0;
  ConfigProposal proposal;
};
struct MeetNode {
  std::string address;
  // Proofs that this node knows passwords, for a member that requires its cluster's secret.
  std::vector<std::string> proofs = {};
};
// CLUSTER RESET: the node leaves its cluster and creates a log of its own. With `hard` it also
// takes a new id. The outcome appears in ControlOutput::decided.
struct ResetNode {
  uint64_t ticket = 0;
  bool hard = false;
};
// The engine's state, as this node reports it to others.
struct LocalState {
  // Offset of this node's copy of the data of `primary`. 0 if it has no copy.
  uint64_t replication_offset = 0;
  // The shard's primary as the engine knows it. The offset is valid for this primary only.
  slots::NodeId primary;
  uint32_t load_permille = 0;
  bool has_keys = false;
  bool wants_secret = false;  // Clients need a password, so the bus should require a secret.
  // This node is alone and has keys in slots that no shard owns. It must not join a cluster until
  // the keys are claimed or removed, because another node would get their slots.
  bool has_unowned_keys = false;
  std::string report = {};  // For gossip::Beat.
  // Keys of the shard's slots on a replica whose `replication_offset` is 0. Absent on every other
  // node, and while the replica loads data.
  std::optional<uint64_t> held_keys = std::nullopt;
  uint64_t kept_offset = 0;  // For gossip::Beat.
  size_t fixed_voters = 0;   // The directive cluster-voters.
  // The engine has looked for the data files that its configuration keeps, and has found none.
  bool files_missing = false;
  // A member to which the single port cannot relay waiting requests. Zero if there is none.
  slots::NodeId unreachable_owner = {};
  // As in MeetNode. Set only while the other members may require a secret that this node lacks.
  std::vector<std::string> password_proofs = {};
  gossip::StoredPosition stored = {};  // Of the append-only file that this process has loaded.
  slots::Machines machines = {};       // From the members' reports, which only the engine decodes.

  friend bool operator==(const LocalState&, const LocalState&) = default;
};
// The members agree on a secret for the bus now (SecretAgreement::Hurry). The outcome appears in
// ControlOutput::decided.
struct CloseBus {
  uint64_t ticket = 0;
};
// This process may serve its slots with the data that it has. Either it has loaded its files, or
// the operator has declared their data lost (SAFETY 14).
struct DataAccepted {};
// Replaces the addresses, names and labels in ControlOptions::info.
struct AnnounceSelf {
  slots::NodeInfo info;
};
// The operator declares the majority of the voters permanently lost. The survivor that has most of
// the ledger becomes the only voter (SAFETY 2). The outcome appears in ControlOutput::decided.
struct RecoverQuorum {
  uint64_t ticket = 0;
};
// True: the engine has stopped writing, so another node can take over at once. False: no node took
// over, and the engine resumes.
struct LeaseGivenUp {
  bool given_up = true;
};
// True: the engine thread is stuck. False: it runs again. While the engine is stuck, the node
// neither sends nor receives. Otherwise it would seem alive and keep its shard forever.
struct EngineSilent {
  bool silent = true;
};
// A place where a member may be (member_search.h).
struct AddressHint {
  slots::NodeId node;  // Zero for a seed, at which any member may be.
  std::string host;    // A name or an IP address.
  uint16_t bus_port = 0;
};
// Replaces the seeds and the hints from this node's files.
struct SetHints {
  std::vector<AddressHint> hints;
};
// The result for one of ControlOutput::lookups.
struct Resolved {
  std::string host;
  absl::StatusOr<std::vector<std::string>> ips = absl::UnknownError("");
};

// The positions in the node's DiskQueue up to which the disk has performed each kind of write.
struct Written {
  uint64_t ledger = 0;
  uint64_t shared = 0;
  absl::Status ledger_error = {};  // Of the ledger's next write.
};

using ControlInput =
    std::variant<TimePassed, FrameCame, LinkChanged, RpcRequest, Answered, ProposeChange,
                 ChangeLibraries, MeetNode, ResetNode, LocalState, DataAccepted, LeaseGivenUp,
                 RecoverQuorum, AnnounceSelf, EngineSilent, SetHints, Resolved, PeerRefused,
                 CloseBus, ChangeConfig, Written>;

// The driver performs these effects in field order.
struct ControlOutput {
  struct Peer {
    slots::NodeId node;
    std::string address;
    bool keep = false;
  };
  struct Send {
    slots::NodeId to;
    bus::Frame frame;
  };
  struct Ask {
    uint64_t ask = 0;
    std::string address;
    std::string method;
    std::string payload;
    slots::NodeId node = {};  // Unless it is zero, an answer of another node becomes an error.
  };
  struct Answer {
    uint64_t call = 0;
    absl::StatusOr<std::string> answer = absl::UnknownError("");
  };
  struct Decided {
    uint64_t ticket = 0;
    absl::Status status;
  };
  struct Lease {
    uint64_t tenure = 0;  // See LeaseClock in control_link.h.
    absl::Time until;     // InfinitePast if this node holds no lease.
  };
  std::optional<slots::NodeId> self;   // This node's new id. The driver drops all peers.
  std::optional<slots::LogId> log;     // The log that this node follows from now on.
  std::optional<AgreedSecret> secret;  // The new secret of the bus.
  std::vector<Peer> peers;             // New or changed peers.
  std::vector<slots::NodeId> removed;  // Nodes that are no longer peers.
  std::vector<Send> sends;
  std::vector<Ask> asks;
  std::vector<std::string> lookups;  // Host names. Each gets one Resolved.
  std::vector<Answer> answers;
  // A newer committed view for the view file, or null. The driver may write it later, and may skip
  // it for a newer one.
  std::shared_ptr<const ledger::View> store;
  std::shared_ptr<const ClusterPicture> picture;  // Null unless the picture has changed.
  // Only the peers' figures have changed, so the picture may wait for the engine's next tick.
  bool picture_is_routine = false;
  std::optional<Lease> lease;         // Absent unless the lease has changed.
  std::vector<Decided> decided;       // `picture` already shows their effects.
  std::vector<std::string> notes;     // Log lines of level notice.
  std::vector<std::string> warnings;  // Log lines of level warning.
  std::vector<std::string> details;   // Log lines of level verbose.
};

// The outcome of a proposal, as ControlOutput::Decided reports it (decision_status.h).
absl::Status StatusOfOutcome(const ledger::ApplyResult& result);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_CONTROL_IO_H_
