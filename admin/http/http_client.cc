#include "admin/http/http_client.h"

#include <algorithm>
#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;
using ReplyParser = http::response_parser<http::string_body>;

constexpr absl::Duration kCancelPollPeriod = absl::Milliseconds(50);
constexpr size_t kReadBytes = 256 << 10;
constexpr uint32_t kHeaderBytesMax = 64 << 10;

// Runs each operation asynchronously, because Asio's blocking calls have no timeout.
class AsioClient final : public HttpClient {
 public:
  explicit AsioClient(Options options) : options_(std::move(options)) {}

  absl::Status LoadAuthorities();
  absl::StatusOr<HttpReply> Send(const Request& request) override;

 private:
  // The completion handler of every operation.
  struct Completion {
    void operator()(error_code error, size_t bytes = 0) const {
      self->result_ = error;
      self->transferred_ = bytes;
    }
    void operator()(error_code error, const tcp::endpoint&) const { (*this)(error); }

    AsioClient* self;
  };

  error_code AwaitCompletion();
  error_code Connect();
  error_code Write(std::string_view bytes);
  error_code Read(ReplyParser& parser);
  error_code Exchange(const std::string& head, const Request& request, HttpReply* reply);

  const Options options_;
  asio::io_context io_;
  asio::ssl::context tls_{asio::ssl::context::tls_client};
  std::optional<asio::ssl::stream<tcp::socket>> stream_;  // Absent without a connection.
  error_code result_;
  size_t transferred_ = 0;
};

absl::Status AsioClient::LoadAuthorities() {
  if (!options_.tls) return absl::OkStatus();
  error_code error;
  if (options_.ca_file.empty()) {
    tls_.set_default_verify_paths(error);
  } else {
    tls_.load_verify_file(options_.ca_file, error);
  }
  if (error) {
    return absl::FailedPreconditionError(
        StrCat("cannot read the certificates in ", options_.ca_file, ": ", error.message()));
  }
  // Kubernetes allows an intermediate authority in that file, without its root.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(tls_.native_handle()), X509_V_FLAG_PARTIAL_CHAIN);
  return absl::OkStatus();
}

error_code AsioClient::AwaitCompletion() {
  io_.restart();
  error_code cause = asio::error::timed_out;
  for (absl::Duration waited; waited < options_.timeout; waited += kCancelPollPeriod) {
    io_.run_for(absl::ToChronoMilliseconds(kCancelPollPeriod));
    if (io_.stopped()) return result_;
    if (options_.cancelled == nullptr || !options_.cancelled()) continue;
    cause = asio::error::operation_aborted;
    break;
  }
  error_code ignored;
  stream_->next_layer().close(ignored);
  io_.run();  // The aborted operation must finish before its stream is destroyed.
  return cause;
}

error_code AsioClient::Connect() {
  error_code error;
  const auto endpoints = tcp::resolver(io_).resolve(options_.host, options_.port, error);
  if (error) return error;
  stream_.emplace(io_, tls_);
  asio::async_connect(stream_->next_layer(), endpoints, Completion{this});
  error = AwaitCompletion();
  if (!error) stream_->next_layer().set_option(tcp::no_delay(true), error);
  if (error || !options_.tls) return error;
  stream_->set_verify_mode(asio::ssl::verify_peer);
  stream_->set_verify_callback(asio::ssl::host_name_verification(options_.host));
  error_code not_an_address;
  asio::ip::make_address(options_.host, not_an_address);
  // RFC 6066 allows only host names in the server name indication.
  if (not_an_address) SSL_set_tlsext_host_name(stream_->native_handle(), options_.host.c_str());
  stream_->async_handshake(asio::ssl::stream_base::client, Completion{this});
  return AwaitCompletion();
}

error_code AsioClient::Write(std::string_view bytes) {
  for (; !bytes.empty(); bytes.remove_prefix(transferred_)) {
    const asio::const_buffer buffer(bytes.data(), bytes.size());
    if (options_.tls) {
      stream_->async_write_some(buffer, Completion{this});
    } else {
      stream_->next_layer().async_write_some(buffer, Completion{this});
    }
    if (const error_code error = AwaitCompletion()) return error;
  }
  return {};
}

error_code AsioClient::Read(ReplyParser& parser) {
  boost::beast::flat_buffer received;
  while (!parser.is_done()) {
    const asio::mutable_buffer room = received.prepare(kReadBytes);
    if (options_.tls) {
      stream_->async_read_some(room, Completion{this});
    } else {
      stream_->next_layer().async_read_some(room, Completion{this});
    }
    error_code error = AwaitCompletion();
    if (error == asio::error::eof && parser.got_some()) parser.put_eof(error);
    if (error) return error;
    received.commit(transferred_);
    while (!error && received.size() > 0 && !parser.is_done()) {
      received.consume(parser.put(received.data(), error));
    }
    if (error && error != http::error::need_more) return error;
  }
  return {};
}

error_code AsioClient::Exchange(const std::string& head, const Request& request, HttpReply* reply) {
  error_code error = stream_.has_value() ? error_code() : Connect();
  bool keeps_connection = false;
  if (!error) {
    error_code unsent = Write(head);
    if (!unsent) unsent = Write(request.body);
    ReplyParser parser;
    parser.header_limit(kHeaderBytesMax);
    parser.body_limit(request.reply_bytes_max);
    // A server that refuses a request may close the connection before it has read the body.
    error = Read(parser);
    if (error && unsent) error = unsent;
    if (!error) {
      keeps_connection = !unsent && parser.keep_alive();
      *reply = {.status = static_cast<int>(parser.get().result_int()),
                .body = std::move(parser.get().body())};
      for (const auto& field : parser.get()) {
        reply->headers[absl::AsciiStrToLower(std::string(field.name_string()))] =
            std::string(field.value());
      }
    }
  }
  if (!keeps_connection) stream_.reset();
  return error;
}

absl::StatusOr<HttpReply> AsioClient::Send(const Request& request) {
  std::string head = StrCat(request.method, " ", request.target, " HTTP/1.1\r\n");
  for (const auto& [name, value] : request.headers) {
    if (std::any_of(value.begin(), value.end(), absl::ascii_iscntrl)) {
      return absl::InvalidArgumentError(StrCat("the header ", name, " has a control character"));
    }
    head += StrCat(name, ": ", value, "\r\n");
  }
  if (request.method == "PUT") head += StrCat("content-length: ", request.body.size(), "\r\n");
  head += "user-agent: slotmesh\r\n\r\n";
  HttpReply reply;
  const bool reused = stream_.has_value();
  error_code error = Exchange(head, request, &reply);
  const bool closed =
      error && error != asio::error::timed_out && error != asio::error::operation_aborted;
  // Servers close idle connections.
  if (closed && reused) error = Exchange(head, request, &reply);
  if (!error) return reply;
  const bool untrusted = error.category() == asio::error::get_ssl_category() &&
                         ERR_GET_REASON(error.value()) == SSL_R_CERTIFICATE_VERIFY_FAILED;
  return untrusted ? absl::FailedPreconditionError(error.message())
                   : absl::UnavailableError(error.message());
}

}  // namespace

absl::StatusOr<std::unique_ptr<HttpClient>> HttpClient::Make(Options options) {
  auto client = std::make_unique<AsioClient>(std::move(options));
  if (absl::Status loaded = client->LoadAuthorities(); !loaded.ok()) return loaded;
  return client;
}

}  // namespace slotmesh::admin
