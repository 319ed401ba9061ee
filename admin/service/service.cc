#include "admin/service/service.h"

#include <atomic>
#include <list>
#include <utility>

#include "absl/strings/str_split.h"
#include "admin/rpc/methods.h"
#include "admin/service/method.h"
#include "gossip/bus/grpc_call.h"
#include "grpcpp/impl/service_type.h"
#include "grpcpp/support/method_handler.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

std::string StatedBy(const grpc::ServerContext& context, const char* key) {
  const auto found = context.client_metadata().find(key);
  if (found == context.client_metadata().end()) return "";
  return {found->second.data(), found->second.size()};
}

class AdminServiceImpl final : public AdminService, public grpc::Service {
 public:
  AdminServiceImpl(ClusterControl* control, bus::Authenticator* auth, AdminServiceOptions options)
      : state_{*control, std::move(options)}, auth_(*auth) {
    const google::protobuf::ServiceDescriptor& rpcs = AdminRpcs();
    for (int i = 0; i < rpcs.method_count(); ++i) Offer(*rpcs.method(i));
  }

  grpc::Service* service() override { return this; }
  void Stop() override { state_.stopping = true; }

  absl::Status Run(std::string_view name, const std::string& request,
                   const AdminCaller& caller) override {
    ASSIGN_OR_RETURN(const AdminMethod* const method, FindAdminMethod(name));
    RunningCall call{state_, *method, caller};
    absl::Status status = method->run(call, request);
    if (status.ok()) call.Audit();
    // Only a refusal proves that nothing has changed.
    if (call.has_replied || absl::IsDeadlineExceeded(status)) call.Audit(" (unfinished)");
    return status;
  }

 private:
  using Bytes = grpc::ByteBuffer;
  using Writer = grpc::ServerWriter<Bytes>;

  // Registers the RPC as generated code would. On the wire, a single reply equals a stream of one.
  void Offer(const google::protobuf::MethodDescriptor& rpc) {
    using Handler = grpc::internal::ServerStreamingHandler<AdminServiceImpl, Bytes, Bytes>;
    const auto serve = [&rpc](AdminServiceImpl* self, grpc::ServerContext* context,
                              const Bytes* request, Writer* writer) {
      return bus::ToGrpc(self->Serve(rpc, context, *request, writer));
    };
    AddMethod(new grpc::internal::RpcServiceMethod(paths_.emplace_back(PathOf(rpc)).c_str(),
                                                   grpc::internal::RpcMethod::SERVER_STREAMING,
                                                   new Handler(serve, this)));
  }

  absl::Status Serve(const google::protobuf::MethodDescriptor& rpc, grpc::ServerContext* context,
                     const Bytes& request, Writer* writer) {
    ASSIGN_OR_RETURN(const bus::Caller proven,
                     bus::CheckCaller(auth_, PathOf(rpc).c_str(), bus::Sender(), *context));
    bus::AddAnswerer(auth_, state_.options.self(), proven, context);
    grpc::Slice bytes;
    RETURN_IF_ERROR(bus::FromGrpc(request.DumpToSingleSlice(&bytes)));
    const auto send = [&](const std::string& reply) {
      const grpc::Slice slice(reply);
      // A last message leaves together with the status.
      grpc::WriteOptions options;
      if (!rpc.server_streaming()) options.set_last_message();
      return writer->Write(Bytes(&slice, 1), options);
    };
    const AdminCaller caller{
        .actor = {StatedBy(*context, kUserMetadata), bus::AddressOfCaller(*context)},
        .subcommand = StatedBy(*context, kSubcommandMetadata),
        .has_gone = [context] { return context->IsCancelled(); },
        .send = send};
    absl::Status status = absl::ResourceExhaustedError("too many administrative calls at a time");
    if (++calls_ <= kAdminCallsMax) status = Run(rpc.name(), {bytes.begin(), bytes.end()}, caller);
    --calls_;
    return status;
  }

  ServiceState state_;
  bus::Authenticator& auth_;
  std::list<std::string> paths_;  // gRPC borrows them.
  std::atomic<int> calls_ = 0;
};

}  // namespace

absl::StatusOr<std::vector<std::string>> RightsFor(std::string_view method,
                                                   const std::string& request) {
  ASSIGN_OR_RETURN(const AdminMethod* const row, FindAdminMethod(method));
  const std::string more = row->more_rights == nullptr ? "" : row->more_rights(request);
  std::vector<std::string> rights =
      absl::StrSplit(StrCat(row->rights, " ", more), ' ', absl::SkipEmpty());
  if (rights.empty()) rights.emplace_back(kAdministratorRights);
  return rights;
}

std::unique_ptr<AdminService> MakeAdminService(ClusterControl* control, bus::Authenticator* auth,
                                               AdminServiceOptions options) {
  return std::make_unique<AdminServiceImpl>(control, auth, std::move(options));
}

}  // namespace slotmesh::admin
