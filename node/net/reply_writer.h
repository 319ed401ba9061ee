// Decides which of a client's replies may leave, and lends them to the socket.
//
// A reply to a write leaves only while the node has its lease, and only after the append-only file
// has the write (SAFETY 7 and 16). With `write-safety synced` it also waits for the replicas
// (SAFETY 11). Replies that the socket does not take stay in the client's output buffer.
// Engine thread only.
//
// Writing:
//
//   state        input                       next state
//   kIdle        Send() posts message::Send  kSending
//   kIdle        a reply must never leave    kFailed
//   kSending     event::Sent                 kIdle, kSocketFull or kFailed
//   kSocketFull  event::Writable             kIdle
#ifndef SLOTMESH_NODE_NET_REPLY_WRITER_H_
#define SLOTMESH_NODE_NET_REPLY_WRITER_H_

#include <sys/uio.h>

#include <cstddef>
#include <cstdint>
#include <optional>

#include "absl/container/inlined_vector.h"
#include "node/clients/client.h"
#include "node/engine/engine.h"
#include "node/net/held_output.h"
#include "node/net/io_loop.h"
#include "node/net/pending_work.h"
#include "node/net/socket_messages.h"

namespace slotmesh::node {

class ReplyWriter {
 public:
  enum class Writing : uint8_t { kIdle, kSending, kSocketFull, kFailed };

  ReplyWriter(Engine& engine, PendingWork& pending, Client& client, SocketLink& link)
      : engine_(engine), pending_(pending), client_(client), link_(link) {}

  Writing state() const { return state_; }

  // Holds the replies since the last call if they must wait for replicas. REQUIRES: no request of
  // the client is running, and no other client's request has run since these replies were made.
  void HoldNewReplies();
  bool holds_replies() const { return !held_.empty(); }
  // True while the client must not run further requests, because so many bytes are held.
  bool holds_too_much() const;
  // The server has taken the client from PendingWork::held.
  void OnSafe() { awaits_safety_ = false; }
  // Makes the checks of Send() now, so that the replies which pass them need no lease later.
  // REQUIRES: HoldNewReplies() has seen all replies, and the append-only file has their writes.
  void Approve();

  // Starts a send if the writer is idle and something may leave. `writes_are_durable` is false if
  // the append-only file lacks writes that the replies acknowledge.
  // REQUIRES: no request of the client is running, and DropSentBytes() has followed OnSent().
  void Send(bool writes_are_durable);
  void OnSent(const event::Sent& sent);
  void OnWritable();
  // Removes the bytes of the last event::Sent from the output buffer. This is a separate step,
  // because a running request may hold positions in that buffer.
  void DropSentBytes();

 private:
  // Both return false if the replies must never leave.
  bool CheckNewWrites(bool writes_are_durable, message::Send& send);
  bool ReleaseSafeReplies(message::Send& send);
  bool CheckLease(message::Send& send);
  void AwaitSafety();
  // Returns false if nothing may leave now.
  bool LendPieces();

  Engine& engine_;
  PendingWork& pending_;
  Client& client_;
  SocketLink& link_;
  Writing state_ = Writing::kIdle;
  bool awaits_safety_ = false;  // The client is in PendingWork::held.
  bool awaited_ = false;        // The event of the current send will wake the engine.
  HeldOutput held_;
  absl::InlinedVector<iovec, 1> pieces_;  // The socket reads them while the state is kSending.
  std::optional<size_t> sent_bytes_;      // Set between OnSent() and DropSentBytes().
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_REPLY_WRITER_H_
