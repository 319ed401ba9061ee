// The state that the sockets of one thread share. SocketLoop owns it, and only its thread uses it.
#ifndef SLOTMESH_NODE_NET_LOOP_STATE_H_
#define SLOTMESH_NODE_NET_LOOP_STATE_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "node/net/poll_pacer.h"
#include "node/net/poller.h"
#include "node/net/socket_messages.h"
#include "node/resp/parser.h"
#include "node/resp/query_buffer.h"
#include "slots/base/clock.h"

namespace slotmesh::node {

// The directives that concern sockets. The engine writes them, and any thread reads them.
class IoSettings {
 public:
  void Set(int64_t bulk_length, uint64_t query_buffer, bool may_pause) {
    // A store of the same value would still take the cache line from the I/O threads.
    if (bulk_length_ != bulk_length) bulk_length_ = bulk_length;
    if (query_buffer_ != query_buffer) query_buffer_ = query_buffer;
    if (may_pause_ != may_pause) may_pause_ = may_pause;
  }
  void CopyTo(ParserLimits& limits) const {
    limits.bulk_length = bulk_length_;
    limits.query_buffer = query_buffer_;
  }
  // True if an I/O thread follows its PollPacer.
  bool may_pause() const { return may_pause_; }

 private:
  alignas(64) std::atomic<int64_t> bulk_length_{ParserLimits().bulk_length};
  std::atomic<uint64_t> query_buffer_{ParserLimits().query_buffer};
  std::atomic<bool> may_pause_{true};
};

// Query buffers for sockets that have none (RequestParser::Borrow), so that an idle client takes
// no buffer.
class SpareBuffers {
 public:
  // Returns the buffer that was put back last, or an empty one.
  QueryBuffer Take() {
    if (buffers_.empty()) return {};
    QueryBuffer buffer = std::move(buffers_.back());
    buffers_.pop_back();
    return buffer;
  }
  void Put(QueryBuffer buffer) {
    if (buffers_.size() < kBuffersMax) buffers_.push_back(std::move(buffer));
  }

 private:
  static constexpr size_t kBuffersMax = 64;

  std::vector<QueryBuffer> buffers_;
};

struct LoopState {
  const IoSettings& settings;
  Clock& clock;
  Poller poller;
  PollPacer pacer;  // The engine never pauses, so it ignores the pacer of its own sockets.
  SpareBuffers buffers;
  std::deque<ClientSocket*> ready;       // Sockets that have something to read or to parse.
  std::deque<ClientSocket*> handshakes;  // The same, of sockets whose TLS handshake is under way.
  std::deque<SocketEvent> events;        // Events that the engine has yet to get.
  bool wakes_engine = false;  // The engine awaits an event emitted since its last wake-up.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_LOOP_STATE_H_
