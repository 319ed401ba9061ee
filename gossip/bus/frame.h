// What travels between nodes, without a word about how.
//
// Plain values. A frame is a kind, a number whose meaning is the kind's, and opaque bytes; the
// transport adds who sent it.
#ifndef SLOTMESH_GOSSIP_BUS_FRAME_H_
#define SLOTMESH_GOSSIP_BUS_FRAME_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "slots/ids.h"

namespace slotmesh::bus {

// The versions of what nodes say to each other: of this bus, of all that travels on it, and of the
// ledger's entries. Two nodes speak the newest that both know, so that nodes one version apart are
// one cluster. What a version has brought goes only to who speaks it, and into the ledger only
// while all members do. docs/internals/formats.md says how to add one.
//   1  the first
//   2  a new map travels as what was changed, to who has the one before; who gives a lease up says
//      which it means
//   3  members agree on a secret for their bus; module values store signed numbers under opcode
//      2; slot moves send module values in parts; members answer the survey of `recover-quorum`;
//      gossip carries health reports; the ledger records whole databases
//   4  the ledger records the ports that members announce to clients, and where a recovery forked
//      it; control frames name their sender's generation, and take detours around broken links; the
//      leader tells a voter that its ledger is an older copy; the ledger records users' namespaces;
//      small messages travel in batches
//   5  members share users, settings and rotated secrets; the ledger records required modules
//   6  gossip names the ledger's leader, which is the hub of a large cluster and forwards beats
//   7  replication and slot moves carry the values and commands of JSON and the sketches
//   8  search indexes have further options; the relay carries fieldsets; members share ACL roles
//   9  replication, slot moves and the calls of search carry time series
inline constexpr uint32_t kProtocolVersion = 9;
inline constexpr uint32_t kProtocolOldest = 1;  // That this build still speaks.

// The same numbers as bus.proto's Kind.
enum class FrameKind : uint8_t {
  // For these two and for kDetour, `Frame::stream` names the sender's generation, or is 0.
  kGossip = 1,      // A gossip::Message, encoded.
  kLedger = 2,      // A message of the log `Frame::log`.
  kMapRequest = 3,  // "Send me the slot map", of version as the payload says.
  kMapReply = 4,
  kMigration = 5,      // Part of the slot migration `Frame::stream`.
  kProposal = 6,       // A ledger change forwarded to its leader; `stream` numbers the question.
  kProposalReply = 7,  // Its outcome.
  kPubSub = 8,
  kLease = 9,    // Lease requests and grants, direct heartbeats.
  kDetour = 10,  // A frame of gossip or the ledger, on its way through a third member.
};
inline constexpr int kFrameKinds = 11;  // One past the greatest.

// Channels are separate connections: what is queued on one does not delay another.
enum class Channel : uint8_t { kControl = 0, kBulk = 1, kPubSub = 2 };
inline constexpr int kChannels = 3;

const char* Name(FrameKind kind);
const char* Name(Channel channel);

struct Frame {
  FrameKind kind = FrameKind::kGossip;
  uint64_t stream = 0;
  slots::LogId log;  // The log that the payload is about; zero stands for the sender's own.
  std::string payload;
  // Stays on this node, and is released when the transport frees the payload. With it, the sender
  // can account for that memory.
  std::shared_ptr<void> charge = nullptr;
};

// Who sent something, as the connection's start (and later changes of the log) told.
struct Sender {
  slots::NodeId node;  // Zero for a caller that is no node, such as the command line.
  slots::BootId boot = 0;
  slots::LogId log;
  // The newest version that both sides speak; of the node itself, that it speaks.
  uint32_t protocol = kProtocolVersion;
  uint32_t oldest_protocol = kProtocolOldest;  // That it speaks.
  // False only for a question that is answered to strangers, too: the asker has not proved who it
  // is, though this bus asks for that.
  bool proven = true;
};

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_FRAME_H_
