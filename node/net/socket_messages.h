// The messages and events between the engine and the thread that owns a client's socket.
//
// The engine posts messages, and the socket emits events. Both arrive in the order in which they
// were made. They carry no request or reply bytes, but lend them:
//
//   event::Requests   lends the socket's batch       until message::Read, Pause or Close
//   event::TlsOpened  lends the socket's TLS session until message::Read or Close
//   message::Send     lends the client's replies     until event::Sent
//
// So each buffer is freed by the side that allocated it, and only a few messages and events of one
// connection can be under way.
#ifndef SLOTMESH_NODE_NET_SOCKET_MESSAGES_H_
#define SLOTMESH_NODE_NET_SOCKET_MESSAGES_H_

#include <sys/uio.h>

#include <cstddef>
#include <cstdint>
#include <variant>

#include "absl/types/span.h"
#include "node/resp/parser.h"

namespace slotmesh::node {

class ClientSocket;
class Connection;

namespace message {

// The first message of a socket.
struct Open {
  bool authenticated = false;  // See ParserLimits.
};
// Asks for the next event::Requests.
struct Read {
  bool authenticated = false;
};
// The client waits. Until message::Read, the socket reads nothing and reports only a hang-up.
struct Pause {
  bool keeps_batch = false;  // Some requests of the batch have yet to run.
};
// Asks for one attempt to send. The socket never keeps replies, apart from TLS records.
struct Send {
  absl::Span<iovec> pieces;
  int64_t lease_end_ns = INT64_MAX;  // From this monotonic time on, the attempt fails (SAFETY 7).
  // If false, the event of a complete send wakes nobody. The engine finds it in its next turn.
  bool awaited = false;
};
// The engine now awaits the event of the last message::Send.
struct Await {};
// Frees a query buffer that is much larger than the requests since the last such message.
struct Tidy {
  bool idle = false;  // The client is quiet, so a buffer of any size is freed.
};
// The last message of a socket.
struct Close {};

}  // namespace message

struct SocketMessage {
  ClientSocket* socket = nullptr;
  std::variant<message::Open, message::Read, message::Pause, message::Send, message::Await,
               message::Tidy, message::Close>
      what;
};

namespace event {

// The handshake is complete, and no request has been parsed.
struct TlsOpened {
  size_t bytes_read = 0;  // Of requests that came with the end of the handshake.
};
// The batch is empty if only a part of a request has arrived.
struct Requests {
  size_t bytes_read = 0;  // 0 if the requests were buffered.
  uint32_t count = 0;
  ParseStatus status = ParseStatus::kNeedMore;
};
struct Sent {
  enum class Outcome : uint8_t {
    kComplete,
    kSocketFull,  // event::Writable follows.
    kFailed,
  };
  size_t bytes = 0;
  Outcome outcome = Outcome::kComplete;
};
struct Writable {};
// No further request will come. The peer may still receive replies.
struct Ended {
  bool unwatched = false;  // The system refused to watch the socket.
};
// The last event of a socket. The engine may now destroy it.
struct Closed {};

}  // namespace event

struct SocketEvent {
  Connection* connection = nullptr;  // Only the engine follows this pointer.
  std::variant<event::TlsOpened, event::Requests, event::Sent, event::Writable, event::Ended,
               event::Closed>
      what;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_SOCKET_MESSAGES_H_
