#include "node/cluster/single/owner_link.h"

#include <optional>
#include <utility>

#include "node/cluster/single/internal_login.h"
#include "node/resp/request_text.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kLoggedIn = "+OK\r\n+OK\r\n";
constexpr size_t kLoginRepliesMax = 1024;
// A reply travels as one word. The owner's output limit for links bounds it.
constexpr ParserLimits kFrameLimits = {.bulk_length = int64_t{1} << 31,
                                       .query_buffer = uint64_t{1} << 32};

}  // namespace

int64_t OwnerLink::NowMillis() const { return deps_.clock.MonotonicNanos() / kNanosPerMilli; }

void OwnerLink::Connect(const std::string& host, uint16_t port) {
  if (state_ != State::kDown || NowMillis() < next_connect_ms_) return;
  state_ = State::kLoggingIn;
  heard_ms_ = NowMillis();
  address_ = StrCat(host, ":", port);
  connection_ = deps_.network.Connect(host, port, *this);
}

// The owner checks its own id, because another node may have taken over the address (SAFETY 28).
void OwnerLink::OnConnected() {
  const std::string secret = deps_.secret();
  if (secret.empty()) return Fail(kNoInternalSecret);
  std::string login = InternalLogin(secret);
  AppendRequest(login, {"RELAY", owner_.ToHex(), self_.ToHex()});
  connection_->Send(std::move(login));
}

void OwnerLink::OnBytes(std::string_view bytes) {
  heard_ms_ = NowMillis();
  ping_unanswered_ = false;
  if (state_ == State::kLoggingIn) return ReadLogin(bytes);
  parser_.Feed(bytes);
  ReadFrames();
}

void OwnerLink::OnClosed() {
  if (open()) return Close();
  Fail("the connection failed");
}

void OwnerLink::ReadLogin(std::string_view bytes) {
  login_replies_ += bytes;
  if (login_replies_.starts_with(kLoggedIn)) {
    state_ = State::kOpen;
    parser_ = RequestParser(kFrameLimits);
    parser_.Feed(std::string_view(login_replies_).substr(kLoggedIn.size()));
    receiver_.OnOpen(*this);
    return ReadFrames();
  }
  if (kLoggedIn.starts_with(login_replies_)) return;
  const size_t error = login_replies_.find('-');
  const size_t end = login_replies_.find('\r', error);
  if (end != std::string::npos) return Fail(login_replies_.substr(error + 1, end - error - 1));
  if (login_replies_.size() > kLoginRepliesMax) Fail("it does not answer like a slotmesh node");
}

void OwnerLink::ReadFrames() {
  ParseStatus status = ParseStatus::kBatchFull;
  while (status == ParseStatus::kBatchFull) {
    status = parser_.Parse(&batch_);
    for (size_t i = 0; i < batch_.size(); ++i) {
      const Args words = batch_.args(i);
      const std::optional<RelayHead> head = DecodeRelayHead(words[0]);
      if (head.has_value() && head->kind == RelayKind::kPong) continue;
      if (head.has_value() && head->kind == RelayKind::kBye) return End(/*orderly=*/true);
      if (!head.has_value() || !receiver_.OnFrame(*this, *head, words.subspan(1))) {
        return Fail("it has sent an invalid frame");
      }
    }
  }
  if (status != ParseStatus::kNeedMore) Fail("it has sent bytes that are no frame");
}

void OwnerLink::Flush() {
  if (!unsent_.empty()) connection_->Send(std::exchange(unsent_, {}));
}

void OwnerLink::Tick() {
  if (!open() || ping_unanswered_ || silent_ms() < kPingMillis) return;
  ping_unanswered_ = true;
  batch_.Clear();
  parser_.ReleaseIdle();
  Send({.kind = RelayKind::kPing});
  Flush();
}

void OwnerLink::Close() { End(/*orderly=*/false); }

void OwnerLink::Fail(std::string_view why) {
  if (NowMillis() >= next_warning_ms_) {
    next_warning_ms_ = NowMillis() + kWarningMillis;
    deps_.log.Warning(StrCat("The single port cannot relay requests to ", address_, ": ", why));
  }
  Close();
}

void OwnerLink::End(bool orderly) {
  const bool was_open = std::exchange(state_, State::kDown) == State::kOpen;
  next_connect_ms_ = NowMillis() + kReconnectMillis;
  connection_.reset();
  login_replies_.clear();
  std::string().swap(unsent_);
  batch_ = RequestBatch();
  parser_ = RequestParser();
  if (was_open) receiver_.OnLost(*this, orderly);
}

}  // namespace slotmesh::node
