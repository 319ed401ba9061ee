// Owns the client connections of one engine, and runs their work in turns.
// docs/internals/network.md follows a request through the files.
//
// A turn serves the SlowLane, runs the requests that the sockets have reported, accepts new
// clients, resumes clients whose wait has ended, sends all replies, and continues TLS handshakes.
// Requests that do not fit into kTurnNanos wait for the next turn, so replicas, timers and
// background jobs are served in between.
//
// Engine thread only. An error of one connection ends only that connection.
#ifndef SLOTMESH_NODE_NET_SERVER_H_
#define SLOTMESH_NODE_NET_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/status/status.h"
#include "boost/asio/io_context.hpp"
#include "node/clients/client_table.h"
#include "node/dispatch/dispatcher.h"
#include "node/net/connection.h"
#include "node/net/io_loops.h"
#include "node/net/listeners.h"
#include "node/net/pending_work.h"
#include "node/net/run_queue.h"
#include "node/net/turn_trigger.h"
#include "node/stats/memory.h"
#include "node/tls/tls.h"

namespace slotmesh::node {

class Server {
 public:
  // The number of clients that one Housekeep() checks.
  static constexpr int64_t kHousekeepingSlice = 1000;
  static constexpr int64_t kReplyIdleMillis = 5000;
  static constexpr int64_t kTurnNanos = 2'000'000;

  // All arguments outlive the server. It starts without I/O threads. These will read the
  // engine's clock, which must therefore be thread-safe.
  Server(boost::asio::io_context& io, Engine& engine, Dispatcher& dispatcher, ClientTable& clients,
         const Tls& tls, AllocatorGauge& gauge);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  Listeners& listeners() { return listeners_; }
  TurnTrigger& trigger() { return trigger_; }
  // Starts or ends I/O threads to match `io-threads`. The connections stay. A request may call it.
  absl::Status FollowIoThreads();
  // For a stop. From now on, only the requests that were read before still run.
  void StopTakingRequests() { context_.stopping = true; }
  // See Connection::OwesReply(). Takes a system call for each client.
  bool OwesReplies() const;
  // Tries once to send the replies that acknowledge no write. No request runs afterwards.
  void SendLastReplies();
  // Closes the listeners and the connections, and ends the I/O threads.
  void Stop();

  // Serves the other clients once, from within a request that takes long, such as a script. Timers,
  // other nodes and waiting clients are not served.
  void ServeOthers();
  // Refreshes the time that commands see.
  void BeginTurn() { context_.dispatcher.BeginTurn(); }
  // For the timer: see Connection::Housekeep.
  void Housekeep();
  // Frees the reply buffers of clients that have been quiet for so long. Negative means never.
  void set_reply_idle_ms(int64_t millis) { reply_idle_ms_ = millis; }

  // Sends the held replies whose offsets the shard role now calls safe.
  void SendSafe();
  // Closes the connections with held replies, which can never become safe (SAFETY 16).
  void CloseHeld();
  bool holds_replies() const { return !pending_.held.empty(); }
  // Lets the unsent replies that could leave now still leave after a hand-over has ended the lease.
  // REQUIRES: the append-only file has all writes, and so has the next primary (SAFETY 7).
  void ApproveReplies();

  // `before` runs once before the replies of a turn leave. It returns false if the writes of the
  // turn are not on disk as promised. The connections that made them are then closed.
  void set_before_replies(std::function<bool()> before) { before_replies_ = std::move(before); }
  // `call` gets the reason when accept() fails or maxclients refuses, at most once in ten seconds.
  void set_on_accept_failure(std::function<void(const std::string& why)> call) {
    on_accept_failure_ = std::move(call);
  }
  ConnectionHooks& hooks() { return context_.hooks; }

  Engine& engine() { return context_.engine; }
  Dispatcher& dispatcher() { return context_.dispatcher; }
  // Includes connections whose sockets are still closing.
  size_t connection_count() const { return connections_.size(); }

 private:
  void Admit(int descriptor, Entrance entrance);
  // Returns an empty text if the client may come in.
  std::string_view ReasonToRefuse(bool loopback) const;
  void NoteAcceptFailure(const std::string& why);
  absl::Status SetIoThreads(size_t count);
  // Ends the I/O threads, and drops the requests that have not begun.
  void DropRequests();

  void RunTurn();
  void RunRequests();
  void RunSlowLane(int64_t least_ns);
  void RunArrived();
  void JoinSync();
  void ShakeHands(int64_t turn_begin_ns);
  void HandleEvents();
  void RunResumed();
  bool FlushWrites();
  void SendReplies();
  void ShareSettings();
  void AskForTurnIfNeeded();
  // Returns null if the client has gone.
  Connection* Find(uint64_t client_id) const;

  IoSettings settings_;
  const Tls& tls_;
  PendingWork pending_;
  Connection::Context context_;
  IoLoops loops_;
  TurnTrigger trigger_;
  Listeners listeners_;
  RunQueue run_queue_;
  absl::flat_hash_map<uint64_t, std::unique_ptr<Connection>> connections_;  // By client id.
  std::function<bool()> before_replies_;
  std::function<void(const std::string& why)> on_accept_failure_;
  int64_t reply_idle_ms_ = kReplyIdleMillis;
  int64_t next_accept_report_ms_ = 0;
  int64_t sync_ns_ = 0;        // How long the last turn has waited for `appendfsync always`.
  int64_t lane_ns_ = 0;        // How long this turn has served the SlowLane.
  int64_t others_ns_ = 0;      // What the last turn took outside the SlowLane.
  uint64_t housekept_id_ = 0;  // The next Housekeep() begins after this client.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_SERVER_H_
