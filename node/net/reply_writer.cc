#include "node/net/reply_writer.h"

#include <algorithm>
#include <climits>
#include <string_view>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "node/engine/access_control.h"

namespace slotmesh::node {
namespace {

constexpr uint64_t kHeldBytesMax = uint64_t{1} << 20;
// The engine frees replies of this size as soon as they have left, and smaller ones at its leisure.
constexpr size_t kAwaitedBytesMin = OutputBuffer::kChunkSize;

}  // namespace

void ReplyWriter::HoldNewReplies() {
  const uint64_t end = client_.output.end_position();
  if (!std::exchange(client_.saw_data, false)) [[likely]]
    return held_.Pass(end);
  const uint64_t offset = engine_.journal.data_offset();
  if (!engine_.role->HoldsReply(offset)) return held_.Pass(end);
  if (held_.Add(end, offset, client_.has_unsent_write)) AwaitSafety();
}

bool ReplyWriter::holds_too_much() const {
  return !held_.empty() && client_.output.end_position() - held_.limit() > kHeldBytesMax;
}

void ReplyWriter::AwaitSafety() {
  if (awaits_safety_ || engine_.role->IsSafe(held_.first().offset)) return;
  awaits_safety_ = true;
  pending_.held.emplace(held_.first().offset, client_.id());
}

void ReplyWriter::Approve() {
  message::Send unsent;
  if (CheckLease(unsent) && ReleaseSafeReplies(unsent)) client_.has_unsent_write = false;
}

void ReplyWriter::Send(bool writes_are_durable) {
  if (state_ == Writing::kSending && !std::exchange(awaited_, true)) link_.Post(message::Await{});
  if (state_ != Writing::kIdle) return;
  message::Send send;
  if (!CheckNewWrites(writes_are_durable, send) || !ReleaseSafeReplies(send)) {
    state_ = Writing::kFailed;
    return;
  }
  if (client_.feed != nullptr) client_.feed->Fill(client_.output);
  if (!LendPieces()) return;
  state_ = Writing::kSending;
  send.pieces = absl::MakeSpan(pieces_);
  send.awaited = awaited_ = client_.output.size() >= kAwaitedBytesMin ||
                            pieces_.size() == OutputBuffer::kPartsMax || client_.feed != nullptr ||
                            client_.close_after_reply;
  link_.Post(send);
}

bool ReplyWriter::CheckNewWrites(bool writes_are_durable, message::Send& send) {
  if (!std::exchange(client_.has_unsent_write, false)) return true;
  return writes_are_durable && CheckLease(send);
}

bool ReplyWriter::ReleaseSafeReplies(message::Send& send) {
  ShardRole& role = *engine_.role;
  while (!held_.empty() && role.IsSafe(held_.first().offset)) {
    if (!CheckLease(send) || (held_.first().wrote && !role.EnoughInSync())) return false;
    held_.PopFirst();
  }
  if (!held_.empty()) AwaitSafety();
  return true;
}

// The socket checks the lease's end again, because an I/O thread may send much later.
bool ReplyWriter::CheckLease(message::Send& send) {
  send.lease_end_ns = engine_.role->LeaseEndNanos();
  return engine_.role->MayAcknowledge();
}

bool ReplyWriter::LendPieces() {
  OutputBuffer& output = client_.output;
  const uint64_t begin = output.end_position() - output.size();
  const uint64_t end = std::min({output.end_position(), held_.limit(), client_.withheld_from});
  if (begin >= end) return false;
  pieces_.clear();
  uint64_t left = end - begin;
  const auto add = [&](std::string_view part) {
    const size_t bytes = std::min<uint64_t>(part.size(), left);
    if (bytes > 0) pieces_.push_back({const_cast<char*>(part.data()), bytes});
    left -= bytes;
  };
  // With I/O threads, a feed has one send in a turn, which must be able to fill the socket.
  const size_t most = client_.feed != nullptr ? IOV_MAX : OutputBuffer::kPartsMax;
  absl::InlinedVector<std::string_view, 4> parts(std::min(output.part_count(), most));
  std::for_each_n(parts.begin(), output.Lend(absl::MakeSpan(parts)), add);
  return true;
}

void ReplyWriter::OnSent(const event::Sent& sent) {
  sent_bytes_ = sent.bytes;
  switch (sent.outcome) {
    case event::Sent::Outcome::kComplete:
      state_ = Writing::kIdle;
      break;
    case event::Sent::Outcome::kSocketFull:
      state_ = Writing::kSocketFull;
      break;
    case event::Sent::Outcome::kFailed:
      state_ = Writing::kFailed;
      return;
  }
  ServerStats& stats = engine_.stats;
  ++stats.writes;
  if (link_.threaded()) ++stats.threaded_writes;
  client_.output_bytes += sent.bytes;
  // A client that takes replies is not idle. A replica must be heard, or `repl-timeout` ends it.
  if (sent.bytes > 0 && client_.feed == nullptr) client_.last_interaction_ms = engine_.now_ms;
  engine_.access.accounts().RecordOutput(client_, sent.bytes);
  (client_.is_replica ? stats.replica_output_bytes : stats.net_output_bytes) += sent.bytes;
}

void ReplyWriter::OnWritable() {
  if (state_ == Writing::kSocketFull) state_ = Writing::kIdle;
}

void ReplyWriter::DropSentBytes() {
  if (!sent_bytes_.has_value()) return;
  client_.output.EndLoan(*sent_bytes_);
  client_.output.ReleaseSmall();
  sent_bytes_.reset();
}

}  // namespace slotmesh::node
