#include "gossip/bus/grpc_credentials.h"

#include <grpc/grpc.h>
#include <grpc/grpc_security.h>
#include <grpcpp/create_channel.h>
#include <grpcpp/security/tls_certificate_provider.h>
#include <grpcpp/security/tls_credentials_options.h>

#include <string>
#include <utility>
#include <vector>

#include "absl/base/internal/sysinfo.h"
#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "slots/base/check.h"

namespace slotmesh::bus {
namespace {

// Supplies the certificates of one listening port. gRPC calls Fetch() before each handshake.
class PortCertificates {
 public:
  explicit PortCertificates(const Authenticator& auth) : auth_(auth) {}

  static grpc_ssl_certificate_config_reload_status Fetch(
      void* self, grpc_ssl_server_certificate_config** config) {
    const auto texts = static_cast<PortCertificates*>(self)->TakeIfNew();
    if (texts == nullptr) return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_UNCHANGED;
    const grpc_ssl_pem_key_cert_pair pair = {.private_key = texts->server.key.c_str(),
                                             .cert_chain = texts->server.certificate.c_str()};
    *config = grpc_ssl_server_certificate_config_create(texts->authority.c_str(), &pair, 1);
    return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_NEW;
  }

 private:
  // Null if the port already uses the current certificates.
  std::shared_ptr<const CertificateTexts> TakeIfNew() {
    const absl::MutexLock lock(&mu_);
    std::shared_ptr<const CertificateTexts> current = auth_.certificates();
    if (current == in_use_) return nullptr;
    in_use_ = current;
    return current;
  }

  const Authenticator& auth_;
  absl::Mutex mu_;
  std::shared_ptr<const CertificateTexts> in_use_ ABSL_GUARDED_BY(mu_);
};

// Uses gRPC's C API, because its C++ API can only replace certificates by polling their files. The
// bus would then load files that the node has not checked.
class RenewableCredentials final : public grpc::ServerCredentials {
 public:
  explicit RenewableCredentials(const Authenticator& auth) : auth_(auth) {}

  // The services check their callers themselves (CheckCaller).
  void SetAuthMetadataProcessor(
      const std::shared_ptr<grpc::AuthMetadataProcessor>& processor) override {
    CHECK(processor == nullptr);
  }

 private:
  int AddPortToServer(const std::string& address, grpc_server* server) override {
    ports_.push_back(std::make_unique<PortCertificates>(auth_));
    grpc_server_credentials* credentials = grpc_ssl_server_credentials_create_with_options(
        grpc_ssl_server_credentials_create_options_using_config_fetcher(
            GRPC_SSL_REQUEST_AND_REQUIRE_CLIENT_CERTIFICATE_AND_VERIFY, &PortCertificates::Fetch,
            ports_.back().get()));
    const int port = grpc_server_add_http2_port(server, address.c_str(), credentials);
    grpc_server_credentials_release(credentials);
    return port;
  }

  const Authenticator& auth_;
  std::vector<std::unique_ptr<PortCertificates>> ports_;
};

std::shared_ptr<grpc::ChannelCredentials> MakeChannelCredentials(const CertificateTexts* texts) {
  if (texts == nullptr) return grpc::InsecureChannelCredentials();
  const std::vector<grpc::experimental::IdentityKeyCertPair> pairs = {
      {.private_key = texts->client.key, .certificate_chain = texts->client.certificate}};
  grpc::experimental::TlsChannelCredentialsOptions tls;
  tls.set_certificate_provider(
      std::make_shared<grpc::experimental::StaticDataCertificateProvider>(texts->authority, pairs));
  tls.watch_root_certs();
  tls.watch_identity_key_cert_pairs();
  tls.set_verify_server_certs(true);
  // Members are known by their authority: nodes move between addresses, so host names prove
  // nothing.
  tls.set_check_call_host(false);
  tls.set_certificate_verifier(std::make_shared<grpc::experimental::NoOpCertificateVerifier>());
  return grpc::experimental::TlsCredentials(tls);
}

}  // namespace

std::shared_ptr<grpc::ServerCredentials> MakeServerCredentials(const Authenticator& auth) {
  if (auth.certificates() == nullptr) return grpc::InsecureServerCredentials();
  return std::make_shared<RenewableCredentials>(auth);
}

std::shared_ptr<grpc::Channel> CreateChannel(const std::string& address,
                                             const CertificateTexts* texts,
                                             const grpc::ChannelArguments& arguments) {
  // gRPC locks mutexes between connect() and its test of errno. When threads first queue for a
  // mutex, Abseil reads these two figures from /sys, where a missing file would fail the connection
  // with ENOENT. Most kernels have no file for the frequency, and some containers have no /sys.
  absl::base_internal::NominalCPUFrequency();
  absl::base_internal::NumCPUs();
  return grpc::CreateCustomChannel(address, MakeChannelCredentials(texts), arguments);
}

}  // namespace slotmesh::bus
