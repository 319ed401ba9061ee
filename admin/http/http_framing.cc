#include "admin/http/http_framing.h"

#include <array>
#include <boost/beast/http.hpp>
#include <sstream>
#include <utility>

#include "node/tls/tls.h"

namespace slotmesh::admin {
namespace {

namespace http = boost::beast::http;

constexpr char kTlsHandshakeRecord = 22;  // RFC 8446, section 5.1.
// A page loads only this server's files, and its scripts cannot turn a text into markup.
constexpr char kContentPolicy[] =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types 'none'";

std::string HeaderOf(const HttpResponse& answer, bool keep) {
  http::response<http::empty_body> response;
  response.result(static_cast<unsigned>(answer.status));
  response.set(http::field::content_type, answer.content_type);
  response.set(http::field::server, "slotmesh");
  response.set(http::field::cache_control, "no-store");
  response.set("X-Content-Type-Options", "nosniff");
  response.set("Content-Security-Policy", kContentPolicy);
  response.set("Referrer-Policy", "no-referrer");
  if (answer.status == 405) response.set(http::field::allow, "GET, HEAD");
  if (answer.status == 401) {
    response.set(http::field::www_authenticate, "Basic realm=\"slotmesh\", charset=\"UTF-8\"");
  }
  response.keep_alive(keep);
  response.content_length(answer.body.size());
  std::ostringstream text;
  text << response.base();
  return text.str();
}

HttpResponse ResponseToBadRequest(const boost::system::error_code& error) {
  if (error == http::error::header_limit)
    return {.status = 431, .body = "request header too long\n"};
  if (error && error != http::error::body_limit)
    return {.status = 400, .body = "malformed request\n"};
  return {.status = 413, .body = "no request body, please\n"};
}

}  // namespace

HttpFraming::HttpFraming(const node::Tls* tls) : tls_(tls) {}
HttpFraming::~HttpFraming() = default;

void HttpFraming::Receive(std::string_view bytes) {
  const node::Tls* const tls = std::exchange(tls_, nullptr);
  if (tls != nullptr && bytes.starts_with(kTlsHandshakeRecord)) session_ = tls->AcceptHttp();
  if (session_ == nullptr) {
    input_ += bytes;
    return;
  }
  session_->Take(bytes);
  std::array<char, 4096> plain{};
  while (const size_t size = session_->Read(absl::MakeSpan(plain)))
    input_.append(plain.data(), size);
  using State = node::TlsSession::State;
  ended_ |= session_->state() == State::kFailed || session_->state() == State::kEnded;
}

std::optional<HttpRequest> HttpFraming::Next() {
  while (!ended_ && !input_.empty()) {
    http::request_parser<http::empty_body> parser;
    parser.header_limit(kHttpHeaderBytesMax);
    parser.body_limit(0);
    boost::system::error_code error;
    const size_t size = parser.put(boost::asio::buffer(input_), error);
    if (error == http::error::need_more) break;
    const auto& request = parser.get();
    head_ = request.method() == http::verb::head;
    if (error || !parser.is_done()) {
      Respond(ResponseToBadRequest(error), /*keep=*/false);
      break;
    }
    input_.erase(0, size);
    keep_alive_ = request.keep_alive() && ++requests_ < kHttpRequestsMax;
    if (!head_ && request.method() != http::verb::get) {
      Respond({.status = 405, .body = "GET and HEAD only\n"}, /*keep=*/true);
      continue;
    }
    const std::string target(request.target());
    const size_t mark = target.find('?');
    return HttpRequest{target.substr(0, mark),
                       mark == std::string::npos ? "" : target.substr(mark + 1),
                       std::string(request[http::field::authorization])};
  }
  return std::nullopt;
}

void HttpFraming::Respond(HttpResponse answer, bool keep) {
  if (answer.make_body != nullptr) answer.body = answer.make_body();
  ended_ |= !keep || !keep_alive_;
  output_ += HeaderOf(answer, !ended_);
  if (!head_) output_ += answer.body;
  if (session_ == nullptr) return;
  ended_ |= !session_->Write(std::exchange(output_, {}));
  if (ended_) session_->Close();
}

std::string HttpFraming::TakeOutput() {
  return std::exchange(session_ != nullptr ? session_->output() : output_, {});
}

}  // namespace slotmesh::admin
