// The RPCs that change what all members share: databases, libraries, users and settings.

#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_join.h"
#include "admin/operations/database_catalog.h"
#include "admin/operations/eviction_guard.h"
#include "admin/operations/rotate_secret.h"
#include "admin/operations/write_minimum.h"
#include "admin/rpc/admin.pb.h"
#include "admin/rpc/wire.h"
#include "admin/rpc/wire_config.h"
#include "admin/rpc/wire_names.h"
#include "admin/service/method.h"
#include "admin/view/ownership_text.h"
#include "slots/base/plain_text.h"

namespace slotmesh::admin {
namespace {

// A library's texts have to reach the voters.
constexpr absl::Duration kLibrariesTimeout = absl::Seconds(30);

// An RPC without a stream returns the reports of an EvictionGuard in its reply.
template <typename Request, typename Reply>
OperationEnvironment WarningInReply(const RunningCall& call, const Request& request, Reply* reply) {
  return call.ForOperations(ConsentOf(request), [reply](const ProgressReport& report) {
    reply->add_warnings(report.text);
  });
}

bool IsLone(const RunningCall& call) {
  const absl::StatusOr<ClusterView> view = call.View();
  return view.ok() && view->map->data().nodes.size() <= 1 && view->map->assigned_slots() == 0;
}

absl::Status FillDatabase(const RunningCall& call, const slots::DatabaseName& name,
                          wire::Database* out) {
  ASSIGN_OR_RETURN(const ClusterView view, call.control().View());
  const slots::WholeDatabase* const database = view.FindDatabase(name);
  if (database == nullptr) return NoSuchDatabase(name);
  *out = ToWire(*database, view);
  return absl::OkStatus();
}

absl::Status OnCreateDatabase(RunningCall& call, const wire::CreateDatabaseRequest& request,
                              wire::CreateDatabaseReply* reply) {
  const slots::DatabaseName name = FromWire(request.name());
  DatabaseCatalog catalog(call.control());
  RETURN_IF_ERROR(catalog.CreateDatabase(name, {request.maxmemory(), request.policy()},
                                         request.on(), request.isolated()));
  if (!name.user.empty())
    reply->set_unknown_user(!call.control().HasUser(name.user).value_or(true));
  return FillDatabase(call, name, reply->mutable_database());
}

absl::Status OnLimitDatabase(RunningCall& call, const wire::LimitDatabaseRequest& request,
                             wire::LimitDatabaseReply* reply) {
  const slots::DatabaseName name = FromWire(request.name());
  DatabaseCatalog catalog(call.control());
  RETURN_IF_ERROR(catalog.LimitDatabase(
      name, request.has_maxmemory() ? std::optional(request.maxmemory()) : std::nullopt,
      request.has_policy() ? std::optional(request.policy()) : std::nullopt, request.isolated(),
      WarningInReply(call, request, reply)));
  return FillDatabase(call, name, reply->mutable_database());
}

absl::Status OnDeleteDatabase(RunningCall& call, const wire::DeleteDatabaseRequest& request,
                              wire::DeleteDatabaseReply*) {
  return DatabaseCatalog(call.control()).DeleteDatabase(FromWire(request.name()));
}

absl::Status OnShareDatabases(RunningCall& call, const wire::ShareDatabasesRequest& request,
                              wire::ShareDatabasesReply*) {
  return DatabaseCatalog(call.control()).ShareDatabases(request.user());
}

absl::Status OnLoadLibrary(RunningCall& call, const wire::LoadLibraryRequest& request,
                           wire::LoadLibraryReply* reply) {
  ASSIGN_OR_RETURN(
      *reply->mutable_name(),
      call.control().LoadLibrary(request.text(), request.replace(), kLibrariesTimeout));
  reply->set_lone(IsLone(call));
  call.arguments.insert(0, " name=" + PrintableText(reply->name()));
  return absl::OkStatus();
}

absl::Status OnDeleteLibrary(RunningCall& call, const wire::DeleteLibraryRequest& request,
                             wire::DeleteLibraryReply* reply) {
  reply->set_lone(IsLone(call));
  return call.control().DeleteLibrary(request.name(), kLibrariesTimeout);
}

absl::Status OnChangeConfig(RunningCall& call, const wire::ChangeConfigRequest& request,
                            wire::ChangeConfigReply* reply) {
  ASSIGN_OR_RETURN(ConfigControl* const config, call.config());
  ASSIGN_OR_RETURN(auto edits, FromWire(request));
  RETURN_IF_ERROR(
      EvictionGuard(call.control(), WarningInReply(call, request, reply)).CheckEdits(edits));
  ASSIGN_OR_RETURN(const ClusterView view, call.control().View());
  for (const std::string& warning :
       WarningsOfWriteMinimum(view, WithImpliedMinimum(edits, *config)))
    reply->add_warnings(warning);
  const auto cause = call.Explain(CauseScope::kConfig);
  call.audited = true;
  ASSIGN_OR_RETURN(const node::SharedOutcome outcome, config->Change(std::move(edits)));
  reply->MergeFrom(ToWire(outcome));
  reply->set_bus_is_exposed(config->IsBusExposed());
  reply->set_lone(IsLone(call));
  return absl::OkStatus();
}

std::string RightsForEdits(const std::string& bytes) {
  using Edit = wire::ChangeConfigRequest::Edit;
  wire::ChangeConfigRequest request;
  if (!request.ParseFromString(bytes)) return kAdministratorRights;
  std::set<std::string> rights;
  for (const Edit& edit : request.edits()) {
    if (edit.kind() == Edit::SET_SETTING || edit.kind() == Edit::RESET_SETTING) {
      rights.insert("config|set");
    } else {
      rights.insert(edit.kind() == Edit::DELETE_USER ? "acl|deluser" : kAdministratorRights);
    }
  }
  return absl::StrJoin(rights, " ");
}

absl::Status OnRequireModule(RunningCall& call, const wire::RequireModuleRequest& request,
                             wire::RequireModuleReply*) {
  ASSIGN_OR_RETURN(ConfigControl* const config, call.config());
  const wire::RequiredModule& module = request.module();
  return config->RequireModule({module.name(), module.min_version()}, request.release());
}

absl::Status OnRotateSecret(RunningCall& call, const wire::RotateSecretRequest& request,
                            wire::RotateSecretReply* reply) {
  ASSIGN_OR_RETURN(ConfigControl* const config, call.config());
  const auto cause = call.Explain(CauseScope::kConfig);
  call.audited = true;
  reply->set_bus_is_exposed(config->IsBusExposed());
  reply->set_lone(IsLone(call));
  return RotateSecret(*config, request.secret(), request.keep_old());
}

// The service records each successful change as an event.
absl::Status OnAnnounceRestore(RunningCall&, const wire::AnnounceRestoreRequest&,
                               wire::AnnounceRestoreReply*) {
  return absl::OkStatus();
}

constexpr AdminMethod kCatalogMethods[] = {
    // Databases decide which keys each user sees.
    {"CreateDatabase", kAdministratorRights, Typed<OnCreateDatabase>, "database create"},
    {"LimitDatabase", kAdministratorRights, Typed<OnLimitDatabase>, "database set"},
    {"DeleteDatabase", kAdministratorRights, Typed<OnDeleteDatabase>, "database delete"},
    {"ShareDatabases", kAdministratorRights, Typed<OnShareDatabases>, "database share"},
    {"LoadLibrary", "function|load", Typed<OnLoadLibrary>, "functions load"},
    {"DeleteLibrary", "function|delete", Typed<OnDeleteLibrary>, "functions delete"},
    {"ChangeConfig", "", Typed<OnChangeConfig>, "users or config", RightsForEdits},
    {"RequireModule", "module|load", Typed<OnRequireModule>, "modules require"},
    {"RotateSecret", kAdministratorRights, Typed<OnRotateSecret>, "secret rotate"},
    {"AnnounceRestore", "restore", Typed<OnAnnounceRestore>, "restore"},
};

}  // namespace

absl::Span<const AdminMethod> CatalogMethods() { return kCatalogMethods; }

}  // namespace slotmesh::admin
