#include "node/tls/tls.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

struct Protocol {
  std::string_view name;
  uint64_t without;  // The option that keeps it out.
  bool usual;
};
constexpr Protocol kProtocols[] = {{"TLSv1", SSL_OP_NO_TLSv1, false},
                                   {"TLSv1.1", SSL_OP_NO_TLSv1_1, false},
                                   {"TLSv1.2", SSL_OP_NO_TLSv1_2, true},
                                   {"TLSv1.3", SSL_OP_NO_TLSv1_3, true}};
// Sessions are taken up again only by the kind of server that began them.
constexpr std::string_view kSessionKind = "slotmesh";

// With OpenSSL's reason for it; empties its list of errors.
template <typename... Parts>
absl::Status Failed(const Parts&... parts) {
  std::array<char, 256> reason{};
  ERR_error_string_n(ERR_peek_error(), reason.data(), reason.size());
  ERR_clear_error();
  return absl::InvalidArgumentError(StrCat(parts..., ": ", reason.data()));
}

// Never asks at the terminal: without a password a protected key is an error.
int GivePassword(char* buffer, int size, int, void* password) {
  const auto& text = *static_cast<const std::string*>(password);
  if (text.size() > static_cast<size_t>(size)) return -1;
  std::copy(text.begin(), text.end(), buffer);
  return static_cast<int>(text.size());
}

absl::Status SetProtocols(SSL_CTX* context, const std::string& names) {
  const std::vector<std::string> words =
      absl::StrSplit(names, absl::ByAnyChar(" \t"), absl::SkipEmpty());
  for (const std::string& word : words) {
    const bool known =
        std::any_of(std::begin(kProtocols), std::end(kProtocols),
                    [&](const auto& p) { return absl::EqualsIgnoreCase(ToAbsl(p.name), word); });
    if (known) continue;
    return absl::InvalidArgumentError(StrCat(
        "tls-protocols: '", word, "' is none of 'TLSv1', 'TLSv1.1', 'TLSv1.2' and 'TLSv1.3'"));
  }
  for (const Protocol& protocol : kProtocols) {
    const bool wanted = words.empty()
                            ? protocol.usual
                            : std::any_of(words.begin(), words.end(), [&](const std::string& word) {
                                return absl::EqualsIgnoreCase(ToAbsl(protocol.name), word);
                              });
    if (!wanted) SSL_CTX_set_options(context, protocol.without);
  }
  return absl::OkStatus();
}

absl::Status SetCiphers(SSL_CTX* context, const Config& config) {
  if (!config.tls_ciphers.empty() &&
      SSL_CTX_set_cipher_list(context, config.tls_ciphers.c_str()) != 1) {
    return Failed("tls-ciphers '", config.tls_ciphers, "'");
  }
  if (!config.tls_ciphersuites.empty() &&
      SSL_CTX_set_ciphersuites(context, config.tls_ciphersuites.c_str()) != 1) {
    return Failed("tls-ciphersuites '", config.tls_ciphersuites, "'");
  }
  if (config.tls_prefer_server_ciphers) {
    SSL_CTX_set_options(context, SSL_OP_CIPHER_SERVER_PREFERENCE);
  }
  return absl::OkStatus();
}

absl::Status SetDhParameters(SSL_CTX* context, const std::string& path) {
  if (path.empty()) {
    SSL_CTX_set_dh_auto(context, 1);
    return absl::OkStatus();
  }
  const std::unique_ptr<BIO, int (*)(BIO*)> file(BIO_new_file(path.c_str(), "r"), &BIO_free);
  EVP_PKEY* parameters = file == nullptr ? nullptr : PEM_read_bio_Parameters(file.get(), nullptr);
  if (parameters == nullptr) return Failed("tls-dh-params-file '", path, "'");
  if (SSL_CTX_set0_tmp_dh_pkey(context, parameters) == 1) return absl::OkStatus();
  EVP_PKEY_free(parameters);
  return Failed("tls-dh-params-file '", path, "'");
}

absl::Status SetTrusted(SSL_CTX* context, const Config& config) {
  const auto given = [](const std::string& path) { return path.empty() ? nullptr : path.c_str(); };
  const char* file = given(config.tls_ca_cert_file);
  const char* directory = given(config.tls_ca_cert_dir);
  if (file == nullptr && directory == nullptr) {
    const bool only_http = config.tls_http && config.tls_port == 0 && config.single_tls_port == 0;
    if ((config.tls_auth_clients == TlsAuthClients::kNo || only_http) && !config.tls_cluster &&
        !config.tls_replication) {
      return absl::OkStatus();
    }
    return absl::InvalidArgumentError(
        "tls-ca-cert-file or tls-ca-cert-dir must say whom to trust where tls-cluster, "
        "tls-replication or tls-auth-clients is on");
  }
  if (SSL_CTX_load_verify_locations(context, file, directory) == 1) return absl::OkStatus();
  return Failed("tls-ca-cert-file '", config.tls_ca_cert_file, "', tls-ca-cert-dir '",
                config.tls_ca_cert_dir, "'");
}

// OpenSSL's variables SSL_CERT_FILE and SSL_CERT_DIR override the system's paths.
absl::Status TrustSystem(SSL_CTX* context) {
  return SSL_CTX_set_default_verify_paths(context) == 1 ? absl::OkStatus()
                                                        : Failed("the system's CAs");
}

void SetSessions(SSL_CTX* context, const Config& config) {
  SSL_CTX_set_session_id_context(
      context, reinterpret_cast<const unsigned char*>(kSessionKind.data()), kSessionKind.size());
  // A client may reuse its ticket. For a second one, OpenSSL would parse its certificate again.
  SSL_CTX_set_num_tickets(context, 1);
  if (!config.tls_session_caching) {
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    // Tickets would resume sessions without the cache. TLS 1.2 and 1.3 each have their own switch.
    SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
    SSL_CTX_set_num_tickets(context, 0);
    return;
  }
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_SERVER);
  SSL_CTX_sess_set_cache_size(context, config.tls_session_cache_size);
  SSL_CTX_set_timeout(context, config.tls_session_cache_timeout);
}

// If the certificate's file has no chain, OpenSSL builds and verifies one in each handshake. This
// builds the same chain once. After a failure, the handshakes still do.
void BuildChainOnce(SSL_CTX* context) {
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, &chain);
  if (chain == nullptr && SSL_CTX_build_cert_chain(context, 0) != 1) ERR_clear_error();
}

int VerificationOf(TlsAuthClients auth) {
  switch (auth) {
    case TlsAuthClients::kNo:
      return SSL_VERIFY_NONE;
    case TlsAuthClients::kOptional:
      return SSL_VERIFY_PEER;
    case TlsAuthClients::kYes:
      break;
  }
  return SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
}

std::optional<Certificate> Describe(const X509* certificate) {
  std::tm expiry{};
  if (certificate == nullptr || ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &expiry) != 1) {
    return std::nullopt;
  }
  const std::unique_ptr<BIGNUM, void (*)(BIGNUM*)> serial(
      ASN1_INTEGER_to_BN(X509_get0_serialNumber(certificate), nullptr), &BN_free);
  char* digits = serial == nullptr ? nullptr : BN_bn2hex(serial.get());
  if (digits == nullptr) return std::nullopt;
  Certificate described{.serial = digits, .expires_s = timegm(&expiry)};
  OPENSSL_free(digits);
  return described;
}

// OpenSSL reads tls-ca-cert-dir on demand, so a new context's store holds the file's only.
std::optional<Certificate> FirstAuthorityToExpire(const SSL_CTX* context) {
  const STACK_OF(X509_OBJECT)* objects = X509_STORE_get0_objects(SSL_CTX_get_cert_store(context));
  std::optional<Certificate> first;
  for (int i = 0; i < sk_X509_OBJECT_num(objects); ++i) {
    std::optional<Certificate> one =
        Describe(X509_OBJECT_get0_X509(sk_X509_OBJECT_value(objects, i)));
    if (one && (!first || one->expires_s < first->expires_s)) first = std::move(one);
  }
  return first;
}

}  // namespace

std::string DescribeTlsFiles(const Config& config) {
  std::string description;
  for (const std::string* path :
       {&config.tls_cert_file, &config.tls_key_file, &config.tls_client_cert_file,
        &config.tls_client_key_file, &config.tls_dh_params_file, &config.tls_ca_cert_file,
        &config.tls_ca_cert_dir}) {
    absl::StrAppend(&description, *path, "\n");
    struct stat file {};
    if (path->empty() || stat(path->c_str(), &file) != 0) continue;
    absl::StrAppend(&description, file.st_dev, " ", file.st_ino, " ", file.st_size, " ",
                    file.st_mtim.tv_sec, " ", file.st_mtim.tv_nsec, "\n");
  }
  return description;
}

// Who this node is to the other side; names of settings for errors.
struct Tls::Identity {
  std::string_view certificate_setting;
  const std::string& certificate;
  std::string_view key_setting;
  const std::string& key;
  const std::string& password;
  bool may_be_nobody = false;  // Without a certificate.
};

Tls::Identity Tls::ClientIdentity(const Config& config) {
  return {"tls-client-cert-file", config.tls_client_cert_file, "tls-client-key-file",
          config.tls_client_key_file, config.tls_client_key_file_pass};
}

void Tls::Free::operator()(SSL_CTX* context) const { SSL_CTX_free(context); }

Tls::Tls() = default;
Tls::~Tls() = default;

absl::Status Tls::Show(const Identity& identity, SSL_CTX* context) {
  if (identity.certificate.empty()) {
    return absl::InvalidArgumentError(StrCat("no ", identity.certificate_setting, " is set"));
  }
  if (identity.key.empty()) {
    return absl::InvalidArgumentError(StrCat("no ", identity.key_setting, " is set"));
  }
  if (SSL_CTX_use_certificate_chain_file(context, identity.certificate.c_str()) != 1) {
    return Failed(identity.certificate_setting, " '", identity.certificate, "'");
  }
  SSL_CTX_set_default_passwd_cb(context, &GivePassword);
  SSL_CTX_set_default_passwd_cb_userdata(context, const_cast<std::string*>(&identity.password));
  const bool key_read =
      SSL_CTX_use_PrivateKey_file(context, identity.key.c_str(), SSL_FILETYPE_PEM) == 1;
  SSL_CTX_set_default_passwd_cb_userdata(context, nullptr);
  return key_read ? absl::OkStatus() : Failed(identity.key_setting, " '", identity.key, "'");
}

absl::Status Tls::MakeContext(const Config& config, const Identity& identity, Context* made) {
  ERR_clear_error();
  Context context(SSL_CTX_new(TLS_method()));
  if (context == nullptr) return Failed("TLS");
  SSL_CTX_set_options(context.get(), SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION |
                                         SSL_OP_SINGLE_DH_USE | SSL_OP_NO_SSLv3);
  SSL_CTX_set_mode(context.get(), SSL_MODE_RELEASE_BUFFERS);
  const bool nobody = identity.may_be_nobody && identity.certificate.empty();
  absl::Status status = nobody ? absl::OkStatus() : Show(identity, context.get());
  const bool trusts_system =
      identity.may_be_nobody && config.tls_ca_cert_file.empty() && config.tls_ca_cert_dir.empty();
  if (status.ok())
    status = trusts_system ? TrustSystem(context.get()) : SetTrusted(context.get(), config);
  if (status.ok()) status = SetProtocols(context.get(), config.tls_protocols);
  if (status.ok()) status = SetCiphers(context.get(), config);
  if (status.ok()) *made = std::move(context);
  return status;
}

absl::Status Tls::Apply(const Config& config) {
  if (config.tls_port == 0 && config.single_tls_port == 0 && !config.tls_replication &&
      !config.tls_cluster && !config.tls_http) {
    accepts_ = nullptr;
    connects_ = nullptr;
    certificates_ = {};
    return absl::OkStatus();
  }
  const Identity server = {"tls-cert-file", config.tls_cert_file, "tls-key-file",
                           config.tls_key_file, config.tls_key_file_pass};
  Context accepts;
  absl::Status status = MakeContext(config, server, &accepts);
  if (status.ok()) status = SetDhParameters(accepts.get(), config.tls_dh_params_file);
  // One certificate may do for both.
  Context connects;
  const bool own = !config.tls_client_cert_file.empty();
  if (status.ok()) status = MakeContext(config, own ? ClientIdentity(config) : server, &connects);
  Context accepts_http;
  if (status.ok() && config.tls_http) status = MakeContext(config, server, &accepts_http);
  if (!status.ok()) return status;
  SetSessions(accepts.get(), config);
  SSL_CTX_set_verify(accepts.get(), VerificationOf(config.tls_auth_clients), nullptr);
  SSL_CTX_set_verify(connects.get(), SSL_VERIFY_PEER, nullptr);
  certificates_ = {.server = Describe(SSL_CTX_get0_certificate(accepts.get())),
                   .client = Describe(own ? SSL_CTX_get0_certificate(connects.get()) : nullptr),
                   .authority = FirstAuthorityToExpire(accepts.get())};
  BuildChainOnce(accepts.get());
  accepts_ = std::move(accepts);
  connects_ = std::move(connects);
  const std::lock_guard<std::mutex> lock(http_mutex_);
  accepts_http_ = std::move(accepts_http);
  return absl::OkStatus();
}

absl::Status Tls::ApplyToClient(const Config& config) {
  Identity identity = ClientIdentity(config);
  identity.may_be_nobody = true;
  Context connects;
  const absl::Status status = MakeContext(config, identity, &connects);
  if (!status.ok()) return status;
  SSL_CTX_set_verify(connects.get(), SSL_VERIFY_PEER, nullptr);
  connects_ = std::move(connects);
  return absl::OkStatus();
}

std::unique_ptr<TlsSession> Tls::Accept() const {
  if (accepts_ == nullptr) return nullptr;
  return std::unique_ptr<TlsSession>(new TlsSession(accepts_.get(), /*accepts=*/true));
}

std::unique_ptr<TlsSession> Tls::AcceptHttp() const {
  const std::lock_guard<std::mutex> lock(http_mutex_);
  if (accepts_http_ == nullptr) return nullptr;
  return std::unique_ptr<TlsSession>(new TlsSession(accepts_http_.get(), /*accepts=*/true));
}

std::unique_ptr<TlsSession> Tls::Connect(const std::string& host) const {
  if (connects_ == nullptr) return nullptr;
  return std::unique_ptr<TlsSession>(new TlsSession(connects_.get(), /*accepts=*/false, host));
}

}  // namespace slotmesh::node
