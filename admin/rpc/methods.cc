#include "admin/rpc/methods.h"

#include <memory>

#include "absl/strings/str_cat.h"
#include "admin/rpc/admin.pb.h"
#include "admin/rpc/wire_text.h"
#include "slots/base/check.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {

const google::protobuf::ServiceDescriptor& AdminRpcs() {
  return *wire::StatusRequest::descriptor()->file()->FindServiceByName("Admin");
}

std::string PathOf(const google::protobuf::MethodDescriptor& rpc) {
  return absl::StrCat("/", rpc.service()->full_name(), "/", rpc.name());
}

absl::StatusOr<const google::protobuf::MethodDescriptor*> RpcFor(
    const google::protobuf::Message& request) {
  const std::unique_ptr<google::protobuf::Message> copy(request.New());
  copy->CopyFrom(request);
  if (MakeStringsValid(copy.get()))
    return absl::InvalidArgumentError("an argument is not UTF-8 text");
  const google::protobuf::ServiceDescriptor& rpcs = AdminRpcs();
  const google::protobuf::MethodDescriptor* rpc = nullptr;
  for (int i = 0; i < rpcs.method_count(); ++i) {
    if (rpcs.method(i)->input_type() == request.GetDescriptor()) rpc = rpcs.method(i);
  }
  CHECK(rpc != nullptr);
  return rpc;
}

absl::StatusOr<const google::protobuf::MethodDescriptor*> RpcFor(
    const google::protobuf::Message& request, const google::protobuf::Message& reply,
    bool streams) {
  ASSIGN_OR_RETURN(const auto* const rpc, RpcFor(request));
  CHECK(rpc->output_type() == reply.GetDescriptor());
  CHECK(rpc->server_streaming() == streams);
  return rpc;
}

}  // namespace slotmesh::admin
