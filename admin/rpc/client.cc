#include "admin/rpc/client.h"

#include <google/protobuf/descriptor.h>
#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/impl/client_unary_call.h>
#include <grpcpp/impl/codegen/proto_utils.h>
#include <grpcpp/impl/rpc_method.h>
#include <grpcpp/support/sync_stream.h>

#include <utility>

#include "absl/strings/cord.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "admin/rpc/methods.h"
#include "gossip/bus/grpc_call.h"
#include "gossip/bus/grpc_credentials.h"
#include "gossip/bus/grpc_loop.h"
#include "gossip/bus/refusal.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

using google::protobuf::MessageLite;
// The generated stubs are thin wrappers around these three. The public generic stub cannot block.
using grpc::internal::BlockingUnaryCall;
using grpc::internal::ClientReaderFactory;
using grpc::internal::RpcMethod;

constexpr char kNeverReachedPayload[] = "slotmesh/never-reached-bus";

// gRPC has only texts for this. A refusal of TLS 1.3 arrives as the end of the connection.
bool IsRefusedHandshake(const absl::Status& error) {
  const auto says = [&](const char* text) { return absl::StrContains(error.message(), text); };
  return says("failed to connect") &&
         (bus::IsCredentialRefusal(error) || says("reset by peer") || says("Broken pipe"));
}

class AdminClientImpl final : public AdminClient {
 public:
  AdminClientImpl(std::string address, std::shared_ptr<grpc::Channel> channel,
                  bus::Authenticator* auth, absl::Duration timeout, CallerLabel label)
      : address_(std::move(address)),
        channel_(std::move(channel)),
        auth_(*auth),
        timeout_(timeout),
        label_(std::move(label)) {}

  bus::Sender answerer() const override { return answerer_; }

 private:
  absl::Status CallInto(const Message& request, Message* reply) override {
    ASSIGN_OR_RETURN(const auto* const rpc, RpcFor(request, *reply, /*streams=*/false));
    const std::string path = PathOf(*rpc);
    absl::Status status = CallOnce(path, request, reply);
    return ShouldRetry(status) ? CallOnce(path, request, reply) : status;
  }

  absl::Status StreamInto(const Message& request, Message* reply,
                          absl::FunctionRef<bool()> on_reply) override {
    ASSIGN_OR_RETURN(const auto* const rpc, RpcFor(request, *reply, /*streams=*/true));
    const std::string path = PathOf(*rpc);
    bool begun = false;
    absl::Status status = StreamOnce(path, request, reply, on_reply, &begun);
    if (begun || !ShouldRetry(status)) return status;
    return StreamOnce(path, request, reply, on_reply, &begun);
  }

  // A member may have started to require a secret since the last call. True if the member refused
  // the call and the authenticator has now found a secret.
  bool ShouldRetry(const absl::Status& status) {
    return absl::IsUnauthenticated(status) && auth_.FindSecret();
  }

  std::string Prove(const std::string& path, grpc::ClientContext* context) {
    context->AddMetadata(kUserMetadata, label_.user);
    context->AddMetadata(kSubcommandMetadata, label_.subcommand);
    // The command line is not a node, so its id is zero.
    return bus::AddCaller(auth_, path.c_str(), bus::Sender(), bus::Channel::kControl, context);
  }
  absl::Status CheckAnswer(const std::string& proof, const grpc::ClientContext& context) {
    has_answered_ = true;
    ASSIGN_OR_RETURN(answerer_, bus::CheckAnswerer(auth_, bus::Sender(), proof, context));
    return absl::OkStatus();
  }

  // gRPC's own messages for a member that does not answer name no address.
  absl::Status ErrorOf(const grpc::Status& status) const {
    absl::Status error = bus::FromGrpc(status);
    // gRPC cancels the calls that reach a member while its server shuts down.
    if (absl::IsCancelled(error) && error.message() == "CANCELLED") {
      return absl::UnavailableError(absl::StrCat("the bus at ", address_, " is shutting down"));
    }
    const bool connected = channel_->GetState(/*try_to_connect=*/false) == GRPC_CHANNEL_READY;
    const bool silent = (absl::IsUnavailable(error) && !connected) ||
                        (absl::IsDeadlineExceeded(error) && error.message() == "Deadline Exceeded");
    if (!silent) return error;
    // A member takes this for silence, because a node that is stopping can look the same.
    const bool is_tool = !label_.subcommand.empty();
    if (is_tool && !has_answered_ && auth_.options().tls() && IsRefusedHandshake(error)) {
      return absl::UnauthenticatedError(absl::StrCat(
          "the bus at ", address_,
          " ended the TLS handshake: the caller's certificate must be from the cluster's CA, "
          "valid for clients and not expired, and the caller must trust that CA"));
    }
    error = {error.code(),
             absl::StrCat("the bus at ", address_, " does not answer (", error.message(), ")")};
    if (!connected && !has_answered_) error.SetPayload(kNeverReachedPayload, absl::Cord());
    return error;
  }

  absl::Status CallOnce(const std::string& path, const MessageLite& request, MessageLite* reply) {
    grpc::ClientContext context;
    context.set_deadline(bus::DeadlineAfter(timeout_));
    const std::string proof = Prove(path, &context);
    const RpcMethod method(path.c_str(), RpcMethod::NORMAL_RPC);
    const grpc::Status status = BlockingUnaryCall(channel_.get(), method, &context, request, reply);
    return status.ok() ? CheckAnswer(proof, context) : ErrorOf(status);
  }

  // Sets *begun when the first reply has arrived and its sender is authenticated.
  absl::Status StreamOnce(const std::string& path, const MessageLite& request, MessageLite* reply,
                          absl::FunctionRef<bool()> on_reply, bool* begun) {
    grpc::ClientContext context;
    const std::string proof = Prove(path, &context);
    const RpcMethod method(path.c_str(), RpcMethod::SERVER_STREAMING);
    // Reads bytes, because gRPC reports a reply that it cannot parse like the end of the stream.
    const std::unique_ptr<grpc::ClientReader<grpc::ByteBuffer>> reader(
        ClientReaderFactory<grpc::ByteBuffer>::Create(channel_.get(), method, &context, request));
    const auto cancel = [&](absl::Status status) {
      context.TryCancel();
      (void)reader->Finish();
      return status;
    };
    for (grpc::ByteBuffer bytes; reader->Read(&bytes);) {
      if (!*begun) {
        if (auto status = CheckAnswer(proof, context); !status.ok()) return cancel(status);
        *begun = true;
      }
      if (!grpc::SerializationTraits<MessageLite>::Deserialize(&bytes, reply).ok()) {
        return cancel(absl::DataLossError(
            absl::StrCat("the bus at ", address_, " has sent a reply that cannot be parsed")));
      }
      if (!on_reply()) return cancel(absl::OkStatus());
    }
    return ErrorOf(reader->Finish());
  }

  const std::string address_;
  const std::shared_ptr<grpc::Channel> channel_;
  bus::Authenticator& auth_;
  const absl::Duration timeout_;
  const CallerLabel label_;
  bool has_answered_ = false;
  bus::Sender answerer_;
};

}  // namespace

absl::Status AdminClient::Change(const Message& request, const OnProgress& on_progress) {
  bool finished = false;
  absl::Status status = Stream<wire::Progress>(request, [&](const wire::Progress& progress) {
    finished = finished || progress.finished();
    on_progress(progress);
    return true;
  });
  if (!status.ok() || finished) return status;
  return absl::UnavailableError("the node ended the work without a result");
}

absl::StatusOr<std::unique_ptr<AdminClient>> MakeAdminClient(const std::string& bus_address,
                                                             bus::Authenticator* auth,
                                                             absl::Duration timeout,
                                                             CallerLabel label) {
  grpc::ChannelArguments arguments;
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
  bus::AddKeepalive(&arguments);
  constexpr int kReplyBytesMax = 64 << 20;  // A list of all users exceeds gRPC's default.
  arguments.SetMaxReceiveMessageSize(kReplyBytesMax);
  auto channel = bus::CreateChannel(bus_address, auth->certificates().get(), arguments);
  return std::make_unique<AdminClientImpl>(bus_address, std::move(channel), auth, timeout,
                                           std::move(label));
}

bool NeverReachedBus(const absl::Status& error) {
  return error.GetPayload(kNeverReachedPayload).has_value();
}

}  // namespace slotmesh::admin
