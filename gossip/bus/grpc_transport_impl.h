// The inside of MakeGrpcTransport(): peers, their channels and links, under one lock.
//
// gRPC operations are started and tasks are posted under mu_. Neither calls back from there.
// Handlers run without it.
#ifndef SLOTMESH_GOSSIP_BUS_GRPC_TRANSPORT_IMPL_H_
#define SLOTMESH_GOSSIP_BUS_GRPC_TRANSPORT_IMPL_H_

#include <grpcpp/channel.h>
#include <grpcpp/server.h>

#include <array>
#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "gossip/bus/grpc_answers.h"
#include "gossip/bus/grpc_incoming.h"
#include "gossip/bus/grpc_links.h"
#include "gossip/bus/grpc_loop.h"
#include "gossip/bus/grpc_transport.h"
#include "gossip/bus/listeners.h"
#include "gossip/bus/outbox.h"

namespace slotmesh::bus {

class GrpcTransportImpl final : public GrpcTransport, public LinkOwner {
 public:
  GrpcTransportImpl(GrpcTransportOptions options, Authenticator* auth, Handlers handlers);
  ~GrpcTransportImpl() override;
  absl::Status Start();

  int port() const override { return port_; }
  void RunOnce(absl::Duration timeout) override;
  void Post(std::function<void()> task) override { loop_->Post(std::move(task)); }
  void BecomeNode(const slots::NodeId& node, const slots::LogId& log) override;
  void SetPeer(const slots::NodeId& peer, std::string address, bool keep) override;
  void RemovePeer(const slots::NodeId& peer) override;
  void SetLog(const slots::LogId& log) override;
  SendResult Send(const slots::NodeId& to, Channel channel, Frame frame) override;
  void Call(std::string address, std::string method, std::string payload, absl::Duration timeout,
            std::function<void(absl::StatusOr<std::string>)> done) override {
    CallNode({}, std::move(address), std::move(method), std::move(payload), timeout,
             std::move(done));
  }
  void CallNode(const slots::NodeId& node, std::string address, std::string method,
                std::string payload, absl::Duration timeout,
                std::function<void(absl::StatusOr<std::string>)> done) override;
  bool IsConnected(const slots::NodeId& peer, Channel channel) const override;
  TransportStats stats() const override;

  void OnLinkOperation(Link* link, LinkOperation operation, bool ok) override;

 private:
  struct ChannelState {
    explicit ChannelState(Channel channel) : outbox(channel) {}
    Outbox outbox;
    DialedLink* dialed = nullptr;
    Link* accepted = nullptr;
    std::shared_ptr<grpc::Channel> grpc_channel;           // Kept between dials.
    std::shared_ptr<const CertificateTexts> certificates;  // Those that grpc_channel uses.
    absl::Time next_dial = absl::InfinitePast();
    absl::Duration backoff = kRedialMin;
    bool up = false;  // As the owner was told.
    slots::BootId up_boot = 0;
  };
  struct Peer {
    explicit Peer(const slots::NodeId& id) : id(id) {}
    const slots::NodeId id;
    std::string address;  // Empty: it came to us, we do not know where it listens.
    bool keep = false;
    std::array<ChannelState, kChannels> channels = {ChannelState(Channel::kControl),
                                                    ChannelState(Channel::kBulk),
                                                    ChannelState(Channel::kPubSub)};
    ChannelState& state(Channel channel) { return channels[static_cast<size_t>(channel)]; }
  };
  // A question of ours that waits for its answer.
  struct Ask final : Completion {
    void OnCompleted(bool) override { transport->FinishAsk(id); }

    GrpcTransportImpl* transport = nullptr;
    uint64_t id = 0;
    grpc::ClientContext context;
    std::unique_ptr<wire::Bus::Stub> stub;
    std::unique_ptr<grpc::ClientAsyncResponseReader<wire::CallReply>> reader;
    grpc::Status status;
    wire::CallRequest request;
    wire::CallReply reply;
    std::string proof;
    slots::NodeId node;                                     // Who must answer; zero for any node.
    std::function<void(absl::StatusOr<std::string>)> done;  // Null if it was abandoned.
  };
  struct Refusals {
    uint64_t count = 0;
    uint64_t unlogged = 0;
    absl::Time logged = absl::InfinitePast();
  };

  void Accept(std::unique_ptr<IncomingStream> incoming);
  void Answer(std::unique_ptr<IncomingCall> call);
  bool IsOpen(const std::string& method) const {
    return !method.empty() && method == options_.open_method;
  }
  absl::Status CheckAccepted(const Caller& caller) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  absl::Status CheckIncumbent(const Sender& sender) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void TellOfRefusedStream(const grpc::ServerContext& context, const absl::Status& status)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void TellOfFailedDial(const Link& link, const absl::Status& status)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Register(std::unique_ptr<AcceptedLink> owned) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Refuse(const char* reason, const std::string& caller, const absl::Status& status)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void FinishAsk(uint64_t id);
  // Ends all streams and abandons all questions.
  void CloseAll(const absl::Status& reason) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool IsAllClosed() const;

  static std::shared_ptr<grpc::Channel> MakeChannel(const std::string& address,
                                                    const CertificateTexts* certificates,
                                                    bool receives_bulk);
  void Dial(Peer& peer, Channel channel) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  Peer* FindPeer(const slots::NodeId& id) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  Peer* FindOrAddPeer(const slots::NodeId& id) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // The link that frames to `peer` take now, null if none is ready.
  Link* Active(const Peer& peer, Channel channel) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // After anything about the channel's links has changed: tells the owner, closes a redundant link,
  // sends.
  void Changed(Peer& peer, Channel channel, const std::string& why)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Pump(Peer& peer, Channel channel) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Posts a call of the owner, which BecomeNode() cancels.
  template <typename Task>
  void PostToOwner(Task task) {
    loop_->Post([this, identity = identities_.load(), task = std::move(task)]() mutable {
      if (identity == identities_) task();
    });
  }
  void Tell(PeerEvent event);
  void OnLinkAnswered(Link* link) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void OnLinkRead(Link* link, bool ok) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void OnLinkWritten(Link* link, bool ok) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void OnLinkDone(Link* link, const absl::Status& status) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Deliver(Link* link) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Malformed(Link* link) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void MaybeRead(Link* link) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void ClearOutbox(ChannelState& state) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void DialedLinkDone(Peer& peer, const Link& link, const absl::Status& status)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Whether a stream that we have opened is not needed (any more).
  bool IsSuperfluous(const Link& link, absl::Time now) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Retire(Link& link) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Tick(absl::Time now) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  absl::Status Bind();
  // See Listeners::Callbacks::between_waits.
  absl::Duration StandIn();

  const GrpcTransportOptions options_;  // self_ has the current node and log.
  Authenticator* const auth_;
  const Handlers handlers_;
  const std::shared_ptr<Answers> answers_ = std::make_shared<Answers>();
  std::shared_ptr<grpc::ServerCredentials> server_credentials_;  // Outlives server_.
  wire::Bus::AsyncService service_;
  Arrivals<IncomingStream> streams_;
  Arrivals<IncomingCall> calls_;
  std::optional<GrpcLoop> loop_;  // Set by Start().
  std::unique_ptr<grpc::Server> server_;
  grpc::CompletionQueue stand_in_queue_;  // Stays empty.
  std::optional<Listeners> listeners_;
  int port_ = 0;
  std::atomic<uint64_t> identities_ = 0;  // Calls of BecomeNode().
  // Only the loop's thread uses these two.
  absl::Time next_tick_ = absl::InfinitePast();
  bool asked_for_secret_ = false;

  mutable absl::Mutex mu_;
  absl::Time run_due_ ABSL_GUARDED_BY(mu_);  // When the owner should call RunOnce() again.
  Sender self_ ABSL_GUARDED_BY(mu_);
  absl::flat_hash_map<slots::NodeId, std::unique_ptr<Peer>> peers_ ABSL_GUARDED_BY(mu_);
  absl::flat_hash_map<uint64_t, std::unique_ptr<Link>> links_ ABSL_GUARDED_BY(mu_);
  size_t accepted_links_ ABSL_GUARDED_BY(mu_) = 0;
  absl::flat_hash_map<uint64_t, std::unique_ptr<Ask>> asks_ ABSL_GUARDED_BY(mu_);
  uint64_t next_id_ ABSL_GUARDED_BY(mu_) = 1;
  std::map<std::string, Refusals> refusals_ ABSL_GUARDED_BY(mu_);
  TransportStats stats_ ABSL_GUARDED_BY(mu_);
};

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_GRPC_TRANSPORT_IMPL_H_
