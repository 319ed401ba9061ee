// Who may speak on the bus: the shared secret's proofs, and the rule that an open bus needs one.
//
// Closed by default. Bound to loopback addresses only, with neither secret nor certificates, a node
// takes callers from loopback. Bound to anything else it needs `cluster-secret` or certificates (or
// both), else Create() refuses and says what to do. With a secret every caller must prove it,
// loopback or not.
//
// Where no secret is configured the members of a cluster may agree on one (SetAgreed). They prove
// it from then on, and ask for it once all of them have it; until then the rules above hold.
//
// A rotation (SetRotated) replaces either secret. While it runs, a second secret is accepted too.
//
// A proof does not reveal the secret. A caller sends "v1:<ms>:<nonce>:<mac>": the wall clock, 16
// random bytes and HMAC-SHA256 under the secret of these, the method and who it says it is. The
// answering side checks the clock (within kProofAgeMax), that the nonce is new, and the MAC in
// constant time; then proves itself with a MAC over the caller's proof and its own identity. Each
// side's MACs start with another word, so that one cannot be played back as the other.
//
// This keeps strangers out. It does not hide or seal what follows: against somebody who can read or
// change the traffic between nodes, use certificates (mutual TLS). Whoever has a certificate of
// `ca_file` is let in where no secret is asked for.
//
// Thread-safe. Remembers at most kNoncesMax nonces, each for twice kProofAgeMax.
#ifndef SLOTMESH_GOSSIP_BUS_AUTH_H_
#define SLOTMESH_GOSSIP_BUS_AUTH_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_set.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"
#include "gossip/bus/certificates.h"

namespace slotmesh::bus {

inline constexpr absl::Duration kProofAgeMax = absl::Minutes(2);
inline constexpr size_t kNoncesMax = 200'000;
inline constexpr size_t kSecretBytesMin = 8;

struct SecurityOptions {
  std::string secret;
  // Mutual TLS: all three or none. PEM files.
  std::string certificate_file;
  std::string key_file;
  std::string ca_file;
  // Shown to the nodes that this one connects to; empty: the same.
  std::string client_certificate_file;
  std::string client_key_file;

  bool tls() const { return !certificate_file.empty() || !key_file.empty() || !ca_file.empty(); }
};

// True for 127.0.0.0/8, ::1, "localhost" and unix sockets; `address` with or without a port, in the
// forms "127.0.0.1:80", "[::1]:80", "ipv4:127.0.0.1:80" and "ipv6:%5B::1%5D:80".
bool IsLoopback(std::string_view address);

class Authenticator {
 public:
  struct Sources {
    std::function<absl::Time()> now;
    std::function<uint64_t()> random;  // Must be unpredictable: it makes the nonces.
    // Finds the secret when a call was refused without one; empty if it cannot. May be null.
    std::function<std::string()> find_secret = nullptr;
  };

  // For a node that listens on `binds` ("host:port"). FAILED_PRECONDITION if that would leave the
  // bus open; INVALID_ARGUMENT for a short secret or incomplete or unreadable TLS files.
  static absl::StatusOr<std::unique_ptr<Authenticator>> Create(
      SecurityOptions options, const std::vector<std::string>& binds, Sources sources);
  // For a caller that does not listen, such as the command line.
  static absl::StatusOr<std::unique_ptr<Authenticator>> CreateForCaller(SecurityOptions options,
                                                                        Sources sources);

  // The caller's proof for `method`, `subject` being all that it says about itself. Empty without a
  // secret.
  std::string Prove(std::string_view method, std::string_view subject);
  // UNAUTHENTICATED, saying what the caller lacks, or RESOURCE_EXHAUSTED. Stores the secret that
  // the caller has proved in *proven, unless that is null.
  absl::Status Check(std::string_view method, std::string_view subject, std::string_view proof,
                     std::string_view caller_address, std::string* proven = nullptr);
  // The answering side's proof; empty without a secret. It uses `proven` from Check() if that is
  // not empty, because the caller may know no other secret.
  std::string Answer(std::string_view proof, std::string_view subject,
                     std::string_view proven = {}) const;
  // UNAUTHENTICATED unless `answer` is the Answer() of someone who has the secret, if one is asked
  // for.
  absl::Status CheckAnswer(std::string_view proof, std::string_view subject,
                           std::string_view answer) const;

  // As given at creation; ReloadCertificates() may have read other files since.
  const SecurityOptions& options() const { return options_; }

  // Null without TLS. Each successful ReloadCertificates() yields another object.
  std::shared_ptr<const CertificateTexts> certificates() const;
  // Reads the files that `files` names, for new connections. An error changes nothing.
  // FAILED_PRECONDITION if the authenticator was created without TLS.
  absl::Status ReloadCertificates(const SecurityOptions& files);

  // The secret that stands in for one that is not configured; empty: none. `required`: callers and
  // answerers have to prove it.
  void SetAgreed(std::string secret, bool required);
  // Replaces the secret that callers have to prove by `current`. Callers may also prove `other`,
  // unless it is empty. An empty `current` undoes this.
  void SetRotated(std::string current, std::string other);
  // The rotated secret, else the configured one, else the agreed one.
  std::string secret() const;
  // secret(), and during a rotation the other secret that is accepted.
  std::vector<std::string> AcceptedSecrets() const;
  // Callers have to prove the secret.
  bool asks_for_secret() const;
  // After a call was refused. True if Sources::find_secret has found another secret than the one
  // that was proven: the call may be repeated.
  bool FindSecret();

 private:
  Authenticator(SecurityOptions options, Sources sources)
      : options_(std::move(options)), sources_(std::move(sources)) {}

  absl::Status LoadCertificates(const SecurityOptions& files);
  absl::Status RememberNonce(std::string_view nonce, absl::Time now);

  const SecurityOptions options_;
  const Sources sources_;
  mutable absl::Mutex mu_;
  std::shared_ptr<const CertificateTexts> certificates_ ABSL_GUARDED_BY(mu_);
  std::string agreed_ ABSL_GUARDED_BY(mu_);
  bool agreed_required_ ABSL_GUARDED_BY(mu_) = false;
  std::string rotated_ ABSL_GUARDED_BY(mu_);
  std::string also_accepted_ ABSL_GUARDED_BY(mu_);
  absl::flat_hash_set<std::string> nonces_ ABSL_GUARDED_BY(mu_);
  std::deque<std::pair<absl::Time, std::string>> nonce_ends_ ABSL_GUARDED_BY(mu_);
};

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_AUTH_H_
