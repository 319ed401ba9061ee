// A client of one node's client port, for the few questions that the command line asks there.
//
// Blocking, every call bounded by its timeout. Errors carry a Cause. Thread-compatible.
#ifndef SLOTMESH_ADMIN_RESP_RESP_CLIENT_H_
#define SLOTMESH_ADMIN_RESP_RESP_CLIENT_H_

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "node/resp/reply_reader.h"
#include "node/tls/tls.h"

namespace slotmesh::admin {

class RespClient {
 public:
  // UNAVAILABLE if nobody answers at host:port. `tls`: null for clear text.
  static absl::StatusOr<RespClient> Connect(const std::string& host, uint16_t port,
                                            absl::Duration timeout,
                                            std::unique_ptr<node::TlsSession> tls = nullptr);
  // The same for the Unix socket at `path`.
  static absl::StatusOr<RespClient> ConnectLocal(const std::string& path, absl::Duration timeout);
  RespClient(RespClient&& other) noexcept;
  RespClient& operator=(RespClient&&) = delete;
  ~RespClient();

  // The reply; error replies are values too. UNAVAILABLE if the connection breaks,
  // DEADLINE_EXCEEDED.
  absl::StatusOr<node::ReplyValue> Ask(const std::vector<std::string>& words);
  // The same for many at once: sends whole requests, whose replies Next gives in turn.
  absl::Status Send(std::string_view requests);
  absl::Status SendCommand(const std::vector<std::string>& words);
  absl::StatusOr<node::ReplyValue> Next();
  // What the node says unasked, if it does within `wait`.
  absl::StatusOr<std::optional<node::ReplyValue>> Listen(absl::Duration wait);

 private:
  RespClient(int fd, std::unique_ptr<node::TlsSession> tls) : fd_(fd), tls_(std::move(tls)) {}
  absl::Status SendBytes(std::string_view bytes);
  // What has arrived, as it is; never empty.
  absl::StatusOr<std::string> ReceiveBytes();
  // By TLS: sends what is to be sent, and gives what came back, if that was anything in clear.
  absl::StatusOr<std::string> Converse();
  // Waits for more bytes in clear, if only for some of the protocol's own.
  absl::Status ReadMore();
  absl::Status ShakeHands();

  int fd_;
  std::unique_ptr<node::TlsSession> tls_;
  // A DUMP payload is as large as its value. An announced length reserves no memory.
  node::ReplyReader reader_{{.bulk_bytes = size_t{1} << 40, .elements = 1 << 20}};
  bool silent_ = true;  // Nothing has been read from the socket yet.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESP_RESP_CLIENT_H_
