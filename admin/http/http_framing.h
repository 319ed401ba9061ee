// Turns the bytes of one connection into HTTP requests, and responses into bytes. The first byte
// tells whether the client speaks TLS. It has no socket. Thread-compatible.
#ifndef SLOTMESH_ADMIN_HTTP_HTTP_FRAMING_H_
#define SLOTMESH_ADMIN_HTTP_HTTP_FRAMING_H_

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "admin/http/http_server.h"

namespace slotmesh::admin {

class HttpFraming {
 public:
  // Borrows `tls`. With null, the connection is in plain text.
  explicit HttpFraming(const node::Tls* tls);
  ~HttpFraming();
  HttpFraming(const HttpFraming&) = delete;
  HttpFraming& operator=(const HttpFraming&) = delete;

  // REQUIRES: the last Next() has returned nothing, which bounds the buffered bytes.
  void Receive(std::string_view bytes);
  // The next GET or HEAD request, which needs one Respond(). Answers other requests itself.
  std::optional<HttpRequest> Next();
  // Without `keep`, this is the connection's last response.
  void Respond(HttpResponse answer, bool keep);

  // The bytes to send.
  std::string TakeOutput();
  // True if the connection is to be closed once its output is sent.
  bool has_ended() const { return ended_; }
  bool is_encrypted() const { return session_ != nullptr; }

 private:
  const node::Tls* tls_;  // Null after the first byte.
  std::unique_ptr<node::TlsSession> session_;
  std::string input_;   // In plain text.
  std::string output_;  // With TLS, the session holds it instead.
  int requests_ = 0;
  bool head_ = false;  // These two describe the last request.
  bool keep_alive_ = false;
  bool ended_ = false;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_HTTP_HTTP_FRAMING_H_
