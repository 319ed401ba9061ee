// Encrypted connections, as the tls-* settings have them: who this node is to others, whom it
// trusts, and one session for each connection. The protocol itself is OpenSSL's.
//
// A Tls is the engine thread's. A session keeps the certificates that it began with, whatever the
// settings become, and may outlive the Tls.
#ifndef SLOTMESH_NODE_TLS_TLS_H_
#define SLOTMESH_NODE_TLS_TLS_H_

#include <openssl/types.h>

#include <cstddef>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/types/span.h"
#include "node/config/config.h"
#include "node/tls/certificates.h"

namespace slotmesh::node {

// One connection's part in it, without the connection: what has arrived goes in, what is to be sent
// comes out. Thread-compatible.
class TlsSession {
 public:
  // Takes in what has arrived. REQUIRES: Read() has returned 0 since the last call; this bounds
  // what a session keeps to one call's bytes.
  void Take(std::string_view arrived);
  // Puts what it said in clear into `space`: how much, 0 if more has to arrive first, or nothing
  // follows (state()). Goes on with the handshake, too.
  size_t Read(absl::Span<char> space);
  // There may be more to Read() without anything new arriving.
  bool has_unread() const { return !drained_; }
  // Encrypts `bytes` into output(). False if that cannot be, before the handshake is done or after
  // the end.
  bool Write(std::string_view bytes);
  // Says that nothing follows.
  void Close();

  // To be sent as it is; who has sent some of it takes that away.
  std::string& output() { return output_; }

  enum class State { kShakesHands, kOpen, kEnded, kFailed };
  State state() const { return state_; }
  const std::string& error() const { return error_; }  // Of kFailed.

  // What the other side is called by its certificate: its common name, or every URI among its other
  // names. None without a certificate that has been verified.
  std::vector<std::string> PeerNames(TlsUser kind) const;

  ~TlsSession();
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

 private:
  friend class Tls;
  TlsSession(SSL_CTX* context, bool accepts, const std::string& host = "");
  void Follow(int result);
  void Collect();

  SSL* ssl_;
  BIO* arrived_;  // Both are ssl_'s.
  BIO* sent_;
  std::string output_;
  std::string error_;
  State state_ = State::kShakesHands;
  bool drained_ = true;  // Read() would return 0 until the next Take().
};

// The files that the tls-* settings name, and how they are: another text once one has changed.
std::string DescribeTlsFiles(const Config& config);

class Tls {
 public:
  Tls();
  ~Tls();

  // Goes by these settings from now on; connections stay. After an error, which names the setting,
  // nothing has changed.
  absl::Status Apply(const Config& config);
  // The same for a program that only connects, with the tls-client-* settings: it need not have a
  // certificate. Without a tls-ca-cert-file, it trusts the system's CAs.
  absl::Status ApplyToClient(const Config& config);
  // Null unless Apply() has found something to be encrypted.
  std::unique_ptr<TlsSession> Accept() const;
  // The server's certificate must name `host`, unless that is empty.
  std::unique_ptr<TlsSession> Connect(const std::string& host = "") const;
  // For the HTTP port, which asks for no client certificate. Null without tls-http. Any thread.
  std::unique_ptr<TlsSession> AcceptHttp() const;
  // As of the last successful Apply(). The reference stays valid as long as this object.
  const Certificates& certificates() const { return certificates_; }

 private:
  struct Free {
    void operator()(SSL_CTX* context) const;
  };
  using Context = std::unique_ptr<SSL_CTX, Free>;
  struct Identity;

  static Identity ClientIdentity(const Config& config);
  static absl::Status Show(const Identity& identity, SSL_CTX* context);
  static absl::Status MakeContext(const Config& config, const Identity& identity, Context* made);

  Context accepts_;
  Context connects_;
  // Its own ticket keys keep a session without a client certificate from resuming on a client port.
  Context accepts_http_;
  mutable std::mutex http_mutex_;  // Guards `accepts_http_`.
  Certificates certificates_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TLS_TLS_H_
