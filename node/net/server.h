// Listens, accepts, and owns the connections of one engine.
//
// Engine thread only: everything runs on the io_context that is passed in. Stop() closes listeners
// and connections. Errors of start-up are returned; errors of one connection end that connection.
#ifndef SLOTMESH_NODE_NET_SERVER_H_
#define SLOTMESH_NODE_NET_SERVER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/status/status.h"
#include "boost/asio/generic/stream_protocol.hpp"
#include "boost/asio/io_context.hpp"
#include "node/command/client_table.h"
#include "node/command/dispatcher.h"
#include "node/net/connection.h"
#include "node/net/read_ahead.h"
#include "node/tls/tls.h"

namespace slotmesh::node {

class Server : private ReadySockets::Turns {
 public:
  // Borrows all; they outlive the server.
  Server(boost::asio::io_context& io, Engine& engine, Dispatcher& dispatcher, ClientTable& clients,
         const Tls& tls);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Opens the listeners that the settings name (port, tls-port, bind, unixsocket). An address that
  // cannot be bound is an error with its text, unless the setting marks it optional with '-'.
  absl::Status Listen();
  // After a change of `port`, `tls-port` or `bind`: closes the TCP listeners and opens those that
  // the settings name now. Clients stay. If that fails nothing listens, until another call
  // succeeds.
  absl::Status Relisten();
  void Stop();
  // Clients stay.
  void StopListening();

  // While a request of one client takes long (a script): the other clients' sockets, and new ones,
  // are served once. Nothing else of the loop goes on: no timer, no other node.
  void ServeOthers();

  // Called before replies leave, once for all that leave together: false if those to writes may not
  // (their connections are closed), because what they promise is not on disk.
  void set_before_replies(std::function<bool()> before) { before_replies_ = std::move(before); }
  bool writes_are_kept() const { return writes_are_kept_; }
  // Called with the system's reason when accept() fails, at most once in ten seconds.
  using OnAcceptFailure = std::function<void(const std::string& why)>;
  void set_on_accept_failure(OnAcceptFailure call) { on_accept_failure_ = std::move(call); }
  // Told why a client could not go on with TLS.
  using OnTlsFailure = std::function<void(const Client& client, const std::string& why)>;
  void set_on_tls_failure(OnTlsFailure told) { on_tls_failure_ = std::move(told); }
  void NoteTlsFailure(const Client& client, const std::string& why) const {
    if (on_tls_failure_) on_tls_failure_(client, why);
  }
  // Called before a client is closed for a malformed request. `input` begins at the fault.
  using OnProtocolError =
      std::function<void(const Client& client, std::string_view error, std::string_view input)>;
  void set_on_protocol_error(OnProtocolError call) { on_protocol_error_ = std::move(call); }
  void NoteProtocolError(const Client& client, std::string_view error,
                         std::string_view input) const {
    if (on_protocol_error_) on_protocol_error_(client, error, input);
  }
  // Told when both sides of a client's connection have come to terms, before its first request.
  using OnTlsOpen = std::function<void(Client& client, const TlsSession& session)>;
  void set_on_tls_open(OnTlsOpen told) { on_tls_open_ = std::move(told); }
  void NoteTlsOpen(Client& client, const TlsSession& session) const {
    if (on_tls_open_) on_tls_open_(client, session);
  }

  // Once per turn of the loop, before commands: refreshes the time they see.
  void BeginTurn() { dispatcher_.BeginTurn(); }
  // From the timer: idle clients, output limits, memory of idle buffers. Looks at so many clients
  // per call.
  static constexpr int64_t kHousekeepingSlice = 1000;
  void Housekeep();
  // Reply buffers of clients that have been quiet for so long become small; below 0: never.
  static constexpr int64_t kReplyIdleMillis = 5000;
  void set_reply_idle_ms(int64_t millis) { reply_idle_ms_ = millis; }

  // After a batch: the replies leave in this turn.
  void WriteSoon(Connection& connection);
  // Replies that arose elsewhere: they leave at the end of the turn.
  void DeferWrite(std::shared_ptr<Connection> connection);
  // It is written again once the shard role calls what the journal has up to `offset` safe.
  void SendWhenSafe(std::shared_ptr<Connection> connection, uint64_t offset);
  // More is safe than before.
  void SendSafe();
  // Nothing that is held becomes safe by this node any more (SAFETY 16): the connections are
  // closed.
  void CloseHeld();
  bool holds_replies() const { return !held_.empty(); }
  // A connection has closed: its client leaves every table.
  void Forget(Connection& connection);

  Engine& engine() { return engine_; }
  Dispatcher& dispatcher() { return dispatcher_; }
  ReadySockets& ready_sockets() { return ready_sockets_; }
  ReadAhead& read_ahead() { return read_ahead_; }
  size_t connection_count() const { return connections_.size(); }
  // The port that is listened on, the one in clear text if there are both.
  uint16_t port() const { return port_; }

 private:
  class Listener;

  absl::Status CheckSockets() const;
  absl::Status ListenAllTcp();
  absl::Status ListenPort(int64_t port, bool tls);
  absl::Status ListenTcp(const std::string& address, uint16_t port, bool optional, bool tls);
  absl::Status ListenUnix();
  absl::Status Open(const boost::asio::generic::stream_protocol::endpoint& endpoint,
                    const std::string& name, bool tls);
  void NoteAcceptFailure(const std::string& why);
  void Admit(StreamSocket socket, bool tls);
  std::string_view ReasonToRefuse(bool loopback) const;
  static void TellRefusal(StreamSocket& socket, std::string_view reason);
  void SetOptions(StreamSocket& socket);
  // ReadySockets::Turns.
  void OnTurnBegin() override;
  void OnAllTold() override { read_ahead_.RunAll(); }
  void OnTurnEnd() override;
  void WriteAll();
  void BeforeReplies() {
    if (before_replies_) writes_are_kept_ = before_replies_();
  }

  boost::asio::io_context& io_;
  Engine& engine_;
  Dispatcher& dispatcher_;
  ClientTable& clients_;
  const Tls& tls_;
  ReadySockets ready_sockets_;
  ReadAhead read_ahead_;
  std::function<bool()> before_replies_;
  bool writes_are_kept_ = true;
  OnAcceptFailure on_accept_failure_;
  OnTlsFailure on_tls_failure_;
  OnProtocolError on_protocol_error_;
  OnTlsOpen on_tls_open_;
  std::vector<std::unique_ptr<Listener>> listeners_;
  absl::flat_hash_map<uint64_t, std::shared_ptr<Connection>> connections_;
  std::vector<std::shared_ptr<Connection>> to_write_;  // At the end of the turn.
  // Connections with held replies, by the offset that their first ones wait for.
  std::multimap<uint64_t, std::weak_ptr<Connection>> held_;
  uint16_t port_ = 0;
  int64_t reply_idle_ms_ = kReplyIdleMillis;
  int64_t next_accept_report_ms_ = 0;
  int64_t turn_begin_ns_ = 0;
  uint64_t commands_before_turn_ = 0;
  uint64_t housekeeping_at_ = 0;  // Client id where the next slice goes on.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_SERVER_H_
