// The I/O side of one client: it reads, decrypts, parses and sends. It knows nothing of commands.
//
// The engine creates the object and destroys it after event::Closed. In between it belongs to the
// thread of its loop, apart from the methods that say otherwise. It never blocks.
//
// Reading:
//
//   state         input                      next state
//   kAwaitsBytes  bytes arrive               kReady
//   kReady        Read() finds nothing       kAwaitsBytes
//   kReady        Read() lends batch or TLS  kLent
//   kReady        Read() finds the end       kEnded
//   kLent         message::Pause             kPaused, or kPausedLent if the engine keeps the batch
//   kLent, paused message::Read              kReady if input is left, else kAwaitsBytes
//   paused        the peer hangs up          kEnded
//   any           message::Close             kClosed
#ifndef SLOTMESH_NODE_NET_CLIENT_SOCKET_H_
#define SLOTMESH_NODE_NET_CLIENT_SOCKET_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "node/net/loop_state.h"
#include "node/net/poll_pacer.h"
#include "node/net/poller.h"
#include "node/net/socket_messages.h"
#include "node/net/socket_stream.h"
#include "node/resp/parser.h"
#include "node/tls/tls.h"

namespace slotmesh::node {

class ClientSocket final : private Poller::Watcher {
 public:
  // Takes ownership of the descriptor. `tls` is null for a client in clear text.
  ClientSocket(Connection& connection, LoopState& loop, int descriptor,
               std::unique_ptr<TlsSession> tls);
  ~ClientSocket();
  ClientSocket(const ClientSocket&) = delete;
  ClientSocket& operator=(const ClientSocket&) = delete;

  void Handle(const message::Open& open);
  void Handle(const message::Read& read);
  void Handle(const message::Pause& pause);
  void Handle(const message::Send& send);
  void Handle(const message::Await& /*await*/) { loop_->wakes_engine = true; }
  void Handle(const message::Tidy& tidy);
  void Handle(const message::Close& close);
  // Reads once and parses. REQUIRES: the caller has taken the socket from its loop's ready list.
  void Read();
  // REQUIRES: the caller has both loops to itself, and clears the old loop's ready lists.
  void MoveTo(LoopState& loop);

  // For the engine, while the batch is lent.
  const RequestBatch& batch() const { return batch_; }
  const RequestParser& parser() const { return parser_; }
  // For the engine, while the session is lent.
  const TlsSession& tls() const { return *stream_.tls(); }
  // For the engine, after event::Ended: the reason if TLS failed, else empty.
  const std::string& failure() const { return failure_; }
  // For any thread: the query buffers as of the last step, in bytes.
  size_t unparsed_bytes() const { return unparsed_bytes_.load(std::memory_order_relaxed); }
  size_t memory_bytes() const { return memory_bytes_.load(std::memory_order_relaxed); }

 private:
  enum class Reading : uint8_t {
    kAwaitsBytes,
    kReady,  // The socket is in its loop's ready list.
    kLent,
    kPaused,
    kPausedLent,
    kEnded,
    kClosed,
  };
  // What the kernel or the TLS session may still hold.
  enum class Input : uint8_t {
    kNone,
    kBytes,
    kBytesAndUrgent,  // A read ends at the urgent byte, so a short read proves nothing.
    kBytesAndEnd,
  };

  void OnReady(Poller::Ready ready) override;
  std::deque<ClientSocket*>& ready_list() {
    return shakes_hands_ ? loop_->handshakes : loop_->ready;
  }
  void OnRoom();
  void AwaitRoom();
  void Watch();
  void ReadOn();
  void Receive();
  void LendRequests(size_t bytes_read);
  void BorrowBuffer();
  void ReturnBuffer();
  void MeasureBuffers();
  void End(const event::Ended& ended = {});
  template <typename What>
  void Emit(const What& what, bool awaited = true) {
    loop_->events.push_back({&connection_, what});
    if (awaited) loop_->wakes_engine = true;
  }

  Connection& connection_;
  LoopState* loop_;
  const int descriptor_;
  Reading reading_ = Reading::kAwaitsBytes;
  Input input_ = Input::kNone;
  bool watched_ = false;      // The loop's poller has the descriptor.
  bool awaits_room_ = false;  // The poller also watches for room to send.
  bool shakes_hands_;         // event::TlsOpened is still to come.
  bool borrows_ = false;      // The parser has a spare buffer.
  bool buffered_ = false;     // The parser has more to say without a further read.
  PollPacer::Tally tally_;
  SocketStream stream_;
  RequestParser parser_;
  size_t query_peak_ = 0;  // The most bytes that were buffered since the last message::Tidy.
  std::atomic<size_t> unparsed_bytes_{0};
  std::atomic<size_t> memory_bytes_{0};
  std::string failure_;
  RequestBatch batch_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_CLIENT_SOCKET_H_
