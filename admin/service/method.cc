#include "admin/service/method.h"

#include <algorithm>
#include <utility>

#include "admin/rpc/wire_text.h"
#include "admin/service/request_text.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// Names the caller's subcommand if the change is only one of its steps.
std::string CauseOfCall(const RunningCall& call) {
  constexpr size_t kSubcommandBytesMax = 32;
  const std::string stated = PrintableText(call.caller.subcommand.substr(0, kSubcommandBytesMax));
  const std::string_view change = call.method.change;
  if (change.starts_with(stated)) return StrCat("slotmesh ", change);
  return StrCat("slotmesh ", stated);
}

}  // namespace

absl::StatusOr<ConfigControl*> RunningCall::config() const {
  if (state.options.config != nullptr) return state.options.config;
  return absl::UnimplementedError("the node has no shared configuration");
}

bool RunningCall::Sleep(absl::Duration duration) const {
  const absl::Time end = state.options.now() + duration;
  while (!IsCancelled()) {
    const absl::Duration left = end - state.options.now();
    if (left <= absl::ZeroDuration()) return true;
    state.options.sleep(std::min(left, kWatchEveryMin));
  }
  return false;
}

bool RunningCall::Send(google::protobuf::Message* reply) {
  has_replied = true;
  MakeStringsValid(reply);
  return caller.send(reply->SerializeAsString());
}

OperationEnvironment RunningCall::ForOperations(
    std::optional<Losses> accepted, std::function<void(const ProgressReport&)> report) const {
  return {.now = state.options.now,
          .sleep = state.options.sleep,
          .cancelled = [this] { return IsCancelled(); },
          .report = std::move(report),
          .accepted = accepted.value_or(Losses()),
          .forecasts_evictions = accepted.has_value(),
          .rehearses = dry_run};
}

absl::Status RunningCall::Parse(const std::string& bytes, google::protobuf::Message* request) {
  if (!request->ParseFromString(bytes))
    return absl::InvalidArgumentError(StrCat("the request for ", method.name, " is malformed"));
  if (!method.change.empty()) arguments = ArgumentsText(*request, [this] { return View(); });
  return absl::OkStatus();
}

absl::StatusOr<ClusterView> RunningCall::View() const {
  return state.options.urgent != nullptr ? state.options.urgent->View() : control().View();
}

std::shared_ptr<const void> RunningCall::Explain(CauseScope scope, std::string_view detail) const {
  if (dry_run) return nullptr;
  return control().Explain(scope, StrCat(CauseOfCall(*this), detail), caller.actor);
}

std::string RunningCall::Describe() const {
  const Actor& actor = caller.actor;
  return StrCat(CauseOfCall(*this), arguments, actor.user.empty() ? "" : ", by " + actor.user,
                actor.address.empty() ? "" : ", from " + actor.address);
}

void RunningCall::Audit(std::string_view remark) {
  if (method.change.empty() || dry_run || std::exchange(audited, true)) return;
  std::string text = CauseOfCall(*this);
  // The caller may state any subcommand, so the text always has the node's own name of the change.
  if (text != StrCat("slotmesh ", method.change)) text = StrCat(text, ": ", method.change);
  control().Audit(StrCat(text, arguments, remark), caller.actor);
}

absl::StatusOr<const AdminMethod*> FindAdminMethod(std::string_view name) {
  for (const auto methods :
       {ReadingMethods(), MemberMethods(), CatalogMethods(), DryRunMethods()}) {
    const auto* const found = std::ranges::find(methods, name, &AdminMethod::name);
    if (found != methods.end()) return found;
  }
  return absl::UnimplementedError("the node does not know this request: it runs an older release");
}

}  // namespace slotmesh::admin
