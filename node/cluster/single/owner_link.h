// A connection to one owner's ordinary port, which carries the requests of many clients.
//
// The link logs in with the cluster's internal secret, and RELAY turns the connection into a stream
// of frames (frames.h). It takes requests only while it is open, so a request never waits inside a
// link that may fail to connect. Engine thread only.
//
//   state        event                                next state
//   kDown        Connect(), unless it failed just now  kLoggingIn
//   kLoggingIn   both commands succeed                kOpen
//   any          the connection ends, or Close()      kDown
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_OWNER_LINK_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_OWNER_LINK_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "node/cluster/single/frames.h"
#include "node/engine/peer_connection.h"
#include "node/resp/parser.h"
#include "slots/base/clock.h"
#include "slots/base/log.h"
#include "slots/ids.h"

namespace slotmesh::node {

class OwnerLink final : private PeerConnection::Listener {
 public:
  static constexpr int64_t kReconnectMillis = 50;
  static constexpr int64_t kPingMillis = 500;
  static constexpr int64_t kWarningMillis = 10'000;

  class Receiver {
   public:
    virtual void OnOpen(OwnerLink& link) = 0;
    // Returns false if the frame makes no sense. The link then closes.
    virtual bool OnFrame(OwnerLink& link, const RelayHead& head, Args words) = 0;
    // Only an open link is lost. `orderly` is true if none of the unanswered requests has run.
    virtual void OnLost(OwnerLink& link, bool orderly) = 0;

   protected:
    ~Receiver() = default;
  };
  // Everything here outlives the link.
  struct Dependencies {
    PeerNetwork& network;
    Clock& clock;
    Log& log;
    std::function<std::string()> secret;
  };

  OwnerLink(const Dependencies& dependencies, Receiver& receiver, const slots::NodeId& self,
            const slots::NodeId& owner)
      : deps_(dependencies), receiver_(receiver), self_(self), owner_(owner) {}

  const slots::NodeId& owner() const { return owner_; }
  bool open() const { return state_ == State::kOpen; }
  // The time since the owner's last sign of life. 0 while the link is down.
  int64_t silent_ms() const { return state_ == State::kDown ? 0 : NowMillis() - heard_ms_; }

  void Connect(const std::string& host, uint16_t port);
  void Close();

  // Frames wait for Flush(), so that those of one turn need one system call. REQUIRES: open().
  void Send(const RelayHead& head, Args words = {}) { AppendRelayFrame(unsent_, head, words); }
  void Flush();
  // Pings a quiet owner, so that silent_ms() stays small while it lives.
  void Tick();

 private:
  enum class State : uint8_t { kDown, kLoggingIn, kOpen };

  // PeerConnection::Listener.
  void OnConnected() override;
  void OnBytes(std::string_view bytes) override;
  void OnSent(size_t /*bytes*/) override {}
  void OnClosed() override;

  void ReadLogin(std::string_view bytes);
  void ReadFrames();
  void End(bool orderly);
  void Fail(std::string_view why);
  int64_t NowMillis() const;

  const Dependencies& deps_;
  Receiver& receiver_;
  const slots::NodeId self_;
  const slots::NodeId owner_;
  State state_ = State::kDown;
  std::unique_ptr<PeerConnection> connection_;
  std::string address_;  // For the log.
  std::string login_replies_;
  RequestParser parser_;
  RequestBatch batch_;
  std::string unsent_;
  bool ping_unanswered_ = false;
  // Monotonic times.
  int64_t heard_ms_ = 0;
  int64_t next_connect_ms_ = 0;
  int64_t next_warning_ms_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_OWNER_LINK_H_
