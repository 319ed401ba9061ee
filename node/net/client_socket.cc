#include "node/net/client_socket.h"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

namespace slotmesh::node {
namespace {

// A busy client keeps a query buffer up to this size, however small its requests are.
constexpr size_t kQueryBufferKept = size_t{32} * 1024;

}  // namespace

ClientSocket::ClientSocket(Connection& connection, LoopState& loop, int descriptor,
                           std::unique_ptr<TlsSession> tls)
    : connection_(connection),
      loop_(&loop),
      descriptor_(descriptor),
      shakes_hands_(tls != nullptr),
      stream_(descriptor, std::move(tls)) {}

ClientSocket::~ClientSocket() {
  if (reading_ != Reading::kClosed) close(descriptor_);
}

void ClientSocket::Handle(const message::Open& open) {
  parser_.limits().authenticated = open.authenticated;
  Watch();
}

void ClientSocket::Watch() {
  watched_ = loop_->poller.Add(descriptor_, *this);
  if (!watched_) End({.unwatched = true});
}

void ClientSocket::MoveTo(LoopState& loop) {
  if (watched_) loop_->poller.Remove(descriptor_);
  loop_ = &loop;
  tally_ = {};
  if (!watched_) return;
  Watch();
  if (reading_ == Reading::kReady) ready_list().push_back(this);
  if (!std::exchange(awaits_room_, false)) return;
  Emit(event::Writable{});  // The engine's next attempt watches for room in the new loop.
  if (!stream_.flushed()) AwaitRoom();
}

// --- Reading. ---

void ClientSocket::OnReady(Poller::Ready ready) {
  if (ready.writable && awaits_room_) OnRoom();
  if (!ready.readable) return;
  const Input bytes = ready.urgent ? Input::kBytesAndUrgent : Input::kBytes;
  input_ = std::max(input_, ready.hung_up ? Input::kBytesAndEnd : bytes);
  if (reading_ == Reading::kAwaitsBytes) return ReadOn();
  if (ready.hung_up && (reading_ == Reading::kPaused || reading_ == Reading::kPausedLent)) End();
}

void ClientSocket::Handle(const message::Read& read) {
  if (reading_ == Reading::kEnded) return;
  parser_.limits().authenticated = read.authenticated;
  ReturnBuffer();
  ReadOn();
}

void ClientSocket::Handle(const message::Pause& pause) {
  if (reading_ == Reading::kEnded) return;
  reading_ = pause.keeps_batch ? Reading::kPausedLent : Reading::kPaused;
  if (!pause.keeps_batch) ReturnBuffer();
  if (input_ == Input::kBytesAndEnd) End();
}

void ClientSocket::ReadOn() {
  reading_ = buffered_ || input_ != Input::kNone ? Reading::kReady : Reading::kAwaitsBytes;
  if (reading_ == Reading::kReady) ready_list().push_back(this);
}

void ClientSocket::Read() {
  if (buffered_) return LendRequests(/*bytes_read=*/0);
  loop_->pacer.OnRead(tally_);
  BorrowBuffer();
  Receive();
  if (reading_ != Reading::kLent) ReturnBuffer();
}

void ClientSocket::Receive() {
  const ssize_t bytes = stream_.Receive(parser_.PrepareRead());
  const int error = bytes < 0 ? errno : 0;
  if (bytes <= 0 && error != EAGAIN && error != EINTR) return End();
  const bool drained = bytes > 0 ? stream_.emptied() && !stream_.has_unread() : error == EAGAIN;
  if (drained && (input_ == Input::kBytes || bytes < 0)) input_ = Input::kNone;
  if (!stream_.flushed()) AwaitRoom();
  const auto bytes_read = static_cast<size_t>(std::max<ssize_t>(bytes, 0));
  parser_.CommitRead(bytes_read);
  if (shakes_hands_ && stream_.tls()->state() != TlsSession::State::kShakesHands) [[unlikely]] {
    shakes_hands_ = false;
    buffered_ = bytes_read > 0;
    reading_ = Reading::kLent;
    return Emit(event::TlsOpened{.bytes_read = bytes_read});
  }
  if (bytes_read == 0) return ReadOn();
  LendRequests(bytes_read);
}

void ClientSocket::LendRequests(size_t bytes_read) {
  query_peak_ = std::max(query_peak_, parser_.pending_bytes());
  loop_->settings.CopyTo(parser_.limits());
  const ParseStatus status = parser_.Parse(&batch_);
  buffered_ = status != ParseStatus::kNeedMore;
  reading_ = Reading::kLent;
  MeasureBuffers();
  Emit(event::Requests{
      .bytes_read = bytes_read, .count = static_cast<uint32_t>(batch_.size()), .status = status});
}

void ClientSocket::End(const event::Ended& ended) {
  if (reading_ == Reading::kEnded) return;
  reading_ = Reading::kEnded;
  failure_ = stream_.failure();
  Emit(ended);
}

// --- Query buffers. ---

void ClientSocket::BorrowBuffer() {
  QueryBuffer buffer = loop_->buffers.Take();
  borrows_ = parser_.Borrow(buffer);
  if (!borrows_) loop_->buffers.Put(std::move(buffer));
}

// A parser that holds a part of a request keeps the buffer as its own.
void ClientSocket::ReturnBuffer() {
  // A big argument that no key has kept would count against maxmemory until the next request.
  if (batch_.owned_bytes() >= kBigArgument) [[unlikely]] {
    batch_.Clear();
    MeasureBuffers();
  }
  QueryBuffer buffer;
  if (!std::exchange(borrows_, false) || !parser_.GiveBack(buffer)) return;
  loop_->buffers.Put(std::move(buffer));
  MeasureBuffers();
}

void ClientSocket::Handle(const message::Tidy& tidy) {
  if (reading_ != Reading::kAwaitsBytes && reading_ != Reading::kPaused) return;
  const size_t memory = memory_bytes();
  const size_t peak = std::exchange(query_peak_, 0);
  const bool too_large =
      memory > kQueryBufferKept && peak < memory / 2 && parser_.pending_bytes() == 0;
  if (!tidy.idle && !too_large) return;
  batch_.Clear();
  parser_.ReleaseIdle();
  MeasureBuffers();
}

void ClientSocket::MeasureBuffers() {
  unparsed_bytes_.store(parser_.unparsed_bytes(), std::memory_order_relaxed);
  memory_bytes_.store(parser_.memory_bytes() + batch_.owned_bytes(), std::memory_order_relaxed);
}

// --- Sending. ---

void ClientSocket::Handle(const message::Send& send) {
  using Outcome = event::Sent::Outcome;
  if (send.lease_end_ns != INT64_MAX && loop_->clock.MonotonicNanos() >= send.lease_end_ns) {
    return Emit(event::Sent{.outcome = Outcome::kFailed});
  }
  const ssize_t result = stream_.Send(send.pieces);
  if (result < 0 && errno != EAGAIN && errno != EINTR) {
    return Emit(event::Sent{.outcome = Outcome::kFailed});
  }
  const auto bytes = static_cast<size_t>(std::max<ssize_t>(result, 0));
  size_t wanted = 0;
  for (const iovec& piece : send.pieces) wanted += piece.iov_len;
  if (bytes == wanted && stream_.flushed()) return Emit(event::Sent{.bytes = bytes}, send.awaited);
  Emit(event::Sent{.bytes = bytes, .outcome = Outcome::kSocketFull});
  AwaitRoom();
}

void ClientSocket::AwaitRoom() {
  if (!watched_ || std::exchange(awaits_room_, true)) return;
  loop_->poller.WatchRoom(descriptor_, *this, true);
}

// If the flush fails for good, the next send or read meets the same error.
void ClientSocket::OnRoom() {
  if (!stream_.Flush() && errno == EAGAIN) return;
  awaits_room_ = false;
  loop_->poller.WatchRoom(descriptor_, *this, false);
  Emit(event::Writable{});
}

void ClientSocket::Handle(const message::Close& /*close*/) {
  if (reading_ == Reading::kReady) std::erase(ready_list(), this);
  reading_ = Reading::kClosed;
  if (std::exchange(watched_, false)) loop_->poller.Remove(descriptor_);
  stream_.End();
  // A forked child may hold a copy of the descriptor, so close() alone would not notify the peer.
  shutdown(descriptor_, SHUT_RDWR);
  close(descriptor_);
  ReturnBuffer();
  parser_ = RequestParser();
  batch_ = RequestBatch();
  Emit(event::Closed{});
}

}  // namespace slotmesh::node
