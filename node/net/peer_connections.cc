#include "node/net/peer_connections.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <array>
#include <chrono>
#include <deque>
#include <utility>

#include "boost/asio/buffer.hpp"
#include "boost/asio/ip/tcp.hpp"
#include "boost/asio/post.hpp"
#include "boost/asio/steady_timer.hpp"
#include "node/engine/slice_budget.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using boost::asio::ip::tcp;
using Error = boost::system::error_code;

constexpr size_t kPeerEncryptedAtOnceMax = 2 << 20;
constexpr int64_t kPeerReadNanos = 500'000;
constexpr std::chrono::milliseconds kSilenceCheck(500);

// True if the kernel has sent a segment twice more in vain, and has had no acknowledgement for
// `millis`. Unlike TCP_USER_TIMEOUT, this spares a process that is only too busy to read.
bool IsUnacknowledged(int descriptor, int64_t millis) {
  tcp_info info{};
  socklen_t size = sizeof(info);
  if (getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return false;
  return info.tcpi_retransmits + info.tcpi_probes >= 2 && info.tcpi_last_ack_recv >= millis;
}

class Link : public std::enable_shared_from_this<Link> {
 public:
  Link(boost::asio::io_context& io, const SocketKind& kind, const PeerTls& tls, Clock* clock,
       PeerConnection::Listener& listener)
      : resolver_(io),
        socket_(io),
        timer_(io),
        kind_(kind),
        encryption_(tls),
        clock_(clock),
        listener_(&listener) {}

  // From `source`, an address of this machine, unless it is empty.
  void Open(const std::string& host, uint16_t port, std::string source) {
    source_ = std::move(source);
    name_ = StrCat(host, ":", port);
    resolver_.async_resolve(
        host, StrCat(port),
        [self = shared_from_this()](const Error& error, const tcp::resolver::results_type& found) {
          if (error) return self->Closed();
          if (self->listener_ == nullptr) return;
          self->untried_.assign(found.begin(), found.end());
          self->Connect();
        });
  }
  void EndAfterSilence(const int64_t& millis) {
    timer_.expires_after(kSilenceCheck);
    timer_.async_wait([self = shared_from_this(), &millis](const Error&) {
      if (self->listener_ == nullptr) return;
      if (!IsUnacknowledged(self->socket_.native_handle(), millis)) {
        return self->EndAfterSilence(millis);
      }
      // The kernel must not deliver the unsent bytes after those of a newer connection.
      Error ignored;
      self->socket_.set_option(tcp::socket::linger(true, 0), ignored);
      self->Closed();
    });
  }
  void Send(std::string bytes) {
    if (waiting_.empty()) {
      waiting_ = std::move(bytes);
    } else {
      waiting_ += bytes;
    }
    if (!writing_) Write();
  }
  void SetReading(bool on) {
    paused_ = !on;
    if (paused_) budget_.Pause();
    if (connected_) Read();
  }
  void EndSending() {
    waiting_.clear();
    clear_.clear();
    ended_ = true;
    Error ignored;
    socket_.shutdown(tcp::socket::shutdown_send, ignored);
  }
  // Nothing is reported any more.
  void Drop() {
    listener_ = nullptr;
    resolver_.cancel();
    timer_.cancel();
    Error ignored;
    socket_.close(ignored);
  }

 private:
  // To the addresses of the name one after the other, until one answers.
  void Connect() {
    while (!untried_.empty()) {
      const tcp::endpoint there = untried_.front();
      untried_.pop_front();
      if (!OpenFor(there.protocol())) continue;
      return socket_.async_connect(there, [self = shared_from_this()](const Error& error) {
        if (self->listener_ == nullptr) return;
        if (error) return self->Connect();
        self->Connected();
      });
    }
    Closed();
  }

  // False if the socket cannot reach addresses of that family.
  bool OpenFor(const tcp& protocol) {
    Error error;
    socket_.close(error);
    error = OpenSocket(protocol.family(), kind_, socket_);
    if (error || source_.empty()) return !error;
    const tcp::endpoint here(boost::asio::ip::make_address(source_, error), 0);
    if (!error) socket_.bind(here, error);
    return !error;
  }

  void Connected() {
    Error ignored;
    socket_.set_option(tcp::no_delay(true), ignored);
    connected_ = true;
    if (encryption_.begin) tls_ = encryption_.begin();
    Read();
    if (tls_ != nullptr) return Write();  // The handshake comes first.
    open_ = true;
    listener_->OnConnected();
  }

  void Read() {
    if (paused_ || std::exchange(reading_, true)) return;
    if (tls_ != nullptr && tls_->has_unread()) {
      return boost::asio::post(socket_.get_executor(),
                               [self = shared_from_this()] { self->OnRead(0); });
    }
    socket_.async_read_some(boost::asio::buffer(input_),
                            [self = shared_from_this()](const Error& error, size_t bytes) {
                              if (self->listener_ == nullptr) return;
                              if (error) return self->Closed();
                              self->OnRead(bytes);
                            });
  }

  // Delivers the bytes of `input_`, and then further ones until the slice ends.
  void OnRead(size_t bytes) {
    const auto now = [this] { return clock_ == nullptr ? 0 : clock_->MonotonicNanos(); };
    const int64_t begin_ns = now();
    const int64_t end_ns = begin_ns + budget_.Begin(begin_ns, kPeerReadNanos);
    while (Deliver({input_.data(), bytes}) && !paused_ && bytes == input_.size() &&
           clock_ != nullptr) {
      if (const int64_t now_ns = now(); now_ns >= end_ns) {
        budget_.ResumeAt(now_ns);
        break;
      }
      const ssize_t more =
          recv(socket_.native_handle(), input_.data(), input_.size(), MSG_DONTWAIT);
      if (more <= 0) break;  // The next asynchronous read reports an end.
      bytes = static_cast<size_t>(more);
    }
    reading_ = false;
    if (listener_ != nullptr) Read();
  }

  // Returns false if the link has ended.
  bool Deliver(std::string_view arrived) {
    if (tls_ == nullptr) {
      listener_->OnBytes(arrived);
    } else {
      if (!arrived.empty()) tls_->Take(arrived);
      Decrypt();
    }
    return listener_ != nullptr;
  }

  // Passes on what has arrived, and goes on with the handshake.
  void Decrypt() {
    std::array<char, 16384> clear;
    while (listener_ != nullptr && !paused_) {
      const size_t bytes = tls_->Read(absl::MakeSpan(clear));
      if (!open_ && tls_->state() == TlsSession::State::kOpen) {
        open_ = true;
        listener_->OnConnected();
        if (listener_ == nullptr) return;
      }
      if (bytes == 0) break;
      listener_->OnBytes({clear.data(), bytes});
    }
    if (listener_ == nullptr) return;
    if (tls_->state() == TlsSession::State::kFailed && encryption_.on_failure) {
      encryption_.on_failure(StrCat("TLS with ", name_, " failed: ", tls_->error()));
    }
    if (!writing_) Write();
    if (tls_->state() != TlsSession::State::kOpen && open_) return Closed();
    if (tls_->state() == TlsSession::State::kFailed) Closed();
  }

  // Takes what is to be sent next. It swaps, because assigning a short string would keep the memory
  // of a long one.
  void FillOutput() {
    writing_at_ = 0;
    if (tls_ == nullptr) {
      std::exchange(waiting_, std::string()).swap(output_);
      return;
    }
    if (clear_at_ == clear_.size()) {
      std::exchange(waiting_, std::string()).swap(clear_);
      clear_at_ = 0;
    }
    const std::string_view next =
        std::string_view(clear_).substr(clear_at_, kPeerEncryptedAtOnceMax);
    if (tls_->Write(next)) {
      encrypted_ = next.size();
      clear_at_ += next.size();
    }
    std::exchange(tls_->output(), std::string()).swap(output_);
  }

  void Write() {
    if (writing_at_ == output_.size()) FillOutput();
    writing_ = !output_.empty();
    if (!writing_) return;
    socket_.async_write_some(
        boost::asio::buffer(output_.data() + writing_at_, output_.size() - writing_at_),
        [self = shared_from_this()](const Error& error, size_t bytes) {
          self->writing_ = false;
          // The reader hears of the end, behind what the target has still said.
          if (error || self->ended_ || self->listener_ == nullptr) return;
          self->writing_at_ += bytes;
          const bool all = self->writing_at_ == self->output_.size();
          // Of an encrypted piece it is told when all of it has gone.
          if (self->tls_ != nullptr) bytes = all ? std::exchange(self->encrypted_, 0) : 0;
          self->Write();
          if (bytes > 0) self->listener_->OnSent(bytes);
        });
  }

  void Closed() {
    PeerConnection::Listener* const listener = std::exchange(listener_, nullptr);
    Drop();
    if (listener != nullptr) listener->OnClosed();
  }

  tcp::resolver resolver_;
  std::string source_;
  std::string name_;  // Of the other end.
  std::deque<tcp::endpoint> untried_;
  boost::asio::generic::stream_protocol::socket socket_;
  boost::asio::steady_timer timer_;
  const SocketKind kind_;
  const PeerTls& encryption_;
  Clock* const clock_;
  SliceBudget budget_{/*wait_per_work=*/1};
  std::unique_ptr<TlsSession> tls_;     // Null in clear text.
  PeerConnection::Listener* listener_;  // Null once it is not to be told any more.
  std::array<char, 65536> input_;
  std::string output_;  // Being written, from writing_at_ on.
  size_t writing_at_ = 0;
  std::string waiting_;
  std::string clear_;  // Being encrypted, from clear_at_ on.
  size_t clear_at_ = 0;
  size_t encrypted_ = 0;  // Bytes of clear_ that output_ has.
  bool connected_ = false;
  bool open_ = false;     // The listener knows.
  bool reading_ = false;  // Until its listener has been told.
  bool paused_ = false;
  bool writing_ = false;
  bool ended_ = false;
};

class Handle : public PeerConnection {
 public:
  Handle(std::shared_ptr<Link> link, std::shared_ptr<void> counted)
      : link_(std::move(link)), counted_(std::move(counted)) {}
  ~Handle() override { link_->Drop(); }
  void Send(std::string bytes) override { link_->Send(std::move(bytes)); }
  void SetReading(bool on) override { link_->SetReading(on); }
  void EndSending() override { link_->EndSending(); }

 private:
  std::shared_ptr<Link> link_;
  std::shared_ptr<void> counted_;  // For PeerConnections::has_connections().
};

}  // namespace

std::unique_ptr<PeerConnection> PeerConnections::Connect(const std::string& host, uint16_t port,
                                                         PeerConnection::Listener& listener) {
  auto link = std::make_shared<Link>(io_, kind_, tls_, clock_, listener);
  link->Open(host, port, source_);
  if (silence_ms_ != nullptr) link->EndAfterSilence(*silence_ms_);
  return std::make_unique<Handle>(std::move(link), shared_by_connections_);
}

}  // namespace slotmesh::node
