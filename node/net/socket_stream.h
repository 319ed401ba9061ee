// The bytes of one client's socket, in clear or by TLS.
//
// Thread-compatible. Never blocks: results are those of recv and send, with errno; EPROTO if the
// other side breaks the TLS protocol or is not trusted.
#ifndef SLOTMESH_NODE_NET_SOCKET_STREAM_H_
#define SLOTMESH_NODE_NET_SOCKET_STREAM_H_

#include <sys/socket.h>
#include <sys/types.h>
#include <sys/uio.h>

#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "absl/types/span.h"
#include "node/tls/tls.h"

namespace slotmesh::node {

class SocketStream {
 public:
  // `socket` stays open as long as this is used. `tls`: null for clear text.
  SocketStream(int socket, std::unique_ptr<TlsSession> tls)
      : socket_(socket), tls_(std::move(tls)) {}

  // Null in clear text.
  const TlsSession* tls() const { return tls_.get(); }

  ssize_t Receive(absl::Span<char> space) {
    if (tls_ != nullptr) [[unlikely]]
      return ReceiveTls(space);
    const ssize_t bytes = recv(socket_, space.data(), space.size(), MSG_DONTWAIT);
    // Less than there was room for: that was all.
    emptied_ = bytes < static_cast<ssize_t>(space.size());
    return bytes;
  }
  // The last Receive() has left nothing in the socket, unless it ended at an urgent byte.
  // REQUIRES: it returned bytes.
  bool emptied() const { return emptied_; }
  // There may be more to receive that is no longer in the socket, which therefore says nothing.
  bool has_unread() const { return tls_ != nullptr && tls_->has_unread(); }

  // How much was taken of the pieces, one after the other. By TLS some of it may have to be sent
  // yet: see Flush.
  ssize_t Send(absl::Span<iovec> pieces);
  // True once the socket has all that Send took, and what TLS itself had to say.
  bool Flush() { return tls_ == nullptr || tls_->output().empty() || FlushTls(); }
  bool flushed() const { return tls_ == nullptr || tls_->output().empty(); }
  // Tells the other side that nothing follows, where there is a way to.
  void End();

  // Why TLS ended, for the log; empty if it did not fail.
  std::string failure() const { return tls_ == nullptr ? "" : tls_->error(); }

 private:
  ssize_t ReceiveTls(absl::Span<char> space);
  ssize_t ReceiveRecord(absl::Span<char> space);
  ssize_t SendTls(absl::Span<iovec> pieces);
  bool FlushTls();

  int socket_;
  bool emptied_ = true;
  std::unique_ptr<TlsSession> tls_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_SOCKET_STREAM_H_
