// Nodes for the transport's tests: each with its own thread and a record of what it was
// told.
#ifndef SLOTMESH_GOSSIP_BUS_TESTING_SUPPORT_H_
#define SLOTMESH_GOSSIP_BUS_TESTING_SUPPORT_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/random/random.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/clock.h"
#include "gossip/bus/auth.h"
#include "gossip/bus/grpc_transport.h"
#include "gossip/bus/testing/loop_thread.h"

namespace slotmesh::bus {

inline slots::NodeId TestNodeId(uint8_t number) {
  return slots::NodeId::FromBytes(std::string(20, static_cast<char>(number)));
}
inline slots::LogId TestLogId(uint8_t number) {
  return slots::LogId::FromBytes(std::string(20, static_cast<char>(number)));
}

struct Received {
  Sender sender;
  Channel channel;
  Frame frame;
};

inline constexpr uint16_t kTestClientPort = 7000;

struct TestNodeOptions {
  uint8_t number = 1;
  slots::BootId boot = 1;
  int port = 0;
  uint32_t protocol = kProtocolVersion;
  uint32_t oldest_protocol = kProtocolOldest;
  SecurityOptions security;
  std::string bind_host = "127.0.0.1";
  absl::Duration incumbency;
};

class TestNode {
 public:
  explicit TestNode(TestNodeOptions options) : options_(std::move(options)) {
    const std::string bind = options_.bind_host + ":" + std::to_string(options_.port);
    auto auth = Authenticator::Create(
        options_.security, {bind},
        {.now = [] { return absl::Now(); }, .random = [this] { return Random(); }});
    status_ = auth.status();
    if (!status_.ok()) return;
    auth_ = *std::move(auth);
    auto transport = MakeGrpcTransport({.self = {.node = TestNodeId(options_.number),
                                                 .boot = options_.boot,
                                                 .log = TestLogId(options_.number),
                                                 .protocol = options_.protocol,
                                                 .oldest_protocol = options_.oldest_protocol},
                                        .client_port = kTestClientPort,
                                        .incumbency = options_.incumbency,
                                        .binds = {bind},
                                        .now = [] { return absl::Now(); },
                                        .random = [this] { return Random(); },
                                        .log =
                                            [this](const std::string& line) {
                                              absl::MutexLock lock(&mu);
                                              log_lines.push_back(line);
                                            },
                                        .open_method = "introduce"},
                                       auth_.get(), MakeHandlers());
    status_ = transport.status();
    if (!status_.ok()) return;
    transport_ = *std::move(transport);
    Resume();
  }

  // Stops the node's loop until Resume(), as a stuck handler would.
  void Suspend() { loop_.reset(); }
  void Resume() { loop_.emplace(*transport_); }

  GrpcTransport& operator*() { return *transport_; }
  GrpcTransport* operator->() { return transport_.get(); }
  const absl::Status& status() const { return status_; }
  slots::NodeId id() const { return TestNodeId(options_.number); }
  std::string address() const { return "127.0.0.1:" + std::to_string(transport_->port()); }
  Authenticator& auth() { return *auth_; }

  void Knows(TestNode& other, bool keep = false) {
    transport_->SetPeer(other.id(), other.address(), keep);
  }

  // Waits at most 20 s until `condition`, evaluated under mu, holds.
  template <typename Condition>
  bool WaitFor(Condition condition) {
    absl::MutexLock lock(&mu);
    return mu.AwaitWithTimeout(absl::Condition(&condition), absl::Seconds(60));
  }
  // The same for what does not stand under mu.
  template <typename Condition>
  bool Poll(Condition condition) {
    const absl::Time end = absl::Now() + absl::Seconds(60);
    while (!condition() && absl::Now() < end) absl::SleepFor(absl::Milliseconds(5));
    return condition();
  }
  bool WaitForFrames(size_t count) {
    return WaitFor([this, count] { return frames.size() >= count; });
  }
  bool WaitForEvent(PeerEvent::What what, size_t count = 1) {
    return WaitFor([this, what, count] { return CountEvents(what) >= count; });
  }
  size_t CountEvents(PeerEvent::What what) const {
    size_t count = 0;
    for (const PeerEvent& event : events) count += event.what == what;
    return count;
  }

  absl::Mutex mu;
  std::vector<Received> frames;  // Under mu, as all below.
  std::vector<PeerEvent> events;
  std::vector<std::string> log_lines;
  std::vector<CallReply> held_replies;

 private:
  uint64_t Random() {
    absl::MutexLock lock(&random_mu_);
    return absl::Uniform<uint64_t>(random_);
  }

  Handlers MakeHandlers() {
    return {
        .on_frame =
            [this](const Sender& sender, Channel channel, Frame frame) {
              absl::MutexLock lock(&mu);
              frames.push_back({sender, channel, std::move(frame)});
            },
        .on_peer =
            [this](const PeerEvent& event) {
              absl::MutexLock lock(&mu);
              events.push_back(event);
            },
        .on_call =
            [this](const Sender& sender, std::string method, std::string payload, CallReply reply) {
              if (method == "drop") return;
              if (method == "fail") return reply(absl::NotFoundError("no such thing"));
              if (method == "hold") {
                absl::MutexLock lock(&mu);
                held_replies.push_back(std::move(reply));
                return;
              }
              const std::string who = sender.proven ? std::to_string(sender.boot) : "stranger";
              reply(method + ":" + payload + ":" + who);
            }};
  }

  const TestNodeOptions options_;
  absl::Mutex random_mu_;
  absl::BitGen random_;
  absl::Status status_;
  std::unique_ptr<Authenticator> auth_;
  std::unique_ptr<GrpcTransport> transport_;
  std::optional<LoopThread> loop_;
};

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_TESTING_SUPPORT_H_
