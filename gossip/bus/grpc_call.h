// What every gRPC call of slotmesh carries: who calls, who answers, and the proofs.
//
// Shared by the bus and the administrative service, which stand on one gRPC server. Functions only;
// the Authenticator is thread-safe.
#ifndef SLOTMESH_GOSSIP_BUS_GRPC_CALL_H_
#define SLOTMESH_GOSSIP_BUS_GRPC_CALL_H_

#include <grpcpp/client_context.h>
#include <grpcpp/server_context.h>
#include <grpcpp/support/channel_arguments.h>

#include <map>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "gossip/bus/auth.h"
#include "gossip/bus/frame.h"

namespace slotmesh::bus {

inline constexpr char kStreamMethod[] = "/slotmesh.bus.wire.Bus/Stream";
inline constexpr char kCallMethod[] = "/slotmesh.bus.wire.Bus/Call";

inline constexpr int kKeepaliveMs = 10'000;
inline constexpr int kKeepaliveTimeoutMs = 5'000;

// Makes the channel's calls fail with UNAVAILABLE when the server is silent for the sum of both.
void AddKeepalive(grpc::ChannelArguments* arguments);

// Adds the caller's identity and proof. Returns the proof, which CheckAnswerer() needs.
std::string AddCaller(Authenticator& auth, const char* method, const Sender& self, Channel channel,
                      grpc::ClientContext* context);

// Adds the port that AddressOfCaller() returns. No proof covers it, so it is for display only.
void AddClientPort(uint16_t port, grpc::ClientContext* context);
// "ip:port", with the IP address from which the call came. Only "ip" if the caller names no port.
std::string AddressOfCaller(const grpc::ServerContextBase& context);

struct Caller {
  Sender sender;
  Channel channel = Channel::kControl;
  std::string proof;
  std::string secret = {};  // The one that `proof` is of. Empty if none is asked for.
};
// Identity and proof of who called `method`: UNAUTHENTICATED, INVALID_ARGUMENT (malformed metadata)
// or FAILED_PRECONDITION (no protocol version that `self` speaks, too).
absl::StatusOr<Caller> CheckCaller(Authenticator& auth, const char* method, const Sender& self,
                                   const grpc::ServerContextBase& context);
// Who a caller without a valid proof says it is. Errors are CheckCaller's, but UNAUTHENTICATED.
absl::StatusOr<Caller> ReadStranger(const Sender& self, const grpc::ServerContextBase& context);

// Adds the answering node's identity and, unless the caller is a stranger, its proof to its initial
// metadata.
void AddAnswerer(const Authenticator& auth, const Sender& self, const Caller& caller,
                 grpc::ServerContextBase* context);

// Identity and proof of who answered. NOT_FOUND if there is no identity at all.
absl::StatusOr<Sender> CheckAnswerer(const Authenticator& auth, const Sender& self,
                                     const std::string& proof, const grpc::ClientContext& context);

grpc::Status ToGrpc(const absl::Status& status);
absl::Status FromGrpc(const grpc::Status& status);

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_GRPC_CALL_H_
