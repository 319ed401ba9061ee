// The RPCs of admin.proto, as both the clients and the service find them. Thread-safe.
#ifndef SLOTMESH_ADMIN_RPC_METHODS_H_
#define SLOTMESH_ADMIN_RPC_METHODS_H_

#include <string>

#include "absl/status/statusor.h"
#include "google/protobuf/descriptor.h"
#include "google/protobuf/message.h"

namespace slotmesh::admin {

// Metadata of a call on the bus, which the events of its change show.
inline constexpr char kUserMetadata[] = "slotmesh-user-bin";
inline constexpr char kSubcommandMetadata[] = "slotmesh-subcommand";

const google::protobuf::ServiceDescriptor& AdminRpcs();

// Such as "/slotmesh.admin.wire.Admin/Status".
std::string PathOf(const google::protobuf::MethodDescriptor& rpc);

// The RPC that takes `request`. INVALID_ARGUMENT for a request that the member could not parse.
// REQUIRES: there is one.
absl::StatusOr<const google::protobuf::MethodDescriptor*> RpcFor(
    const google::protobuf::Message& request);
// The same. REQUIRES: the RPC answers with `reply` or a stream of it.
absl::StatusOr<const google::protobuf::MethodDescriptor*> RpcFor(
    const google::protobuf::Message& request, const google::protobuf::Message& reply, bool streams);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RPC_METHODS_H_
