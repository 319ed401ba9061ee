// One row for each RPC of admin.proto: its handler, the rights that it needs, and its events.
//
// A handler knows no transport. It runs on the thread of its call, and may block.
#ifndef SLOTMESH_ADMIN_SERVICE_METHOD_H_
#define SLOTMESH_ADMIN_SERVICE_METHOD_H_

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "admin/operations/operation.h"
#include "admin/rpc/consent.h"
#include "admin/service/layout_claim.h"
#include "admin/service/planned_stop.h"
#include "admin/service/service.h"
#include "google/protobuf/message.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {

// Whoever may change users can give itself every other right.
inline constexpr char kAdministratorRights[] = "acl|setuser";

// The state that all calls of one service share. Thread-safe.
struct ServiceState {
  ClusterControl& control;
  const AdminServiceOptions options;
  PlannedStop planned_stop = {};
  std::atomic<bool> stopping = false;
  std::shared_ptr<LayoutClaim> layout = std::make_shared<LayoutClaim>();  // A dry run shares it.
};

struct RunningCall;

struct AdminMethod {
  std::string_view name;
  // Commands, as in ACL rules and separated by spaces. A user must be allowed to run all of them.
  std::string_view rights;
  absl::Status (*run)(RunningCall& call, const std::string& request);
  // The subcommand of `slotmesh` that names this change in events. Empty if it is no change.
  std::string_view change = {};
  std::string (*more_rights)(const std::string& request) = nullptr;  // Added to `rights`.
};

struct RunningCall {
  ClusterControl& control() const { return state.control; }
  absl::StatusOr<ConfigControl*> config() const;
  // Unlike ClusterControl::View(), it does not wait for a busy engine.
  absl::StatusOr<ClusterView> View() const;

  bool IsCancelled() const { return state.stopping || caller.has_gone(); }
  // Returns false if the call is cancelled meanwhile.
  bool Sleep(absl::Duration duration) const;
  // Returns false if the caller has gone.
  bool Send(google::protobuf::Message* reply);
  // Makes operations use this call's clock, and end with it.
  // `accepted` is absent for a step that no operator has asked for.
  OperationEnvironment ForOperations(std::optional<Losses> accepted,
                                     std::function<void(const ProgressReport&)> report) const;
  // Parses the request, and notes its arguments for Audit().
  absl::Status Parse(const std::string& bytes, google::protobuf::Message* request);

  // While the result lives, the events in `scope` name this call as their cause.
  std::shared_ptr<const void> Explain(CauseScope scope, std::string_view detail = {}) const;
  // The command, its arguments and its caller, for another operator.
  std::string Describe() const;
  // Records a change as an event, once. `remark` ends its text.
  void Audit(std::string_view remark = {});

  ServiceState& state;
  const AdminMethod& method;
  const AdminCaller& caller;
  bool dry_run = false;
  bool audited = false;  // A handler sets it if its change has events of its own.
  bool has_replied = false;
  std::string arguments = {};  // Each begins with a space.
};

template <typename Request, typename Reply>
absl::Status RunHandler(absl::Status (*handler)(RunningCall&, const Request&, Reply*),
                        RunningCall& call, const std::string& bytes) {
  Request request;
  Reply reply;
  RETURN_IF_ERROR(call.Parse(bytes, &request));
  RETURN_IF_ERROR(handler(call, request, &reply));
  call.Send(&reply);
  return absl::OkStatus();
}

// The handler of a stream sends its replies itself.
template <typename Request>
absl::Status RunHandler(absl::Status (*handler)(RunningCall&, const Request&), RunningCall& call,
                        const std::string& bytes) {
  Request request;
  RETURN_IF_ERROR(call.Parse(bytes, &request));
  return handler(call, request);
}

// Makes a typed handler an AdminMethod::run.
template <auto kHandler>
absl::Status Typed(RunningCall& call, const std::string& bytes) {
  return RunHandler(kHandler, call, bytes);
}

absl::Span<const AdminMethod> ReadingMethods();
absl::Span<const AdminMethod> MemberMethods();
absl::Span<const AdminMethod> CatalogMethods();
absl::Span<const AdminMethod> DryRunMethods();

// UNIMPLEMENTED if there is no such method.
absl::StatusOr<const AdminMethod*> FindAdminMethod(std::string_view name);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SERVICE_METHOD_H_
