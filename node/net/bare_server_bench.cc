// A server without an engine: it reads, parses and sends like a node, and its replies are fixed.
// `e2e/bench --threads --rows bare` runs it to show how much of a request's cost is the sockets'.
//
//   bare_server_bench --port PORT
//
// It listens on loopback and ignores further arguments. A GET returns as many bytes as the number
// at the start of its key says, or 8. Other commands of the benchmark get OK.
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <cstdint>
#include <cstdio>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "node/net/poller.h"
#include "node/net/socket_stream.h"
#include "node/resp/output_buffer.h"
#include "node/resp/parser.h"
#include "node/resp/reply.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

constexpr size_t kShortValueBytes = 8;
constexpr size_t kValueBytesMax = 1'000'000;

size_t LeadingNumber(std::string_view text, size_t otherwise) {
  std::from_chars(text.data(), text.data() + text.size(), otherwise);
  return otherwise;
}

class BareConnection final : public Poller::Watcher {
 public:
  // Takes ownership of the descriptor.
  BareConnection(Poller& poller, int descriptor, std::shared_ptr<const std::string> value)
      : poller_(poller),
        descriptor_(descriptor),
        stream_(descriptor, /*tls=*/nullptr),
        value_(std::move(value)) {
    CHECK(poller.Add(descriptor, *this));
  }
  ~BareConnection() { close(descriptor_); }
  BareConnection(const BareConnection&) = delete;
  BareConnection& operator=(const BareConnection&) = delete;

  bool ended() const { return ended_; }

  void OnReady(Poller::Ready ready) override {
    ended_ = ended_ || ready.hung_up;
    if (ready.readable) Read();
    Send();
  }

 private:
  void Read() {
    do {
      const ssize_t bytes = stream_.Receive(parser_.PrepareRead());
      if (bytes <= 0) return;
      parser_.CommitRead(static_cast<size_t>(bytes));
      parser_.Parse(&batch_, /*max_requests=*/SIZE_MAX);
      for (size_t i = 0; i < batch_.size(); ++i) Answer(batch_.args(i));
    } while (!stream_.emptied());
  }

  void Answer(Args args) {
    if (args[0] == "GET" && args.size() == 2) {
      const size_t bytes = LeadingNumber(args[1], kShortValueBytes);
      const std::string_view value = std::string_view(*value_).substr(0, bytes);
      if (value.size() < OutputBuffer::kAttachMin) return reply_.Bulk(value);
      return reply_.BulkShared(value_, value);
    }
    // redis-benchmark asks for two directives before it starts.
    if (args[0] == "CONFIG") return reply_.BulkStrings(Args({args.back(), ""}));
    output_.Append(args[0] == "PING" ? "+PONG\r\n" : "+OK\r\n");
  }

  void Send() {
    while (!output_.empty()) {
      std::array<std::string_view, OutputBuffer::kPartsMax> parts;
      std::array<iovec, OutputBuffer::kPartsMax> pieces;
      const size_t count = output_.Peek(absl::MakeSpan(parts));
      for (size_t i = 0; i < count; ++i) {
        pieces[i] = {const_cast<char*>(parts[i].data()), parts[i].size()};
      }
      const ssize_t sent = stream_.Send({pieces.data(), count});
      if (sent <= 0) break;
      output_.Consume(static_cast<size_t>(sent));
    }
    if (awaits_room_ == !output_.empty()) return;
    awaits_room_ = !awaits_room_;
    poller_.WatchRoom(descriptor_, *this, awaits_room_);
  }

  Poller& poller_;
  const int descriptor_;
  SocketStream stream_;
  const std::shared_ptr<const std::string> value_;
  RequestParser parser_;
  RequestBatch batch_;
  OutputBuffer output_;
  Reply reply_{&output_};
  bool awaits_room_ = false;
  bool ended_ = false;
};

class BareServer final : private Poller::Watcher {
 public:
  explicit BareServer(uint16_t port) {
    const sockaddr_in address{
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const int on = 1;
    setsockopt(listener_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    setsockopt(listener_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));  // Clients inherit it.
    CHECK_EQ(bind(listener_, reinterpret_cast<const sockaddr*>(&address), sizeof(address)), 0);
    CHECK_EQ(listen(listener_, SOMAXCONN), 0);
    CHECK(poller_.Add(listener_, *this));
  }

  [[noreturn]] void Run() {
    while (true) {
      poller_.Wait();
      if (std::exchange(has_new_clients_, false)) Accept();
    }
  }

 private:
  void OnReady(Poller::Ready /*ready*/) override { has_new_clients_ = true; }

  void Accept() {
    connections_.remove_if([](const BareConnection& one) { return one.ended(); });
    for (int socket = 0; (socket = accept4(listener_, nullptr, nullptr, SOCK_NONBLOCK)) >= 0;) {
      connections_.emplace_back(poller_, socket, value_);
    }
  }

  Poller poller_;
  const int listener_ = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  const std::shared_ptr<const std::string> value_ =
      std::make_shared<std::string>(kValueBytesMax, 'x');
  std::list<BareConnection> connections_;
  bool has_new_clients_ = false;
};

}  // namespace
}  // namespace slotmesh::node

int main(int count, char** words) {
  if (count < 3 || std::string_view(words[1]) != "--port") {
    std::fputs("usage: bare_server_bench --port PORT\n", stderr);
    return 2;
  }
  slotmesh::node::BareServer(static_cast<uint16_t>(slotmesh::node::LeadingNumber(words[2], 0)))
      .Run();
}
