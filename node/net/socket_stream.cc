#include "node/net/socket_stream.h"

#include <algorithm>
#include <array>
#include <cerrno>

namespace slotmesh::node {
namespace {

constexpr int kSendFlags = MSG_NOSIGNAL | MSG_DONTWAIT;
// Somewhat more than a full record.
constexpr size_t kArrivedAtOnceMax = 17 * 1024;
// Messages of the protocol's own, which bring no bytes: then other clients have their turn.
constexpr int kSilentReadsMax = 16;
// Of clear text, before the socket has to take what became of it.
constexpr size_t kEncryptedAtOnceMax = 256 * 1024;
// A larger buffer of encrypted output is freed when it is sent, because no limit counts it.
constexpr size_t kOutputBytesKept = 32 << 10;
// One send encrypts at most this many bytes, the default limit of a socket's buffer in Linux.
constexpr size_t kEncryptedInCallMax = 4 << 20;
// One receive decrypts about this many bytes at most, so that short requests are served in between.
constexpr size_t kDecryptedInCallMax = 128 << 10;

}  // namespace

// A big argument has room for many records, which would otherwise need a turn each.
ssize_t SocketStream::ReceiveTls(absl::Span<char> space) {
  const ssize_t first = ReceiveRecord(space);
  if (first <= 0) return first;
  auto filled = static_cast<size_t>(first);
  const size_t room = std::min(space.size(), kDecryptedInCallMax);
  while (filled + kArrivedAtOnceMax <= room && (!emptied_ || has_unread())) {
    const ssize_t more = ReceiveRecord(space.subspan(filled));
    if (more <= 0) {
      emptied_ = false;  // The next call meets the same end or error.
      break;
    }
    filled += static_cast<size_t>(more);
  }
  return static_cast<ssize_t>(filled);
}

ssize_t SocketStream::ReceiveRecord(absl::Span<char> space) {
  emptied_ = false;  // Records that the session still holds say nothing about the socket.
  for (int reads = 0; reads < kSilentReadsMax; ++reads) {
    const size_t bytes = tls_->Read(space);
    // The handshake's own answers; if the socket is full they go with the next reply.
    (void)FlushTls();
    if (bytes > 0) return static_cast<ssize_t>(bytes);
    if (tls_->state() == TlsSession::State::kEnded) return 0;
    if (tls_->state() == TlsSession::State::kFailed) {
      errno = EPROTO;
      return -1;
    }
    std::array<char, kArrivedAtOnceMax> arrived;
    const ssize_t received = recv(socket_, arrived.data(), arrived.size(), MSG_DONTWAIT);
    if (received <= 0) return received;
    emptied_ = static_cast<size_t>(received) < arrived.size();
    tls_->Take({arrived.data(), static_cast<size_t>(received)});
  }
  errno = EINTR;
  return -1;
}

ssize_t SocketStream::Send(absl::Span<iovec> pieces) {
  if (tls_ != nullptr) return SendTls(pieces);
  if (pieces.size() == 1) {
    return send(socket_, pieces[0].iov_base, pieces[0].iov_len, kSendFlags);
  }
  msghdr message{};
  message.msg_iov = pieces.data();
  message.msg_iovlen = pieces.size();
  return sendmsg(socket_, &message, kSendFlags);
}

ssize_t SocketStream::SendTls(absl::Span<iovec> pieces) {
  if (!Flush()) return -1;
  size_t taken = 0;
  for (const iovec& piece : pieces) {
    std::string_view rest(static_cast<const char*>(piece.iov_base), piece.iov_len);
    while (!rest.empty()) {
      const std::string_view next =
          rest.substr(0, kEncryptedAtOnceMax - taken % kEncryptedAtOnceMax);
      if (!tls_->Write(next)) {
        errno = EPROTO;
        return -1;
      }
      rest.remove_prefix(next.size());
      taken += next.size();
      if (taken % kEncryptedAtOnceMax != 0) continue;
      if (!Flush() || taken == kEncryptedInCallMax) return static_cast<ssize_t>(taken);
    }
  }
  (void)Flush();
  return static_cast<ssize_t>(taken);
}

bool SocketStream::FlushTls() {
  std::string& output = tls_->output();
  size_t sent = 0;
  while (sent < output.size()) {
    const ssize_t bytes = send(socket_, output.data() + sent, output.size() - sent, kSendFlags);
    if (bytes < 0 && errno == EINTR) continue;
    if (bytes < 0) break;
    sent += static_cast<size_t>(bytes);
  }
  const int error = errno;
  output.erase(0, sent);
  if (output.empty() && output.capacity() > kOutputBytesKept) output.shrink_to_fit();
  errno = error;
  return output.empty();
}

void SocketStream::End() {
  if (tls_ == nullptr) return;
  tls_->Close();
  (void)FlushTls();
}

}  // namespace slotmesh::node
