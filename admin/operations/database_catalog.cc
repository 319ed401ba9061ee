#include "admin/operations/database_catalog.h"

#include <algorithm>

#include "admin/operations/eviction_guard.h"
#include "admin/operations/operation.h"
#include "admin/view/ownership_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

// The user's record, or a new one.
slots::UserNamespace NamespaceOf(const ClusterView& view, const std::string& user) {
  const auto found = std::ranges::find(view.namespaces, user, &slots::UserNamespace::user);
  return found == view.namespaces.end() ? slots::UserNamespace{.user = user} : *found;
}

absl::Status NobodyToIsolate() {
  return absl::InvalidArgumentError("only a user can be isolated: add --owner NAME");
}

}  // namespace

absl::Status DatabaseCatalog::CreateDatabase(const slots::DatabaseName& name,
                                             const slots::DatabaseLimit& limit,
                                             const std::string& on, bool isolated) {
  if (isolated && name.user.empty()) return NobodyToIsolate();
  ASSIGN_OR_RETURN(const ClusterView view, control_.View());
  if (view.FindDatabase(name) != nullptr) {
    return absl::AlreadyExistsError(StrCat(
        slots::Describe(name), " exists already; slotmesh database set changes its limit, and ",
        "slotmesh database move its node"));
  }
  const absl::StatusOr<slots::ShardId> shard =
      on.empty() ? slots::ShardId() : FindReceivingShard(view, on);
  if (!shard.ok()) return shard.status();
  // The record comes first, so that the database never exists without its isolation.
  if (isolated) {
    absl::Status status =
        control_.ChangeNamespace({name.user, true, limit}, /*remove=*/false, kStepTimeout);
    if (!status.ok()) return status;
  }
  return control_.CreateDatabase(name, limit, *shard, kStepTimeout);
}

absl::Status DatabaseCatalog::IsolateUser(const slots::DatabaseName& name) {
  ASSIGN_OR_RETURN(const slots::WholeDatabase database, FindDatabase(control_.View(), name));
  return control_.ChangeNamespace({name.user, true, database.limit}, /*remove=*/false,
                                  kStepTimeout);
}

absl::Status DatabaseCatalog::ShareDatabases(const std::string& user) {
  ASSIGN_OR_RETURN(const ClusterView view, control_.View());
  if (view.remembered) return DatabasesUnknown();
  if (!std::ranges::contains(view.namespaces, user, &slots::UserNamespace::user)) {
    return absl::NotFoundError(
        StrCat("user '", user, "' is not isolated, and has not lost its last database"));
  }
  return control_.ChangeNamespace({.user = user}, /*remove=*/true, kStepTimeout);
}

absl::Status DatabaseCatalog::KeepNamespaceIfLast(const slots::WholeDatabase& database) {
  const std::string& user = database.name.user;
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok() || user.empty()) return view.status();
  const bool has_other =
      std::ranges::any_of(view->databases, [&](const slots::WholeDatabase& other) {
        return other.name.user == user && other.name != database.name;
      });
  if (has_other) return absl::OkStatus();
  slots::UserNamespace record = NamespaceOf(*view, user);
  record.limit = database.limit;
  if (std::ranges::contains(view->namespaces, record)) return absl::OkStatus();
  return control_.ChangeNamespace(record, /*remove=*/false, kStepTimeout);
}

absl::Status DatabaseCatalog::LimitDatabase(const slots::DatabaseName& name,
                                            std::optional<uint64_t> maxmemory,
                                            const std::optional<std::string>& policy, bool isolated,
                                            const OperationEnvironment& environment) {
  if (isolated && name.user.empty()) return NobodyToIsolate();
  ASSIGN_OR_RETURN(slots::WholeDatabase database, FindDatabase(control_.View(), name));
  if (maxmemory.has_value()) database.limit.maxmemory = *maxmemory;
  if (policy.has_value()) database.limit.policy = *policy;
  RETURN_IF_ERROR(EvictionGuard(control_, environment).CheckDatabaseLimit(database));
  if (isolated) RETURN_IF_ERROR(IsolateUser(name));
  return control_.LimitDatabase(database, kStepTimeout);
}

absl::Status DatabaseCatalog::DeleteDatabase(const slots::DatabaseName& name) {
  ASSIGN_OR_RETURN(const slots::WholeDatabase database, FindDatabase(control_.View(), name));
  RETURN_IF_ERROR(KeepNamespaceIfLast(database));
  RETURN_IF_ERROR(control_.DeleteDatabase(database, kStepTimeout));
  // Another operator may have deleted the user's other database meanwhile.
  return KeepNamespaceIfLast(database);
}

}  // namespace slotmesh::admin
