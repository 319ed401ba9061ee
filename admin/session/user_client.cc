#include "admin/session/user_client.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/resp/cause.h"
#include "admin/rpc/methods.h"
#include "admin/session/advice.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// A member answers twice a second while a call runs. This is the patience of the bus's keepalives.
constexpr absl::Duration kSilenceMax = absl::Seconds(15);
constexpr absl::Duration kBusyPause = absl::Milliseconds(200);

class UserClient final : public AdminClient {
 public:
  explicit UserClient(UserClientOptions options) : options_(std::move(options)) {}

 private:
  absl::Status CallInto(const Message& request, Message* reply) override {
    RETURN_IF_ERROR(Begin(request, *reply, /*streams=*/false));
    absl::Status status = Follow(options_.now() + options_.timeout, reply, [] { return true; });
    // A member that obeys may stop before its reply has left.
    const bool restarts = request.GetDescriptor() == wire::RestartRequest::descriptor();
    return restarts && running_ && absl::IsUnavailable(status) ? absl::OkStatus() : status;
  }

  absl::Status StreamInto(const Message& request, Message* reply,
                          absl::FunctionRef<bool()> on_reply) override {
    RETURN_IF_ERROR(Begin(request, *reply, /*streams=*/true));
    absl::Status status = Follow(absl::InfiniteFuture(), reply, on_reply);
    if (running_) port_.reset();  // That cancels the call.
    return status;
  }

  absl::Status Begin(const Message& request, const Message& reply, bool streams) {
    ASSIGN_OR_RETURN(const auto* const rpc, RpcFor(request, reply, streams));
    // The member may have closed the connection since the last call.
    if (running_ || !port_.has_value() || !port_->Listen(absl::ZeroDuration()).ok()) {
      ASSIGN_OR_RETURN(RespClient opened, options_.open(options_.node));
      port_.emplace(std::move(opened));
    }
    running_ = true;
    return Send(
        {"SERVERADMIN", "CALL", rpc->name(), options_.subcommand, request.SerializeAsString()});
  }

  absl::Status Send(const std::vector<std::string>& words) {
    const absl::Status sent = port_->SendCommand(words);
    return sent.ok() ? sent : About(options_.node, sent);
  }

  absl::StatusOr<node::ReplyValue> Receive(absl::Time deadline) {
    const absl::Time end =
        std::min(deadline, options_.now() + std::max(kSilenceMax, options_.timeout));
    while (options_.now() < end) {
      auto news = port_->Listen(end - options_.now());
      if (!news.ok()) {
        return WithAdvice(About(options_.node, news.status()),
                          "The node has stopped, or has revoked this user. A change may have been "
                          "made all the same, which slotmesh events shows.");
      }
      if (news->has_value()) return **std::move(news);
    }
    return About(options_.node, absl::DeadlineExceededError("the node did not answer in time"));
  }

  absl::Status Follow(absl::Time deadline, Message* reply, absl::FunctionRef<bool()> on_reply) {
    for (bool has_started = false;; has_started = true) {
      ASSIGN_OR_RETURN(const node::ReplyValue news, Receive(deadline));
      // The call outlasts a busy script, and a change of the member's role.
      if (has_started && CauseOf(news) == Cause::kBusy) {
        RETURN_IF_ERROR(port_->Listen(kBusyPause).status());
      } else if (CauseOf(news) != Cause::kUnblocked) {
        if (news.elements.size() < 2) return ErrorOf(news);
        for (size_t i = 2; i < news.elements.size(); ++i) {
          if (!reply->ParseFromString(news.elements[i].text)) return ErrorOf(news);
          if (!on_reply()) return absl::OkStatus();
        }
        const int64_t code = news.elements[0].integer;
        running_ = code < 0;
        if (!running_) return {static_cast<absl::StatusCode>(code), news.elements[1].text};
      }
      RETURN_IF_ERROR(Send({"SERVERADMIN", "NEXT"}));
    }
  }

  absl::Status ErrorOf(const node::ReplyValue& news) const {
    if (CauseOf(news) == Cause::kUnknownCommand) {
      return About(
          options_.node,
          absl::UnimplementedError(
              "the node runs an older release, which answers only with the cluster's secret"));
    }
    if (news.is_error()) return FromError(options_.node, news.text);
    return About(options_.node, absl::DataLossError("its reply cannot be parsed"));
  }

  const UserClientOptions options_;
  std::optional<RespClient> port_;
  bool running_ = false;  // The result of the last call has not arrived.
};

}  // namespace

std::unique_ptr<AdminClient> MakeUserClient(UserClientOptions options) {
  return std::make_unique<UserClient>(std::move(options));
}

}  // namespace slotmesh::admin
