#include "node/net/connection.h"

#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "node/dispatch/run_batch.h"
#include "node/engine/access_control.h"
#include "node/engine/client_limit.h"
#include "node/engine/forget_client.h"
#include "node/engine/server_observer.h"
#include "node/engine/single_port.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

using Writing = ReplyWriter::Writing;

constexpr int64_t kQueryIdleMillis = 2000;
// A refused TLS client has so long to send the request that its error answers.
constexpr int64_t kRefusedIdleMillis = 5000;

// True if a client of the single port waits only for other nodes to answer, as a client of one
// server never does.
bool AwaitsNodes(const Client& client) {
  if (client.single.relay == SinglePortState::Relay::kUnderWay) return true;
  return client.single_port && client.blocked != 0 &&
         !Has(client.last_command->flags(), Flag::kBlocking | Flag::kModule);
}

// True if the client waits where it would not without a cluster or a limit. Its requests must then
// run although it has closed its side: it may await the replies, or may never have wanted any.
bool OutlivesHangUp(const Client& client) {
  return AwaitsNodes(client) || (client.account != nullptr && client.account->Delays(client));
}

// A client that times out under a limit connects again. Its old connections must not pile up.
bool IsAbandoned(const Client& client, int64_t idle_ms) {
  constexpr int64_t kWaitMillisMax = 10'000;
  if (idle_ms <= kWaitMillisMax || client.account == nullptr || !client.account->limited() ||
      !OutlivesHangUp(client))
    return false;
  pollfd hang_up = {.fd = client.socket, .events = POLLRDHUP};
  return poll(&hang_up, 1, /*timeout=*/0) > 0;
}

}  // namespace

Connection::Connection(Context& context, uint64_t client_id, IoLoop& loop, int descriptor,
                       std::unique_ptr<TlsSession> tls)
    : context_(context),
      client_(client_id, this),
      link_(*this, loop, descriptor, std::move(tls)),
      writer_(context.engine, context.pending, client_, link_) {
  client_.socket = descriptor;
  client_.reply().set_protocol(static_cast<Protocol>(context.engine.config.client_default_resp));
  client_.output.Release();  // The first chunk is then a small one.
}

void Connection::Open(std::string_view refusal) {
  Engine& engine = context_.engine;
  refusal_ = refusal;
  client_.created_ms = client_.last_interaction_ms = engine.now_ms;
  engine.access.Welcome(client_);
  if (client_.single_port) engine.single_port->Resolve(client_);
  context_.clients.Add(client_);
  Tell(engine, &ServerObserver::OnClient, client_, true);
  client_.output.set_limit(OutputLimits::Hard(engine, client_));
  link_.Post(message::Open{.authenticated = client_.authenticated});
}

// --- Events. ---

void Connection::On(const event::TlsOpened& opened) {
  if (closed()) return;
  CountInput(opened.bytes_read, /*requests=*/0);
  const auto& on_open = context_.hooks.on_tls_open;
  if (refusal_.empty() && on_open) on_open(client_, link_.socket().tls());
  ReadOn();
}

void Connection::On(const event::Requests& requests) {
  if (closed() || client_.close_after_reply) return;
  // The last replies may still need the acknowledgements of replicas, and the relay's credits.
  if (context_.stopping && !client_.is_replica && client_.tunnel == nullptr) [[unlikely]]
    return;
  CountInput(requests.bytes_read, requests.count);
  if (!refusal_.empty()) [[unlikely]]
    return CloseWith(refusal_);
  next_ = 0;
  count_ = requests.count;
  status_ = requests.status;
  running_ = Running::kQueued;
}

void Connection::CountInput(size_t bytes, size_t requests) {
  context_.engine.access.accounts().RecordInput(client_, bytes, requests);
  if (bytes == 0) return;
  ServerStats& stats = context_.engine.stats;
  ++stats.reads;
  if (link_.threaded()) ++stats.threaded_reads;
  stats.net_input_bytes += bytes;
  client_.input_bytes += bytes;
  client_.last_interaction_ms = context_.engine.now_ms;
}

void Connection::On(const event::Sent& sent) {
  writer_.OnSent(sent);
  if (closed() || running_ == Running::kRunning) return;
  writer_.DropSentBytes();
  CountMemory();
  const bool done = writer_.state() == Writing::kIdle && client_.output.empty() &&
                    client_.feed == nullptr && !client_.close_after_reply &&
                    !client_.has_unsent_write;
  if (!done) WriteSoon();
}

void Connection::On(const event::Writable& /*writable*/) {
  writer_.OnWritable();
  WriteSoon();
}

void Connection::On(const event::Ended& ended) {
  if (closed()) return;
  if (ended.unwatched) ++context_.engine.stats.connections_rejected;
  const std::string& failure = link_.socket().failure();
  const auto& on_failure = context_.hooks.on_tls_failure;
  if (!failure.empty() && on_failure) on_failure(client_, failure);
  // A blocked client must not linger, because a later request would pop a value for it.
  if (client_.output.empty() || (client_.waits() && writer_.holds_replies())) return CloseNow();
  ended_ = true;
  Close(client_, /*after_replies=*/true);
}

// --- Running. ---

void Connection::Run(PlannedRequests planned) {
  running_ = Running::kRunning;
  EndRun(client_.close_after_reply ? Dispatcher::Result::kClose : RunRestOfBatch(planned));
}

void Connection::Defer() {
  running_ = Running::kDeferred;
  context_.engine.slow_lane.Add(client_);
}

void Connection::RunSlice(Client& /*client*/) { Run({}); }

void Connection::Resume(Client& /*client*/) { context_.pending.AddResume(client_.id()); }

void Connection::RunResumed() {
  // Since the call of Resume(), the client may have run and begun another wait.
  if (running_ != Running::kWaiting || client_.close_now || client_.blocked != 0 ||
      client_.single.relayed())
    return;
  running_ = Running::kRunning;
  const Dispatcher::Result result = context_.dispatcher.ExecuteParked(client_);
  EndRun(result == Dispatcher::Result::kDone ? RunRestOfBatch({}) : result);
}

Dispatcher::Result Connection::RunRestOfBatch(PlannedRequests planned) {
  if (next_ == count_) return Dispatcher::Result::kDone;
  const Engine& engine = context_.engine;
  client_.output.set_limit(OutputLimits::Hard(engine, client_));
  const BatchProgress progress =
      RunBatch(engine, context_.dispatcher, client_, link_.socket().batch(), next_, planned);
  next_ = static_cast<uint32_t>(progress.next);
  return progress.result;
}

// A request that has waited may run when the batch is back with the socket's thread.
StringBuffer* Connection::BufferOf(std::string_view word) {
  const bool lent = running_ == Running::kRunning && next_ < count_;
  return lent ? link_.socket().batch().BufferOf(word) : nullptr;
}

void Connection::EndRun(Dispatcher::Result result) {
  running_ = result == Dispatcher::Result::kWaits ? Running::kWaiting : Running::kIdle;
  context_.engine.slow_lane.EndSlice(client_);
  WriteSoon();
  switch (result) {
    case Dispatcher::Result::kDone:
      return next_ < count_ ? Defer() : EndBatch();
    case Dispatcher::Result::kWaits:
      if (OutlivesHangUp(client_)) return;
      // A parser that has failed reports its error again after the wait.
      if (next_ == count_) status_ = ParseStatus::kNeedMore;
      return link_.Post(message::Pause{.keeps_batch = next_ < count_});
    case Dispatcher::Result::kClose:
      return Close(client_, /*after_replies=*/!client_.close_now);
  }
}

void Connection::EndBatch() {
  ServerStats& stats = context_.engine.stats;
  if (status_ == ParseStatus::kBufferLimit) {
    ++stats.query_buffer_limit_disconnections;
    ReportPastLimit(context_.engine, client_,
                    StrCat("the client-query-buffer-limit of ",
                           context_.engine.config.client_query_buffer_limit, " bytes"));
    return Close(client_, /*after_replies=*/false);
  }
  if (status_ != ParseStatus::kProtocolError) return ReadOn();
  ++stats.protocol_errors;
  const RequestParser& parser = link_.socket().parser();
  const auto& on_error = context_.hooks.on_protocol_error;
  if (on_error) on_error(client_, parser.error_text(), parser.rejected());
  CloseWith(parser.error_text());
}

void Connection::ReadOn() {
  running_ = writer_.holds_too_much() ? Running::kHeldBack : Running::kIdle;
  if (running_ == Running::kHeldBack || client_.close_after_reply) return;
  if (writer_.state() == Writing::kFailed) return;
  link_.Post(message::Read{.authenticated = client_.authenticated});
}

// --- Writing. ---

void Connection::Flush(Client& /*client*/) { WriteSoon(); }

// A running request may have written half a reply. A request whose wait has ended has its reply,
// but only RunResumed() finds out whether that reply must be held.
bool Connection::RunEndsLater() const {
  return running_ == Running::kRunning ||
         (running_ == Running::kWaiting && !client_.waits() && !client_.close_now);
}

void Connection::WriteSoon() {
  if (closed() || RunEndsLater()) return;
  writer_.HoldNewReplies();
  if (!std::exchange(write_pending_, true)) context_.pending.AddWrite(*this);
}

void Connection::Write(bool writes_are_durable) {
  write_pending_ = false;
  if (closed() || queued() || RunEndsLater()) return;
  writer_.DropSentBytes();
  if (OutputLimits::PastHard(context_.engine, client_)) return CloseForOutputLimit();
  if (client_.close_now) return CloseNow();
  writer_.Send(writes_are_durable);
  if (IsFinished()) return CloseNow();
  if (running_ == Running::kHeldBack) ReadOn();
  if (writer_.state() == Writing::kSending) return;
  if (writer_.state() == Writing::kSocketFull && output_limits_.PastAny(context_.engine, client_)) {
    return CloseForOutputLimit();
  }
  CountMemory();
}

void Connection::ApproveReplies() {
  if (!closed() && !RunEndsLater()) writer_.Approve();
}

bool Connection::OwesReply() const {
  // The output of these never ends, and acknowledges no write.
  const bool listens =
      client_.feed != nullptr || client_.subscriptions != nullptr || client_.monitor;
  if (closed() || listens || writer_.state() == Writing::kFailed) return false;
  if (queued() || deferred() || RunEndsLater() || !client_.output.empty()) return true;
  if (client_.blocked != 0) {
    // A change may be waiting for the ledger or for other nodes. A wait for a key has no effect
    // yet.
    const Flag flags = client_.last_command->flags();
    if (Has(flags, Flag::kWrite | Flag::kMayReplicate) &&
        !Has(flags, Flag::kBlocking | Flag::kModule))
      return true;
  }
  // Closing a TCP socket with unread requests resets it, which discards the unacknowledged bytes.
  int unacknowledged = 0;
  return !client_.unix_socket && ioctl(client_.socket, SIOCOUTQ, &unacknowledged) == 0 &&
         unacknowledged > 0;
}

bool Connection::IsFinished() const {
  switch (writer_.state()) {
    case Writing::kIdle:
      return client_.close_after_reply && !writer_.holds_replies();
    case Writing::kSending:
      return false;
    case Writing::kSocketFull:
      return ended_;
    case Writing::kFailed:
      // The rest of the batch still runs, as on one server. The wait of a feed would never end.
      return !(deferred() || OutlivesHangUp(client_)) || client_.feed != nullptr;
  }
  return true;
}

// --- Closing. ---

void Connection::CloseWith(std::string_view error) {
  client_.reply().Error(error);
  client_.reply().ClearErrors();
  Close(client_, /*after_replies=*/true);
}

void Connection::Close(Client& /*client*/, bool after_replies) {
  client_.close_after_reply = true;
  if (!after_replies) client_.close_now = true;
  WriteSoon();
}

void Connection::CloseForOutputLimit() {
  // A queued connection cannot close yet, and meets the limit again after its run.
  if (queued()) return;
  ++context_.engine.stats.output_buffer_limit_disconnections;
  ReportPastLimit(context_.engine, client_, OutputLimits::Describe(context_.engine, client_));
  CloseNow();
}

void Connection::CloseNow() {
  if (closed()) return;
  if (queued() || running_ == Running::kRunning) return Close(client_, /*after_replies=*/false);
  running_ = Running::kClosed;
  Engine& engine = context_.engine;
  Tell(engine, &ServerObserver::OnClient, client_, false);
  ForgetClient(engine, client_);
  context_.clients.Remove(client_);
  link_.Post(message::Close{});
}

// --- Memory and housekeeping. ---

void Connection::MeasureBuffers(Client& client) {
  const ClientSocket& socket = link_.socket();
  client.query_buffer_bytes = socket.unparsed_bytes();
  client.argument_bytes = 0;
  if (running_ == Running::kWaiting || deferred()) {
    for (size_t i = next_; i < count_; ++i) client.argument_bytes += socket.batch().wire_bytes(i);
  }
  const size_t memory = socket.memory_bytes();
  client.query_buffer_free_bytes =
      memory - std::min(memory, client.query_buffer_bytes + client.argument_bytes);
}

void Connection::CountMemory() {
  if (context_.engine.client_limit != nullptr) context_.engine.client_limit->Update(client_);
}

void Connection::Housekeep(int64_t reply_idle_ms) {
  Engine& engine = context_.engine;
  const int64_t idle_ms = engine.now_ms - client_.last_interaction_ms;
  if (!refusal_.empty() && idle_ms > kRefusedIdleMillis) return CloseNow();
  if (IsAbandoned(client_, idle_ms)) return CloseNow();
  const int64_t timeout_ms = engine.config.timeout * kMillisPerSecond;
  const bool listens = client_.subscriptions != nullptr || client_.monitor || client_.is_replica ||
                       client_.tunnel != nullptr;
  const bool has_request = client_.waits() || queued() || deferred();
  // After a long wait, the reply first has to reach the socket, which then restarts the idle time.
  // If the socket is full, only the client keeps the reply from leaving.
  const bool has_new_reply = writer_.state() != Writing::kSocketFull &&
                             (RunEndsLater() || write_pending_ || writer_.holds_replies() ||
                              writer_.state() == Writing::kSending);
  if (timeout_ms > 0 && idle_ms > timeout_ms && !has_request && !has_new_reply && !listens) {
    ++engine.stats.timed_out_clients;
    return CloseNow();
  }
  if (output_limits_.PastAny(engine, client_)) return CloseForOutputLimit();
  if (client_.is_replica) SetNoDelay(!engine.config.repl_disable_tcp_nodelay);
  TidyQueryBuffer(idle_ms > kQueryIdleMillis);
  if (reply_idle_ms >= 0 && idle_ms > reply_idle_ms) client_.output.Release();
  CountMemory();
}

// A quiet client may keep half a request for ever. Its I/O thread must not wake at each tick.
void Connection::TidyQueryBuffer(bool idle) {
  const size_t bytes = link_.socket().memory_bytes();
  if (bytes > 0 && (!idle || bytes != idle_query_bytes_)) link_.Post(message::Tidy{.idle = idle});
  idle_query_bytes_ = idle ? bytes : 0;
}

// The descriptor stays open until this connection posts message::Close.
void Connection::SetNoDelay(bool on) {
  if (std::exchange(no_delay_, on) == on) return;
  const int value = on ? 1 : 0;
  setsockopt(client_.socket, IPPROTO_TCP, TCP_NODELAY, &value, sizeof(value));
}

}  // namespace slotmesh::node
