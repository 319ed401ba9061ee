#include "admin/http/https_get.h"

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>
#include <utility>

#include "slots/host_port.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

// A chain of asynchronous operations, because Asio's blocking calls have no timeout.
class Exchange {
 public:
  Exchange(const HttpsRequest& request, const std::string& authority, asio::ssl::context& tls)
      : stream_(io_, tls), request_(http::verb::get, request.path, /*version=*/11) {
    stream_.set_verify_mode(asio::ssl::verify_peer);
    stream_.set_verify_callback(asio::ssl::host_name_verification(request.host));
    error_code not_an_address;
    asio::ip::make_address(request.host, not_an_address);
    // RFC 6066 allows only host names in the server name indication.
    if (not_an_address) SSL_set_tlsext_host_name(stream_.native_handle(), request.host.c_str());
    request_.set(http::field::host, authority);
    request_.set(http::field::authorization, "Bearer " + request.bearer_token);
    request_.set(http::field::accept, "application/json");
    request_.set(http::field::user_agent, "slotmesh");
    parser_.body_limit(kHttpsBodyBytesMax);
  }

  error_code Run(const HttpsRequest& request) {
    error_code error;
    const auto endpoints = tcp::resolver(io_).resolve(request.host, request.port, error);
    if (error) return error;
    asio::async_connect(stream_.next_layer(), endpoints, Then(&Exchange::ShakeHands));
    io_.run_for(absl::ToChronoMilliseconds(request.timeout));
    return result_;
  }

  HttpsReply TakeReply() {
    return {static_cast<int>(parser_.get().result_int()), std::move(parser_.get().body())};
  }

 private:
  // A completion handler that continues with `next`, or ends the chain at an error.
  struct Continuation {
    template <typename... Ignored>
    void operator()(error_code error, const Ignored&...) const {
      if (error) {
        self->result_ = error;
      } else {
        (self->*next)();
      }
    }

    Exchange* self;
    void (Exchange::*next)();
  };
  Continuation Then(void (Exchange::*next)()) { return {this, next}; }

  void ShakeHands() {
    stream_.async_handshake(asio::ssl::stream_base::client, Then(&Exchange::Write));
  }
  void Write() { http::async_write(stream_, request_, Then(&Exchange::Read)); }
  void Read() { http::async_read(stream_, buffer_, parser_, Then(&Exchange::Finish)); }
  void Finish() { result_ = {}; }

  asio::io_context io_;
  asio::ssl::stream<tcp::socket> stream_;
  http::request<http::empty_body> request_;
  boost::beast::flat_buffer buffer_;
  http::response_parser<http::string_body> parser_;
  error_code result_ = asio::error::timed_out;
};

}  // namespace

absl::StatusOr<HttpsReply> HttpsGet(const HttpsRequest& request) {
  asio::ssl::context tls(asio::ssl::context::tls_client);
  error_code error;
  tls.load_verify_file(request.ca_file, error);
  if (error) {
    return absl::FailedPreconditionError(
        StrCat("cannot read the certificates in ", request.ca_file, ": ", error.message()));
  }
  // Kubernetes allows an intermediate authority in that file, without its root.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(tls.native_handle()), X509_V_FLAG_PARTIAL_CHAIN);
  const std::string authority = JoinHostPort(request.host, request.port);
  Exchange exchange(request, authority, tls);
  error = exchange.Run(request);
  if (!error) return exchange.TakeReply();
  return absl::UnavailableError(
      StrCat("GET https://", authority, request.path, " failed: ", error.message()));
}

}  // namespace slotmesh::admin
