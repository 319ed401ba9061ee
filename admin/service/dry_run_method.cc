// DryRun runs the handler of another RPC on a Rehearsal (admin/view/rehearsal.h).

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "admin/rpc/admin.pb.h"
#include "admin/rpc/methods.h"
#include "admin/rpc/wire_enums.h"
#include "admin/service/method.h"

namespace slotmesh::admin {
namespace {

// The other phases would claim that something is being changed.
constexpr Phase kRehearsedPhases[] = {Phase::kSkip, Phase::kBalance, Phase::kPlan, Phase::kRisk,
                                      Phase::kWould};

absl::StatusOr<const AdminMethod*> FindRehearsedMethod(const wire::DryRunRequest& request) {
  ASSIGN_OR_RETURN(const AdminMethod* const method, FindAdminMethod(request.method()));
  if (!method->change.empty()) return method;
  return absl::InvalidArgumentError(request.method() + " has no dry run");
}

absl::Status OnDryRun(RunningCall& call, const wire::DryRunRequest& request) {
  ASSIGN_OR_RETURN(const AdminMethod* const method, FindRehearsedMethod(request));
  AdminServiceOptions options = call.state.options;
  if (options.rehearse == nullptr) return absl::UnimplementedError("the node has no dry runs");
  const Rehearsal rehearsal = options.rehearse([&call](const std::string& text) {
    wire::Progress step;
    SetPhase(Phase::kWould, &step);
    step.set_text(text);
    call.Send(&step);
  });
  options.config = rehearsal.config.get();
  ServiceState state{
      .control = *rehearsal.control, .options = options, .layout = call.state.layout};

  wire::Progress last;
  AdminCaller caller = call.caller;
  caller.has_gone = [&call] { return call.IsCancelled(); };
  caller.send = [&](const std::string& reply) {
    if (!AdminRpcs().FindMethodByName(request.method())->server_streaming()) {
      last.set_reply(reply);
      return true;
    }
    wire::Progress progress;
    progress.ParseFromString(reply);
    if (progress.finished()) last.set_text(progress.text());
    const auto is_current = [&](Phase phase) { return IsIn(progress, phase); };
    return std::ranges::none_of(kRehearsedPhases, is_current) || call.Send(&progress);
  };
  RunningCall rehearsed{.state = state, .method = *method, .caller = caller, .dry_run = true};
  RETURN_IF_ERROR(method->run(rehearsed, request.request()));
  SetPhase(Phase::kDone, &last);
  last.set_finished(true);
  call.Send(&last);
  return absl::OkStatus();
}

// A dry run needs the rights of the real change.
std::string RightsForDryRun(const std::string& bytes) {
  wire::DryRunRequest request;
  if (!request.ParseFromString(bytes) || !FindRehearsedMethod(request).ok())
    return kAdministratorRights;
  return absl::StrJoin(
      RightsFor(request.method(), request.request()).value_or(std::vector<std::string>()), " ");
}

constexpr AdminMethod kDryRunMethods[] = {{"DryRun", "", Typed<OnDryRun>, {}, RightsForDryRun}};

}  // namespace

absl::Span<const AdminMethod> DryRunMethods() { return kDryRunMethods; }

}  // namespace slotmesh::admin
