#include <openssl/err.h>
#include <openssl/ssl.h>

#include "node/tls/tls.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

// Why the last call failed; empties OpenSSL's list of errors.
std::string TakeReason() {
  const unsigned long code = ERR_peek_error();
  ERR_clear_error();
  const char* reason = code == 0 ? nullptr : ERR_reason_error_string(code);
  return reason == nullptr ? "unknown error" : reason;
}

// SSL_get_error reports whatever is in the thread's error queue, which modules use too. Looking at
// an empty queue is much cheaper than clearing it.
void ForgetOthersErrors() {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

// Also sends a host name as SNI, which RFC 6066 forbids for an IP address.
bool ExpectHost(const std::string& host, SSL* ssl) {
  X509_VERIFY_PARAM* const checks = SSL_get0_param(ssl);
  if (X509_VERIFY_PARAM_set1_ip_asc(checks, host.c_str()) == 1) return true;
  return X509_VERIFY_PARAM_set1_host(checks, host.data(), host.size()) == 1 &&
         SSL_set_tlsext_host_name(ssl, host.c_str()) == 1;
}

}  // namespace

TlsSession::TlsSession(SSL_CTX* context, bool accepts, const std::string& host)
    : ssl_(SSL_new(context)), arrived_(BIO_new(BIO_s_mem())), sent_(BIO_new(BIO_s_mem())) {
  CHECK(ssl_ != nullptr && arrived_ != nullptr && sent_ != nullptr);
  BIO_set_mem_eof_return(arrived_, -1);  // Empty is not the end.
  SSL_set_bio(ssl_, arrived_, sent_);
  if (accepts) {
    SSL_set_accept_state(ssl_);
  } else if (!host.empty() && !ExpectHost(host, ssl_)) {
    state_ = State::kFailed;
    error_ = TakeReason();
  } else {
    SSL_set_connect_state(ssl_);
    ForgetOthersErrors();
    Follow(SSL_do_handshake(ssl_));
  }
}

TlsSession::~TlsSession() { SSL_free(ssl_); }

void TlsSession::Take(std::string_view arrived) {
  if (state_ == State::kFailed || arrived.empty()) return;
  const int taken = BIO_write(arrived_, arrived.data(), static_cast<int>(arrived.size()));
  CHECK_EQ(taken, static_cast<int>(arrived.size()));
  drained_ = false;
}

size_t TlsSession::Read(absl::Span<char> space) {
  if (drained_ || state_ == State::kFailed || state_ == State::kEnded) {
    drained_ = true;
    return 0;
  }
  size_t bytes = 0;
  ForgetOthersErrors();
  Follow(SSL_read_ex(ssl_, space.data(), space.size(), &bytes));
  // The beginning of a record is pending, too.
  drained_ = bytes == 0 || (SSL_has_pending(ssl_) == 0 && BIO_pending(arrived_) == 0);
  return bytes;
}

bool TlsSession::Write(std::string_view bytes) {
  if (state_ != State::kOpen) return false;
  output_.reserve(output_.size() + bytes.size() +
                  bytes.size() / 64);  // With the records' overhead.
                                       // A BIO never shrinks, so it gets one record at a time.
  for (size_t written = 0; !bytes.empty(); bytes.remove_prefix(written)) {
    const std::string_view record = bytes.substr(0, SSL3_RT_MAX_PLAIN_LENGTH);
    ForgetOthersErrors();
    const int result = SSL_write_ex(ssl_, record.data(), record.size(), &written);
    Follow(result);
    if (result <= 0) return false;
  }
  return true;
}

void TlsSession::Close() {
  if (state_ != State::kOpen) return;
  ForgetOthersErrors();
  Follow(SSL_shutdown(ssl_) < 0 ? 0 : 1);
}

// `result` is positive after a success.
void TlsSession::Follow(int result) {
  if (result <= 0) {
    const int why = SSL_get_error(ssl_, result);
    if (why == SSL_ERROR_ZERO_RETURN) {
      state_ = State::kEnded;
    } else if (why != SSL_ERROR_WANT_READ) {
      error_ = TakeReason();
      if (const long verdict = SSL_get_verify_result(ssl_); verdict != X509_V_OK) {
        error_.append(": ").append(X509_verify_cert_error_string(verdict));
      }
      state_ = State::kFailed;
    }
  }
  if (state_ == State::kShakesHands && SSL_is_init_finished(ssl_)) state_ = State::kOpen;
  Collect();
}

void TlsSession::Collect() {
  const auto bytes = static_cast<int>(BIO_pending(sent_));
  if (bytes == 0) return;
  output_.resize(output_.size() + bytes);
  CHECK_EQ(BIO_read(sent_, output_.data() + output_.size() - bytes, bytes), bytes);
}

}  // namespace slotmesh::node
