#include "admin/http/curl_session.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <memory>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/ascii.h"
#include "admin/http/curl_library.h"
#include "slots/base/check.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr int64_t kTransferBufferBytes = 256 << 10;
constexpr size_t kReplyHeaderBytesMax = 64 << 10;

// The archive's libcurl knows only Debian's path. Null if the system has no bundle.
const char* SystemCaBundle() {
  const char* const chosen = std::getenv("SSL_CERT_FILE");
  for (const char* const path : {chosen,
                                 "/etc/ssl/certs/ca-certificates.crt",  // Debian
                                 "/etc/pki/tls/certs/ca-bundle.crt",    // Red Hat, Amazon Linux
                                 "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora
                                 "/etc/ssl/ca-bundle.pem",                             // SUSE
                                 "/etc/ssl/cert.pem", "/usr/lib/ssl/cert.pem"}) {
    if (path != nullptr && access(path, R_OK) == 0) return path;
  }
  return nullptr;
}

// Discards this thread's SIGPIPE. With CURLOPT_NOSIGNAL, libcurl leaves that to its caller.
class SigpipeShield {
 public:
  SigpipeShield() {
    sigemptyset(&sigpipe_);
    sigaddset(&sigpipe_, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &sigpipe_, &before_);
  }
  ~SigpipeShield() {
    const timespec no_wait{};
    sigtimedwait(&sigpipe_, nullptr, &no_wait);
    if (sigismember(&before_, SIGPIPE) == 0) pthread_sigmask(SIG_UNBLOCK, &sigpipe_, nullptr);
  }

 private:
  sigset_t sigpipe_{};
  sigset_t before_{};
};

// The state of one request, for libcurl's callbacks.
struct CurlTransfer {
  const HttpCall& call;
  const std::function<bool()>& cancelled;
  HttpReply reply = {};
  size_t header_bytes = 0;
  std::array<char, CURL_ERROR_SIZE> error = {};
};

size_t OnReplyHeader(char* bytes, size_t /*one*/, size_t size, void* context) {
  CurlTransfer& transfer = *static_cast<CurlTransfer*>(context);
  transfer.header_bytes += size;
  if (transfer.header_bytes > kReplyHeaderBytesMax) return 0;
  const absl::string_view line(bytes, size);
  if (absl::StartsWith(line, "HTTP/")) {
    transfer.reply.headers.clear();  // They were those of a 1xx reply or of a proxy.
  } else if (const size_t colon = line.find(':'); colon != line.npos) {
    transfer.reply.headers[absl::AsciiStrToLower(line.substr(0, colon))] =
        std::string(absl::StripAsciiWhitespace(line.substr(colon + 1)));
  }
  return size;
}

size_t OnReplyBody(char* bytes, size_t /*one*/, size_t size, void* context) {
  CurlTransfer& transfer = *static_cast<CurlTransfer*>(context);
  if (transfer.reply.body.size() + size > transfer.call.reply_bytes_max) return 0;
  transfer.reply.body.append(bytes, size);
  return size;
}

int OnTransferProgress(void* context, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return static_cast<CurlTransfer*>(context)->cancelled() ? 1 : 0;
}

int OnNewSocket(void* /*context*/, curl_socket_t socket, curlsocktype /*purpose*/) {
  fcntl(socket, F_SETFD, FD_CLOEXEC);
  return CURL_SOCKOPT_OK;
}

class CurlSession {
 public:
  CurlSession(const CurlLibrary& curl, std::function<bool()> cancelled)
      : curl_(curl), cancelled_(std::move(cancelled)), handle_(curl.easy_init()) {
    CHECK(handle_ != nullptr);
  }
  ~CurlSession() {
    const SigpipeShield shield;
    curl_.easy_cleanup(handle_);
  }
  CurlSession(const CurlSession&) = delete;
  CurlSession& operator=(const CurlSession&) = delete;

  absl::StatusOr<HttpReply> Send(const HttpCall& call);

 private:
  // libcurl copies texts, except the body. A number must have the type long.
  template <typename Value>
  void Set(CURLoption option, Value value) {
    curl_.easy_setopt(handle_, option, value);
  }
  void SetRequest(const HttpCall& call);
  void SetTransport(const HttpTransport& transport);
  void SetCallbacks(CurlTransfer* transfer);
  absl::Status Failure(CURLcode code, const CurlTransfer& transfer) const;

  const CurlLibrary curl_;
  const std::function<bool()> cancelled_;
  CURL* const handle_;
};

void CurlSession::SetRequest(const HttpCall& call) {
  Set(CURLOPT_URL, call.url.Text().c_str());
  Set(CURLOPT_PATH_AS_IS, 1L);  // A signature covers the path.
  Set(CURLOPT_HTTP_VERSION, int64_t{CURL_HTTP_VERSION_1_1});
  Set(CURLOPT_USERAGENT, "slotmesh");
  Set(CURLOPT_CUSTOMREQUEST, call.method.c_str());
  if (call.method == "PUT" || call.method == "POST") {
    // libcurl can send such a body again if the server has closed an idle connection.
    Set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(call.body.size()));
    Set(CURLOPT_POSTFIELDS, call.body.empty() ? "" : call.body.data());
  }
  const int64_t seconds =
      std::max<int64_t>(1, absl::ToInt64Seconds(absl::Ceil(call.timeout, absl::Seconds(1))));
  Set(CURLOPT_CONNECTTIMEOUT, seconds);
  Set(CURLOPT_LOW_SPEED_TIME, seconds);
  Set(CURLOPT_LOW_SPEED_LIMIT, 1L);
  Set(CURLOPT_BUFFERSIZE, kTransferBufferBytes);
  Set(CURLOPT_UPLOAD_BUFFERSIZE, kTransferBufferBytes);
  Set(CURLOPT_NOSIGNAL, 1L);
}

void CurlSession::SetTransport(const HttpTransport& transport) {
  const char* const bundle = SystemCaBundle();
  Set(CURLOPT_PROXY, transport.proxy.c_str());
  Set(CURLOPT_NOPROXY, transport.no_proxy.c_str());
  Set(CURLOPT_PROXY_CAINFO, bundle);
  Set(CURLOPT_CAINFO, transport.ca_file.empty() ? bundle : transport.ca_file.c_str());
  if (!transport.ca_file.empty()) {
    Set<const char*>(CURLOPT_CAPATH, nullptr);
  } else if (const char* const folder = std::getenv("SSL_CERT_DIR"); folder && *folder != '\0') {
    Set(CURLOPT_CAPATH, folder);
  }
}

void CurlSession::SetCallbacks(CurlTransfer* transfer) {
  Set(CURLOPT_ERRORBUFFER, transfer->error.data());
  Set(CURLOPT_HEADERFUNCTION, &OnReplyHeader);
  Set(CURLOPT_HEADERDATA, transfer);
  Set(CURLOPT_WRITEFUNCTION, &OnReplyBody);
  Set(CURLOPT_WRITEDATA, transfer);
  Set(CURLOPT_XFERINFOFUNCTION, &OnTransferProgress);
  Set(CURLOPT_XFERINFODATA, transfer);
  Set(CURLOPT_NOPROGRESS, 0L);
  Set(CURLOPT_SOCKOPTFUNCTION, &OnNewSocket);
}

absl::Status CurlSession::Failure(CURLcode code, const CurlTransfer& transfer) const {
  const HttpTransport& transport = transfer.call.transport;
  std::string cause = transfer.error.data();
  // libcurl quotes a malformed proxy with its password. It also quotes the time of a failed
  // connection, which would make each retry look like a new error.
  if (cause.empty() || absl::StrContains(cause, '@') || code == CURLE_COULDNT_CONNECT ||
      code == CURLE_OPERATION_TIMEDOUT) {
    cause = curl_.easy_strerror(code);
  }
  switch (code) {
    case CURLE_PEER_FAILED_VERIFICATION:
      return absl::UnauthenticatedError(StrCat("certificate verify failed (", cause, ")"));
    case CURLE_SSL_CACERT_BADFILE:
      return absl::FailedPreconditionError(
          StrCat("cannot read the certificates in ",
                 transport.ca_file.empty() ? "the system's bundle" : transport.ca_file));
    case CURLE_WRITE_ERROR:
      return absl::FailedPreconditionError("the reply is too large");
    default:
      return absl::UnavailableError(cause + (transport.proxy.empty() ? "" : " (a proxy is set)"));
  }
}

absl::StatusOr<HttpReply> CurlSession::Send(const HttpCall& call) {
  CurlTransfer transfer{.call = call, .cancelled = cancelled_};
  curl_slist* lines = nullptr;
  const absl::Cleanup reset = [&] {
    curl_.easy_reset(handle_);
    curl_.slist_free_all(lines);
  };
  HttpHeaders headers = call.headers;
  headers.try_emplace("content-type");  // An empty value removes the header that libcurl adds.
  for (const auto& [name, value] : headers) {
    if (std::ranges::any_of(value, absl::ascii_iscntrl))
      return absl::FailedPreconditionError(StrCat("the header ", name, " has a control character"));
    lines = curl_.slist_append(lines, StrCat(name, value.empty() ? ":" : ": ", value).c_str());
  }
  Set(CURLOPT_HTTPHEADER, lines);
  SetRequest(call);
  SetTransport(call.transport);
  SetCallbacks(&transfer);
  const SigpipeShield shield;
  const CURLcode code = curl_.easy_perform(handle_);
  if (code != CURLE_OK) return Failure(code, transfer);
  int64_t status = 0;
  curl_.easy_getinfo(handle_, CURLINFO_RESPONSE_CODE, &status);
  transfer.reply.status = static_cast<int>(status);
  return std::move(transfer.reply);
}

}  // namespace

absl::StatusOr<HttpSend> OpenCurlSession(std::function<bool()> cancelled) {
  ASSIGN_OR_RETURN(const CurlLibrary curl, CurlLibrary::Load());
  const auto session = std::make_shared<CurlSession>(curl, std::move(cancelled));
  return HttpSend([session](const HttpCall& call) { return session->Send(call); });
}

}  // namespace slotmesh::admin
