#include "gossip/bus/grpc_call.h"

#include <algorithm>
#include <optional>

#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "slots/base/strings.h"

namespace slotmesh::bus {
namespace {

constexpr char kNodeKey[] = "slotmesh-node";
constexpr char kBootKey[] = "slotmesh-boot";
constexpr char kLogKey[] = "slotmesh-log";
// The oldest protocol version that the side speaks (version 1 takes no other than its own here),
// and the newest.
constexpr char kProtocolKey[] = "slotmesh-protocol";
constexpr char kNewestKey[] = "slotmesh-protocol-newest";
constexpr char kChannelKey[] = "slotmesh-channel";
constexpr char kAuthKey[] = "slotmesh-auth";
constexpr char kPortKey[] = "slotmesh-port";

using Metadata = std::multimap<grpc::string_ref, grpc::string_ref>;

std::string_view Get(const Metadata& metadata, const char* key) {
  const auto found = metadata.find(key);
  if (found == metadata.end()) return {};
  return {found->second.data(), found->second.size()};
}

// What a side says about itself, as one text under its MAC. (The newest protocol is not in it,
// for version 1 knows nothing of that.)
std::string Subject(std::string_view node, std::string_view boot, std::string_view log,
                    std::string_view protocol, std::string_view channel) {
  return StrCat(node, "|", boot, "|", log, "|", protocol, "|", channel);
}

std::string Subject(const Sender& self, std::string_view channel) {
  return Subject(self.node.ToHex(), StrCat(self.boot), self.log.ToHex(),
                 StrCat(self.oldest_protocol), channel);
}

std::string SubjectOf(const Metadata& metadata) {
  return Subject(Get(metadata, kNodeKey), Get(metadata, kBootKey), Get(metadata, kLogKey),
                 Get(metadata, kProtocolKey), Get(metadata, kChannelKey));
}

template <typename Add>
void AddSender(const Sender& self, Add add) {
  add(kNodeKey, self.node.ToHex());
  add(kBootKey, StrCat(self.boot));
  add(kLogKey, self.log.ToHex());
  add(kProtocolKey, StrCat(self.oldest_protocol));
  add(kNewestKey, StrCat(self.protocol));
}

std::string Versions(const Sender& side) {
  if (side.oldest_protocol == side.protocol) return StrCat("version ", side.protocol);
  return StrCat("versions ", side.oldest_protocol, " to ", side.protocol);
}

// Leaves in *sender the newest version that both sides speak.
absl::Status AgreeOnProtocol(const Metadata& metadata, const Sender& self, Sender* sender) {
  const std::string_view newest = Get(metadata, kNewestKey);
  if (!absl::SimpleAtoi(ToAbsl(Get(metadata, kProtocolKey)), &sender->oldest_protocol)) {
    return absl::InvalidArgumentError("slotmesh-protocol is missing or no number");
  }
  sender->protocol = sender->oldest_protocol;
  if (!newest.empty() && !absl::SimpleAtoi(ToAbsl(newest), &sender->protocol)) {
    return absl::InvalidArgumentError("slotmesh-protocol-newest is no number");
  }
  const bool too_new = sender->oldest_protocol > self.protocol;
  if (too_new || sender->protocol < self.oldest_protocol) {
    return absl::FailedPreconditionError(
        StrCat("the other side is too ", too_new ? "new" : "old", ": it speaks ", Versions(*sender),
               " of the bus protocol, this one ", Versions(self),
               ". Upgrade the older one first, release by release"));
  }
  sender->protocol = std::min(sender->protocol, self.protocol);
  return absl::OkStatus();
}

absl::StatusOr<Sender> ParseSender(const Metadata& metadata, const Sender& self) {
  Sender sender;
  if (auto status = AgreeOnProtocol(metadata, self, &sender); !status.ok()) return status;
  const auto node = slots::NodeId::FromHex(Get(metadata, kNodeKey));
  const auto log = slots::LogId::FromHex(Get(metadata, kLogKey));
  if (!node || !log || !absl::SimpleAtoi(ToAbsl(Get(metadata, kBootKey)), &sender.boot)) {
    return absl::InvalidArgumentError("the call's slotmesh-node, -boot or -log is malformed");
  }
  sender.node = *node;
  sender.log = *log;
  return sender;
}

std::optional<Channel> ParseChannel(std::string_view name) {
  for (const Channel channel : {Channel::kControl, Channel::kBulk, Channel::kPubSub}) {
    if (name == Name(channel)) return channel;
  }
  return std::nullopt;
}

absl::StatusOr<Caller> ParseCaller(const Metadata& metadata, const Sender& self) {
  auto sender = ParseSender(metadata, self);
  if (!sender.ok()) return sender.status();
  const auto channel = ParseChannel(Get(metadata, kChannelKey));
  if (!channel) return absl::InvalidArgumentError("slotmesh-channel is missing or unknown");
  return Caller{.sender = *sender, .channel = *channel, .proof = ""};
}

}  // namespace

std::string AddCaller(Authenticator& auth, const char* method, const Sender& self, Channel channel,
                      grpc::ClientContext* context) {
  AddSender(self,
            [&](const char* key, const std::string& value) { context->AddMetadata(key, value); });
  context->AddMetadata(kChannelKey, Name(channel));
  std::string proof = auth.Prove(method, Subject(self, Name(channel)));
  if (!proof.empty()) context->AddMetadata(kAuthKey, proof);
  return proof;
}

void AddClientPort(uint16_t port, grpc::ClientContext* context) {
  context->AddMetadata(kPortKey, StrCat(port));
}

std::string AddressOfCaller(const grpc::ServerContextBase& context) {
  // gRPC names the caller "ipv4:IP:PORT" or "ipv6:%5BIP%5D:PORT", with the port of its socket.
  std::string peer = absl::StrReplaceAll(context.peer(), {{"%5B", "["}, {"%5D", "]"}});
  peer.erase(0, peer.find(':') + 1);
  peer.erase(std::min(peer.rfind(':'), peer.size()));
  uint32_t port = 0;
  const bool named = absl::SimpleAtoi(ToAbsl(Get(context.client_metadata(), kPortKey)), &port);
  return named && port != 0 ? StrCat(peer, ":", port) : peer;
}

absl::StatusOr<Caller> CheckCaller(Authenticator& auth, const char* method, const Sender& self,
                                   const grpc::ServerContextBase& context) {
  const Metadata& metadata = context.client_metadata();
  const std::string proof(Get(metadata, kAuthKey));
  std::string secret;
  const absl::Status proven =
      auth.Check(method, SubjectOf(metadata), proof, context.peer(), &secret);
  if (!proven.ok()) return proven;
  absl::StatusOr<Caller> caller = ParseCaller(metadata, self);
  if (!caller.ok()) return caller;
  caller->proof = proof;
  caller->secret = std::move(secret);
  return caller;
}

absl::StatusOr<Caller> ReadStranger(const Sender& self, const grpc::ServerContextBase& context) {
  absl::StatusOr<Caller> caller = ParseCaller(context.client_metadata(), self);
  if (caller.ok()) caller->sender.proven = false;
  return caller;
}

void AddAnswerer(const Authenticator& auth, const Sender& self, const Caller& caller,
                 grpc::ServerContextBase* context) {
  AddSender(self, [&](const char* key, const std::string& value) {
    context->AddInitialMetadata(key, value);
  });
  if (!caller.sender.proven) return;
  const std::string answer = auth.Answer(caller.proof, Subject(self, ""), caller.secret);
  if (!answer.empty()) context->AddInitialMetadata(kAuthKey, answer);
}

absl::StatusOr<Sender> CheckAnswerer(const Authenticator& auth, const Sender& self,
                                     const std::string& proof, const grpc::ClientContext& context) {
  const Metadata& metadata = context.GetServerInitialMetadata();
  if (metadata.find(kNodeKey) == metadata.end()) {
    return absl::NotFoundError("what answered there is no slotmesh node");
  }
  const std::string_view answer = Get(metadata, kAuthKey);
  if (auto status = auth.CheckAnswer(proof, SubjectOf(metadata), answer); !status.ok())
    return status;
  return ParseSender(metadata, self);
}

void AddKeepalive(grpc::ChannelArguments* arguments) {
  arguments->SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, kKeepaliveMs);
  arguments->SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, kKeepaliveTimeoutMs);
  arguments->SetInt(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
}

grpc::Status ToGrpc(const absl::Status& status) {
  if (status.ok()) return grpc::Status::OK;
  return {static_cast<grpc::StatusCode>(status.code()), std::string(status.message())};
}

absl::Status FromGrpc(const grpc::Status& status) {
  return {static_cast<absl::StatusCode>(status.error_code()), status.error_message()};
}

}  // namespace slotmesh::bus
