#include "admin/resp/resp_client.h"

#include <fcntl.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "admin/resp/cause.h"
#include "node/resp/request_text.h"
#include "slots/base/host_port.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr char kClosed[] = "the node closed the connection";
constexpr char kHungUp[] = "the node closed the connection before its first reply";

absl::Status NoConnection(const std::string& message) {
  return WithCause(absl::UnavailableError(message), Cause::kNeverConnected);
}

absl::Status Broken(const char* what) {
  return absl::UnavailableError(
      StrCat("the connection broke (", what, ": ", std::strerror(errno), ")"));
}

// A connected socket with its timeouts set, or -1 with errno.
int ConnectSocket(const addrinfo& address, absl::Duration timeout) {
  const int fd = socket(address.ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (fd < 0) return -1;
  int error = 0;
  if (connect(fd, address.ai_addr, address.ai_addrlen) != 0) {
    error = errno;
    if (error == EINPROGRESS) {
      pollfd wait{.fd = fd, .events = POLLOUT, .revents = 0};
      socklen_t size = sizeof(error);
      if (poll(&wait, 1, static_cast<int>(absl::ToInt64Milliseconds(timeout))) != 1) {
        error = ETIMEDOUT;
      } else if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) != 0) {
        error = errno;
      }
    }
  }
  if (error != 0) {
    close(fd);
    errno = error;
    return -1;
  }
  fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) & ~O_NONBLOCK);
  const timeval limit = absl::ToTimeval(timeout);
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
  setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
  // The last piece of a request would otherwise wait for a delayed acknowledgement.
  const int on = 1;
  if (address.ai_family != AF_UNIX) setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
  return fd;
}

}  // namespace

absl::StatusOr<RespClient> RespClient::Connect(const std::string& host, uint16_t port,
                                               absl::Duration timeout,
                                               std::unique_ptr<node::TlsSession> tls) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int error = getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &found);
      error != 0) {
    return NoConnection(StrCat("cannot resolve ", host, ": ", gai_strerror(error)));
  }
  int fd = -1;
  for (const addrinfo* each = found; each != nullptr && fd < 0; each = each->ai_next) {
    fd = ConnectSocket(*each, timeout);
  }
  const int error = errno;
  freeaddrinfo(found);
  if (fd < 0) {
    return NoConnection(
        StrCat("no node answers at ", JoinHostPort(host, port), " (", std::strerror(error), ")"));
  }
  RespClient client(fd, std::move(tls));
  const absl::Status status = client.tls_ == nullptr ? absl::OkStatus() : client.ShakeHands();
  if (status.ok()) return client;
  return CausedBy(status, {status.code(), StrCat(host, ":", port, ": ", ToStd(status.message()))});
}

absl::StatusOr<RespClient> RespClient::ConnectLocal(const std::string& path,
                                                    absl::Duration timeout) {
  sockaddr_un local{.sun_family = AF_UNIX};
  if (path.size() >= sizeof(local.sun_path)) return NoConnection(StrCat(path, " is too long"));
  path.copy(local.sun_path, path.size());
  const addrinfo address{.ai_family = AF_UNIX,
                         .ai_addrlen = sizeof(local),
                         .ai_addr = reinterpret_cast<sockaddr*>(&local)};
  const int fd = ConnectSocket(address, timeout);
  if (fd >= 0) return RespClient(fd, nullptr);
  return NoConnection(StrCat("no node answers at ", path, " (", std::strerror(errno), ")"));
}

RespClient::RespClient(RespClient&& other) noexcept
    : fd_(std::exchange(other.fd_, -1)),
      tls_(std::move(other.tls_)),
      reader_(std::move(other.reader_)),
      silent_(other.silent_) {}

RespClient::~RespClient() {
  if (fd_ >= 0) close(fd_);
}

absl::Status RespClient::SendBytes(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t size = send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0) return Broken("send");
    bytes.remove_prefix(static_cast<size_t>(size));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> RespClient::ReceiveBytes() {
  std::array<char, 65536> buffer;
  ssize_t size = -1;
  do {
    size = recv(fd_, buffer.data(), buffer.size(), 0);
  } while (size < 0 && errno == EINTR);
  const bool first = std::exchange(silent_, false);
  if (size > 0) return std::string(buffer.data(), static_cast<size_t>(size));
  if (first && (size == 0 || errno == ECONNRESET))
    return WithCause(absl::UnavailableError(kHungUp), Cause::kHungUp);
  if (size == 0) return absl::UnavailableError(kClosed);
  if (errno != EAGAIN && errno != EWOULDBLOCK) return Broken("recv");
  return absl::DeadlineExceededError("the node did not reply in time");
}

absl::StatusOr<std::string> RespClient::Converse() {
  const absl::Status sent = SendBytes(std::exchange(tls_->output(), ""));
  if (!sent.ok()) return sent;
  const absl::StatusOr<std::string> arrived = ReceiveBytes();
  if (!arrived.ok()) return arrived;
  tls_->Take(*arrived);
  std::string clear;
  std::array<char, 16384> part;
  while (const size_t size = tls_->Read(absl::MakeSpan(part))) clear.append(part.data(), size);
  if (tls_->state() != node::TlsSession::State::kFailed) return clear;
  const std::string message = StrCat("TLS with the node failed: ", tls_->error());
  const Cause cause = CauseOfTlsError(tls_->error());
  if (cause != Cause::kOwnCertificateMissing)
    return WithCause(absl::UnavailableError(message), cause);
  return WithCause(absl::UnauthenticatedError(message + ". Give --tls-cert and --tls-key"), cause);
}

absl::Status RespClient::ShakeHands() {
  while (tls_->state() == node::TlsSession::State::kShakesHands) {
    const absl::StatusOr<std::string> nothing = Converse();
    if (!nothing.ok()) return nothing.status();
  }
  return absl::OkStatus();
}

absl::Status RespClient::Send(std::string_view requests) {
  if (tls_ == nullptr) return SendBytes(requests);
  if (!tls_->Write(requests)) return absl::UnavailableError(kClosed);
  return SendBytes(std::exchange(tls_->output(), ""));
}

absl::Status RespClient::ReadMore() {
  const absl::StatusOr<std::string> more = tls_ == nullptr ? ReceiveBytes() : Converse();
  if (!more.ok()) return more.status();
  reader_.Feed(*more);
  return absl::OkStatus();
}

absl::StatusOr<node::ReplyValue> RespClient::Next() {
  while (true) {
    auto reply = reader_.Next();
    if (!reply.ok()) return reply.status();
    if (reply->has_value()) return **std::move(reply);
    if (const absl::Status more = ReadMore(); !more.ok()) return more;
  }
}

absl::StatusOr<std::optional<node::ReplyValue>> RespClient::Listen(absl::Duration wait) {
  while (true) {
    auto reply = reader_.Next();
    if (!reply.ok() || reply->has_value()) return reply;
    pollfd arrived{.fd = fd_, .events = POLLIN, .revents = 0};
    const int count = poll(&arrived, 1, static_cast<int>(absl::ToInt64Milliseconds(wait)));
    if (count < 0 && errno != EINTR) return Broken("poll");
    if (count <= 0) return std::nullopt;
    if (const absl::Status more = ReadMore(); !more.ok()) return more;
  }
}

absl::Status RespClient::SendCommand(const std::vector<std::string>& words) {
  std::string request;
  node::AppendWordCount(request, words.size());
  for (const std::string& word : words) node::AppendWord(request, word);
  return Send(request);
}

absl::StatusOr<node::ReplyValue> RespClient::Ask(const std::vector<std::string>& words) {
  if (const absl::Status sent = SendCommand(words); !sent.ok()) return sent;
  return Next();
}

}  // namespace slotmesh::admin
