#include "gossip/bus/auth.h"

#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <sstream>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "slots/base/strings.h"

namespace slotmesh::bus {
namespace {

constexpr std::string_view kVersion = "v1";
constexpr size_t kMacHexLength = 64;
constexpr size_t kNonceHexLength = 32;

bool ConsumePrefix(std::string_view* text, std::string_view prefix) {
  if (!text->starts_with(prefix)) return false;
  text->remove_prefix(prefix.size());
  return true;
}

bool SameInConstantTime(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

absl::Status CheckSet(std::string_view what, const std::string& path) {
  if (!path.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      StrCat("TLS on the bus needs a certificate, its key and the authority's certificate: no ",
             what, " is set"));
}

absl::Status ReadPem(std::string_view what, const std::string& path, std::string* text) {
  if (auto status = CheckSet(what, path); !status.ok()) return status;
  const std::ifstream file(path, std::ios::binary);
  std::ostringstream content;
  if (!(content << file.rdbuf())) {
    return absl::InvalidArgumentError(
        StrCat("cannot read the ", what, " ", path, file.is_open() ? ": it has no content" : ""));
  }
  *text = content.str();
  return absl::OkStatus();
}

// gRPC reports an unusable certificate only as a port that cannot be bound, or as a failed call.
bool BelongTogether(const CertificateTexts::Identity& identity) {
  using Bio = std::unique_ptr<BIO, int (*)(BIO*)>;
  const Bio certificate_text(BIO_new_mem_buf(identity.certificate.c_str(), -1), &BIO_free);
  const Bio key_text(BIO_new_mem_buf(identity.key.c_str(), -1), &BIO_free);
  std::string no_password;  // Keeps OpenSSL from asking for one at the terminal.
  const std::unique_ptr<X509, void (*)(X509*)> certificate(
      PEM_read_bio_X509_AUX(certificate_text.get(), nullptr, nullptr, no_password.data()),
      &X509_free);
  const std::unique_ptr<EVP_PKEY, void (*)(EVP_PKEY*)> key(
      PEM_read_bio_PrivateKey(key_text.get(), nullptr, nullptr, no_password.data()),
      &EVP_PKEY_free);
  const bool match = certificate != nullptr && key != nullptr &&
                     X509_check_private_key(certificate.get(), key.get()) == 1;
  ERR_clear_error();
  return match;
}

absl::Status ReadIdentity(std::string_view whose, const std::string& certificate_file,
                          const std::string& key_file, CertificateTexts::Identity* identity) {
  absl::Status status = CheckSet(StrCat(whose, "certificate"), certificate_file);
  status.Update(CheckSet(StrCat(whose, "key"), key_file));
  status.Update(ReadPem(StrCat(whose, "certificate"), certificate_file, &identity->certificate));
  status.Update(ReadPem(StrCat(whose, "key"), key_file, &identity->key));
  if (!status.ok() || BelongTogether(*identity)) return status;
  return absl::InvalidArgumentError(
      StrCat("the ", whose, "certificate ", certificate_file, " and the key ", key_file,
             " do not belong together, or are not PEM files without a password"));
}

absl::Status ReadCertificates(const SecurityOptions& files, CertificateTexts* texts) {
  absl::Status status = ReadIdentity("", files.certificate_file, files.key_file, &texts->server);
  status.Update(ReadPem("authority's certificate (ca)", files.ca_file, &texts->authority));
  texts->client = texts->server;
  if (!status.ok() || files.client_certificate_file.empty()) return status;
  return ReadIdentity("client's ", files.client_certificate_file, files.client_key_file,
                      &texts->client);
}

absl::Status CheckSecret(const std::string& secret) {
  if (secret.empty() || secret.size() >= kSecretBytesMin) return absl::OkStatus();
  return absl::InvalidArgumentError(
      StrCat("cluster-secret is too short: at least ", kSecretBytesMin,
             " characters, better 32 random ones (openssl rand -hex 16)"));
}

// The MAC of a proof (`role` "caller") or of an answer.
std::string Mac(std::string_view secret, std::string_view role, std::string_view a,
                std::string_view b, std::string_view c) {
  // Lengths stand before the parts, so that no two different inputs give the same text.
  const std::string text =
      StrCat("slotmesh-bus ", role, " ", a.size(), ",", b.size(), ",", c.size(), ":", a, b, c);
  std::array<unsigned char, EVP_MAX_MD_SIZE> mac;
  unsigned int size = 0;
  HMAC(EVP_sha256(), secret.data(), static_cast<int>(secret.size()),
       reinterpret_cast<const unsigned char*>(text.data()), text.size(), mac.data(), &size);
  return absl::BytesToHexString({reinterpret_cast<const char*>(mac.data()), size});
}

}  // namespace

bool IsLoopback(std::string_view address) {
  if (address.starts_with("unix:")) return true;
  if (!ConsumePrefix(&address, "ipv4:")) ConsumePrefix(&address, "ipv6:");
  if (address.starts_with("%5B")) {
    const size_t end = address.find("%5D");
    return end != std::string_view::npos && IsLoopback(address.substr(3, end - 3));
  }
  if (address.starts_with("[")) {
    const size_t end = address.find(']');
    return end != std::string_view::npos && IsLoopback(address.substr(1, end - 1));
  }
  const size_t first_colon = address.find(':');
  if (first_colon != std::string_view::npos &&
      address.find(':', first_colon + 1) == std::string_view::npos) {
    address =
        address.substr(0, first_colon);  // host:port; two colons and more are a bare IPv6 address.
  }
  ConsumePrefix(&address, "::ffff:");
  if (address == "::1" || address == "localhost") return true;
  const std::vector<std::string> parts = absl::StrSplit(ToAbsl(address), '.');
  if (parts.size() != 4 || parts[0] != "127") return false;
  for (const std::string& part : parts) {
    uint32_t number = 0;
    if (!absl::SimpleAtoi(part, &number) || number > 255) return false;
  }
  return true;
}

absl::StatusOr<std::unique_ptr<Authenticator>> Authenticator::Create(
    SecurityOptions options, const std::vector<std::string>& binds, Sources sources) {
  for (const std::string& bind : binds) {
    if (IsLoopback(bind) || !options.secret.empty() || options.tls()) continue;
    return absl::FailedPreconditionError(StrCat(
        "the cluster bus would be open to anybody: it is bound to ", bind,
        ", which is not a loopback address. Set cluster-secret to the same random text on every "
        "node "
        "(for example from `openssl rand -hex 16`), or set certificates for the bus, or bind it to "
        "127.0.0.1"));
  }
  return CreateForCaller(std::move(options), std::move(sources));
}

absl::StatusOr<std::unique_ptr<Authenticator>> Authenticator::CreateForCaller(
    SecurityOptions options, Sources sources) {
  if (auto status = CheckSecret(options.secret); !status.ok()) return status;
  std::unique_ptr<Authenticator> auth(new Authenticator(std::move(options), std::move(sources)));
  if (!auth->options_.tls()) return auth;
  if (auto status = auth->LoadCertificates(auth->options_); !status.ok()) return status;
  return auth;
}

std::shared_ptr<const CertificateTexts> Authenticator::certificates() const {
  const absl::MutexLock lock(&mu_);
  return certificates_;
}

absl::Status Authenticator::ReloadCertificates(const SecurityOptions& files) {
  if (!options_.tls()) return absl::FailedPreconditionError("the bus was started without TLS");
  return LoadCertificates(files);
}

absl::Status Authenticator::LoadCertificates(const SecurityOptions& files) {
  auto texts = std::make_shared<CertificateTexts>();
  if (auto status = ReadCertificates(files, texts.get()); !status.ok()) return status;
  const absl::MutexLock lock(&mu_);
  certificates_ = std::move(texts);
  return absl::OkStatus();
}

void Authenticator::SetAgreed(std::string secret, bool required) {
  absl::MutexLock lock(&mu_);
  agreed_required_ = required && !secret.empty();
  agreed_ = std::move(secret);
}

void Authenticator::SetRotated(std::string current, std::string other) {
  const absl::MutexLock lock(&mu_);
  rotated_ = std::move(current);
  also_accepted_ = std::move(other);
}

std::string Authenticator::secret() const { return AcceptedSecrets().front(); }

std::vector<std::string> Authenticator::AcceptedSecrets() const {
  const absl::MutexLock lock(&mu_);
  const bool configured = !options_.secret.empty();
  if (rotated_.empty() || !(configured || agreed_required_)) {
    return {configured ? options_.secret : agreed_};
  }
  if (also_accepted_.empty()) return {rotated_};
  return {rotated_, also_accepted_};
}

bool Authenticator::asks_for_secret() const {
  if (!options_.secret.empty()) return true;
  absl::MutexLock lock(&mu_);
  return agreed_required_;
}

bool Authenticator::FindSecret() {
  if (!options_.secret.empty() || sources_.find_secret == nullptr) return false;
  std::string found = sources_.find_secret();
  if (found.empty() || found == secret()) return false;
  SetAgreed(std::move(found), /*required=*/true);
  return true;
}

std::string Authenticator::Prove(std::string_view method, std::string_view subject) {
  const std::string secret = this->secret();
  if (secret.empty()) return "";
  const std::string fresh = StrCat(kVersion, ":", absl::ToUnixMillis(sources_.now()), ":",
                                   absl::Hex(sources_.random(), absl::kZeroPad16),
                                   absl::Hex(sources_.random(), absl::kZeroPad16));
  return StrCat(fresh, ":", Mac(secret, "caller", fresh, method, subject));
}

absl::Status Authenticator::Check(std::string_view method, std::string_view subject,
                                  std::string_view proof, std::string_view caller_address,
                                  std::string* proven) {
  if (!asks_for_secret()) {
    if (options_.tls() || IsLoopback(caller_address)) return absl::OkStatus();
    return absl::UnauthenticatedError(
        "without cluster-secret or certificates this node's bus takes callers from loopback only");
  }
  if (proof.empty()) {
    return absl::UnauthenticatedError(
        "this node's bus asks for the cluster secret: set the same cluster-secret here as there "
        "(slotmesh: --node and --password, by which the node tells it, or --secret-file, or the "
        "environment's SLOTMESH_SECRET)");
  }
  const std::vector<std::string> parts = absl::StrSplit(ToAbsl(proof), ':');
  int64_t millis = 0;
  if (parts.size() != 4 || parts[0] != kVersion || !absl::SimpleAtoi(parts[1], &millis) ||
      parts[2].size() != kNonceHexLength || parts[3].size() != kMacHexLength) {
    return absl::UnauthenticatedError("the proof of the cluster secret is malformed");
  }
  const std::string_view fresh = proof.substr(0, proof.size() - kMacHexLength - 1);
  const std::vector<std::string> secrets = AcceptedSecrets();
  const auto used = std::ranges::find_if(secrets, [&](const std::string& secret) {
    return SameInConstantTime(Mac(secret, "caller", fresh, method, subject), parts[3]);
  });
  if (used == secrets.end()) {
    return absl::UnauthenticatedError(
        "wrong cluster secret: it differs from this node's cluster-secret");
  }
  const absl::Time now = sources_.now();
  const absl::Duration age = now - absl::FromUnixMillis(millis);
  // An agreed secret is for buses that nobody can listen to (loopback, TLS): a cluster whose clocks
  // differ goes on when its members agree on one.
  const bool may_be_overheard = !options_.secret.empty();
  if (may_be_overheard && (age > kProofAgeMax || age < -kProofAgeMax)) {
    return absl::UnauthenticatedError(
        StrCat("the caller's clock differs by ", absl::FormatDuration(absl::AbsDuration(age)),
               " from this node's; at most ", absl::FormatDuration(kProofAgeMax), " is accepted"));
  }
  if (proven != nullptr) *proven = *used;
  return RememberNonce(parts[2], now);
}

absl::Status Authenticator::RememberNonce(std::string_view nonce, absl::Time now) {
  absl::MutexLock lock(&mu_);
  while (!nonce_ends_.empty() && nonce_ends_.front().first < now) {
    nonces_.erase(nonce_ends_.front().second);
    nonce_ends_.pop_front();
  }
  if (nonces_.size() >= kNoncesMax) {
    return absl::ResourceExhaustedError(
        "too many calls with the cluster secret in the last minutes");
  }
  if (!nonces_.emplace(nonce).second) {
    return absl::UnauthenticatedError("this proof of the cluster secret was already used");
  }
  nonce_ends_.emplace_back(now + 2 * kProofAgeMax, nonce);
  return absl::OkStatus();
}

std::string Authenticator::Answer(std::string_view proof, std::string_view subject,
                                  std::string_view proven) const {
  const std::string secret = proven.empty() ? this->secret() : std::string(proven);
  return secret.empty() ? "" : Mac(secret, "answer", proof, subject, "");
}

absl::Status Authenticator::CheckAnswer(std::string_view proof, std::string_view subject,
                                        std::string_view answer) const {
  if (!asks_for_secret()) return absl::OkStatus();
  for (const std::string& secret : AcceptedSecrets()) {
    if (SameInConstantTime(Mac(secret, "answer", proof, subject, ""), answer))
      return absl::OkStatus();
  }
  return absl::UnauthenticatedError(
      "the node that answered did not prove that it knows the cluster secret");
}

}  // namespace slotmesh::bus
