// The transport between real nodes: gRPC streams, one for each peer and channel.
//
// Neither gRPC nor Protobuf headers are needed to use it. The owner lends it a thread by calling
// RunOnce() in a loop. That thread reads the sockets, runs the handlers, redials, and closes idle
// streams and silent handshakes. A second thread accepts connections. While the owner's thread is
// stuck, for example on a disk, the second one keeps the further services reachable.
//
// A control stream carries both directions, whoever opened it; when two nodes have opened one to
// each other, both use the one that the smaller node id has opened and the other is closed. Bulk
// and pub/sub streams carry frames from the opener only, so that their order is one connection's.
//
// When the authenticator begins to ask for the secret, streams that others opened before are closed
// at the next RunOnce(): members open them again, with a proof.
//
// While a control stream delivers the frames of one process, the streams and questions of another
// process with the same node id get ALREADY_EXISTS. They would otherwise replace the first one's.
#ifndef SLOTMESH_GOSSIP_BUS_GRPC_TRANSPORT_H_
#define SLOTMESH_GOSSIP_BUS_GRPC_TRANSPORT_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "gossip/bus/auth.h"
#include "gossip/bus/transport.h"

namespace grpc {
class Service;
}

namespace slotmesh::bus {

// The time between two looks at all links, while a link is being restored and otherwise.
inline constexpr absl::Duration kTick = absl::Milliseconds(100);
inline constexpr absl::Duration kQuietTick = absl::Seconds(1);
inline constexpr absl::Duration kRedialMin = absl::Milliseconds(50);
inline constexpr absl::Duration kRedialMax = absl::Seconds(2);
inline constexpr absl::Duration kHandshakeMax = absl::Seconds(5);
inline constexpr absl::Duration kIdleClose = absl::Seconds(60);
inline constexpr absl::Duration kCrossedGrace = absl::Seconds(1);
inline constexpr absl::Duration kRefusalLogEvery = absl::Seconds(10);
inline constexpr int kMalformedMax = 16;  // Frames; then the connection is closed.

struct GrpcTransportOptions {
  Sender self;
  // The port by which operators know this node. A peer that refuses it as a duplicate names it.
  uint16_t client_port = 0;
  // How long a control stream may be silent and still keep another process out. Zero: not at all.
  absl::Duration incumbency;
  std::vector<std::string> binds;   // "ip:port"; port 0 takes a free one.
  std::function<absl::Time()> now;  // Must not jump.
  std::function<uint64_t()> random;
  std::function<void(const std::string&)> log;  // Warnings; any thread. May be unset.
  // The method of questions that are handed over whoever asks (Sender::proven), and that need no
  // proof from who answers. Empty: there is none.
  std::string open_method;
  // Further services on the same port; they check their callers themselves. Outlive the transport.
  std::vector<grpc::Service*> services;
};

class GrpcTransport : public Transport {
 public:
  // The port of the first bind.
  virtual int port() const = 0;
  // Waits at most `timeout` for an event or a task, and handles what is ready. It may return
  // earlier. REQUIRES: one thread at a time calls it, and none during the destructor.
  virtual void RunOnce(absl::Duration timeout) = 0;
  // Runs `task` in a later RunOnce(), in order with the handlers. The destructor discards it.
  virtual void Post(std::function<void()> task) = 0;
  // Continues as another node: closes all streams and forgets all peers. No handler or `done` runs
  // for anything that happened before. REQUIRES: the caller runs inside or instead of RunOnce().
  virtual void BecomeNode(const slots::NodeId& node, const slots::LogId& log) = 0;
  // Like Call, but `done` gets UNAVAILABLE if a node other than `node` answers. That node has still
  // received the question. A zero `node` stands for any node.
  virtual void CallNode(const slots::NodeId& node, std::string address, std::string method,
                        std::string payload, absl::Duration timeout,
                        std::function<void(absl::StatusOr<std::string>)> done) = 0;
};

// Replaces the pool of gRPC's EventEngine in this process; see grpc_tasks.h.
// REQUIRES: the process has no gRPC channel or server.
void AvoidGrpcThreadPool();

// Binds and starts serving. UNAVAILABLE if an address cannot be bound, INVALID_ARGUMENT if a
// certificate cannot be used. `auth` must have been created for the same binds and outlive the
// transport.
absl::StatusOr<std::unique_ptr<GrpcTransport>> MakeGrpcTransport(GrpcTransportOptions options,
                                                                 Authenticator* auth,
                                                                 Handlers handlers);

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_GRPC_TRANSPORT_H_
