#include "admin/setup/certificates.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <array>
#include <memory>
#include <utility>

#include "absl/strings/str_join.h"
#include "slots/base/check.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::setup {
namespace {

constexpr absl::Duration kBackdating = absl::Hours(1);
constexpr int kSerialBits = 127;
constexpr size_t kCommonNameBytesMax = 64;

struct FreeOpenSsl {
  void operator()(BIGNUM* number) const { BN_free(number); }
  void operator()(BIO* bio) const { BIO_free(bio); }
  void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
  void operator()(STACK_OF(X509) * chain) const { sk_X509_pop_free(chain, X509_free); }
  void operator()(X509* certificate) const { X509_free(certificate); }
  void operator()(X509_EXTENSION* extension) const { X509_EXTENSION_free(extension); }
  void operator()(X509_STORE_CTX* context) const { X509_STORE_CTX_free(context); }
  void operator()(char* text) const { OPENSSL_free(text); }
};
template <typename T>
using Owned = std::unique_ptr<T, FreeOpenSsl>;
using Chain = Owned<STACK_OF(X509)>;

Owned<BIO> ReaderOf(const std::string& text) {
  return Owned<BIO>(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
}

// Keeps OpenSSL from asking on the terminal.
int NoPassphrase(char*, int, int, void*) { return -1; }

absl::StatusOr<Chain> ParseChain(const std::string& pem) {
  const Owned<BIO> reader = ReaderOf(pem);
  Chain chain(sk_X509_new_null());
  while (X509* const next = PEM_read_bio_X509(reader.get(), nullptr, NoPassphrase, nullptr))
    sk_X509_push(chain.get(), next);
  ERR_clear_error();
  if (sk_X509_num(chain.get()) > 0) return chain;
  return absl::InvalidArgumentError("a certificate is not in PEM form");
}

X509* FirstOf(const Chain& chain) { return sk_X509_value(chain.get(), 0); }

absl::StatusOr<Owned<EVP_PKEY>> ParseKey(const std::string& pem) {
  Owned<EVP_PKEY> key(PEM_read_bio_PrivateKey(ReaderOf(pem).get(), nullptr, NoPassphrase, nullptr));
  if (key != nullptr) return key;
  return absl::InvalidArgumentError("the key is not in PEM form, or has a passphrase");
}

absl::StatusOr<Owned<EVP_PKEY>> ParseKeyOf(const X509* certificate, const std::string& pem) {
  ASSIGN_OR_RETURN(Owned<EVP_PKEY> key, ParseKey(pem));
  if (X509_check_private_key(certificate, key.get()) == 1) return key;
  return absl::InvalidArgumentError("the key belongs to another certificate");
}

Owned<EVP_PKEY> NewKey() {
  return Owned<EVP_PKEY>(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
}

KeyPair PemOf(const X509* certificate, const EVP_PKEY* key) {
  const Owned<BIO> memory(BIO_new(BIO_s_mem()));
  const auto take = [&] {
    std::string text(BIO_ctrl_pending(memory.get()), '\0');
    BIO_read(memory.get(), text.data(), static_cast<int>(text.size()));
    return text;
  };
  KeyPair pair;
  CHECK(PEM_write_bio_X509(memory.get(), certificate) == 1);
  pair.set_certificate(take());
  CHECK(PEM_write_bio_PrivateKey(memory.get(), key, nullptr, nullptr, 0, nullptr, nullptr) == 1);
  pair.set_key(take());
  return pair;
}

struct Subject {
  std::string name;
  EVP_PKEY* key = nullptr;
  absl::Time now;
  absl::Duration lifetime;
  std::vector<std::pair<int, std::string>> extensions;  // In the syntax of x509v3_config(5).
};

// A null `issuer` makes the certificate self-signed.
absl::StatusOr<KeyPair> Sign(Subject subject, X509* issuer, EVP_PKEY* issuer_key) {
  const Owned<X509> owner(X509_new());
  X509* const certificate = owner.get();
  if (issuer == nullptr) issuer = certificate;
  const Owned<BIGNUM> serial(BN_new());
  const std::string name = subject.name.substr(0, kCommonNameBytesMax);
  const auto set_time = [&](ASN1_TIME* field, absl::Duration offset) {
    return ASN1_TIME_set(field, absl::ToTimeT(subject.now + offset)) != nullptr;
  };
  bool ok = X509_set_version(certificate, X509_VERSION_3) == 1 &&
            BN_rand(serial.get(), kSerialBits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1 &&
            BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(certificate)) != nullptr &&
            set_time(X509_getm_notBefore(certificate), -kBackdating) &&
            set_time(X509_getm_notAfter(certificate), subject.lifetime) &&
            X509_NAME_add_entry_by_NID(
                X509_get_subject_name(certificate), NID_commonName, MBSTRING_UTF8,
                reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0) == 1 &&
            X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1 &&
            X509_set_pubkey(certificate, subject.key) == 1;
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  subject.extensions.emplace_back(NID_subject_key_identifier, "hash");
  for (const auto& [nid, value] : subject.extensions) {
    const Owned<X509_EXTENSION> extension(
        X509V3_EXT_nconf_nid(nullptr, &context, nid, value.c_str()));
    ok = ok && extension != nullptr && X509_add_ext(certificate, extension.get(), -1) == 1;
  }
  if (ok && X509_sign(certificate, issuer_key, EVP_sha256()) > 0)
    return PemOf(certificate, subject.key);
  return absl::InternalError(
      StrCat("OpenSSL cannot issue the certificate of ", subject.name, ": ",
             absl::NullSafeStringView(ERR_reason_error_string(ERR_get_error()))));
}

absl::Status Verify(const Chain& chain, const Chain& trusted, int purpose, absl::Time now) {
  const Owned<X509_STORE_CTX> context(X509_STORE_CTX_new());
  CHECK(X509_STORE_CTX_init(context.get(), nullptr, FirstOf(chain), chain.get()) == 1);
  X509_STORE_CTX_set0_trusted_stack(context.get(), trusted.get());
  X509_STORE_CTX_set_purpose(context.get(), purpose);
  X509_STORE_CTX_set_time(context.get(), 0, absl::ToTimeT(now));
  if (X509_verify_cert(context.get()) == 1) return absl::OkStatus();
  const int error = X509_STORE_CTX_get_error(context.get());
  if (error != X509_V_ERR_INVALID_PURPOSE)
    return absl::InvalidArgumentError(X509_verify_cert_error_string(error));
  return absl::InvalidArgumentError(
      StrCat("the certificate lacks the extended key usage ",
             purpose == X509_PURPOSE_SSL_CLIENT ? "clientAuth" : "serverAuth"));
}

}  // namespace

absl::StatusOr<KeyPair> MakeCa(const std::string& name, absl::Time now, const std::string& key) {
  ASSIGN_OR_RETURN(const Owned<EVP_PKEY> own, key.empty() ? NewKey() : ParseKey(key));
  return Sign({.name = name,
               .key = own.get(),
               .now = now,
               .lifetime = kCaLifetime,
               .extensions = {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                              {NID_key_usage, "critical,keyCertSign,cRLSign"}}},
              /*issuer=*/nullptr, own.get());
}

absl::StatusOr<KeyPair> IssueCertificate(const KeyPair& ca, const std::vector<std::string>& names,
                                         absl::Time now, absl::Duration lifetime) {
  ASSIGN_OR_RETURN(const Chain issuer, ParseChain(ca.certificate()));
  ASSIGN_OR_RETURN(const Owned<EVP_PKEY> issuer_key, ParseKeyOf(FirstOf(issuer), ca.key()));
  const auto with_kind = [](std::string* out, const std::string& name) {
    absl::StrAppend(out, CanonicalAddress(name).empty() ? "DNS:" : "IP:", name);
  };
  const Owned<EVP_PKEY> key = NewKey();
  return Sign({.name = names.front(),
               .key = key.get(),
               .now = now,
               .lifetime = lifetime,
               .extensions = {{NID_basic_constraints, "critical,CA:FALSE"},
                              {NID_key_usage, "critical,digitalSignature"},
                              {NID_ext_key_usage, "serverAuth,clientAuth"},
                              {NID_authority_key_identifier, "keyid"},
                              {NID_subject_alt_name, absl::StrJoin(names, ",", with_kind)}}},
              FirstOf(issuer), issuer_key.get());
}

absl::Status CheckKeyPair(const KeyPair& pair, const std::string& ca, const std::string& address,
                          absl::Time now) {
  ASSIGN_OR_RETURN(const Chain chain, ParseChain(pair.certificate()));
  ASSIGN_OR_RETURN(const Chain trusted, ParseChain(ca));
  RETURN_IF_ERROR(ParseKeyOf(FirstOf(chain), pair.key()).status());
  RETURN_IF_ERROR(Verify(chain, trusted, X509_PURPOSE_SSL_CLIENT, now));
  if (address.empty()) return absl::OkStatus();
  RETURN_IF_ERROR(Verify(chain, trusted, X509_PURPOSE_SSL_SERVER, now));
  if (X509_check_ip_asc(FirstOf(chain), address.c_str(), 0) == 1) return absl::OkStatus();
  return absl::InvalidArgumentError(StrCat("the certificate lacks the alternative name IP:",
                                           address, ", to which clients are redirected"));
}

absl::StatusOr<CertificateFacts> ReadCertificate(const std::string& certificate) {
  ASSIGN_OR_RETURN(const Chain chain, ParseChain(certificate));
  const Owned<BIGNUM> serial(ASN1_INTEGER_to_BN(X509_get0_serialNumber(FirstOf(chain)), nullptr));
  tm expiry{};
  if (serial == nullptr || ASN1_TIME_to_tm(X509_get0_notAfter(FirstOf(chain)), &expiry) != 1)
    return absl::InvalidArgumentError("a certificate is malformed");
  return CertificateFacts{Owned<char>(BN_bn2hex(serial.get())).get(),
                          absl::FromTM(expiry, absl::UTCTimeZone())};
}

bool IsValidForName(const std::string& certificate, const std::string& name) {
  const absl::StatusOr<Chain> chain = ParseChain(certificate);
  return chain.ok() && X509_check_host(FirstOf(*chain), name.data(), name.size(),
                                       X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, nullptr) == 1;
}

std::string CanonicalAddress(const std::string& text) {
  const int family = text.contains(':') ? AF_INET6 : AF_INET;
  in6_addr bytes{};
  std::array<char, INET6_ADDRSTRLEN> canonical{};
  if (inet_pton(family, text.c_str(), &bytes) != 1) return "";
  return inet_ntop(family, &bytes, canonical.data(), canonical.size());
}

}  // namespace slotmesh::admin::setup
