#include "modules/built_in_families.h"

#include <algorithm>
#include <string>
#include <utility>

#include "node/types/extension_type.h"
#include "slots/base/check.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::modules {
namespace {

std::vector<std::string_view> CommandNamesOf(const node::ExtensionFamily& family) {
  std::vector<std::string_view> names;
  for (const absl::Span<const node::CommandSpec> rows : family.commands) {
    for (const node::CommandSpec& row : rows) names.push_back(row.name);
  }
  return names;
}

bool ContainsName(const std::vector<std::string_view>& names, std::string_view name) {
  return std::ranges::any_of(names,
                             [&](std::string_view one) { return EqualsIgnoreCase(one, name); });
}

bool HasValueOf(const node::Keyspace& keyspace, const node::ExtensionTypes& types) {
  bool found = false;
  for (const int index : keyspace.indexes()) {
    keyspace.database(index).ForEach([&](int /*slot*/, const node::Entry& entry) {
      found = found || (entry.kind() == node::ValueKind::kExtension &&
                        std::ranges::contains(types, entry.object()->type()));
    });
  }
  return found;
}

// Empty if the family can be withdrawn.
std::string_view ObstacleToWithdrawal(const node::Engine& engine,
                                      const node::ExtensionFamily& family) {
  for (const std::string_view name : CommandNamesOf(family)) {
    const node::Command* command = engine.registry.Find(name);
    // The module would bring back a command that the operator has hidden.
    if (command == nullptr || command->full_name() != name) {
      return "of which rename-command names a command. Use ACL rules instead";
    }
  }
  if (family.has_indexes && family.has_indexes()) return "which has indexes. Drop them first";
  if (family.types.empty()) return {};
  if (engine.role->StagesMoves()) return "whose values a slot move may bring. Retry after the move";
  if (HasValueOf(engine.keyspace, family.types)) {
    return "which has values. Add loadmodule to the configuration, and restart the node";
  }
  return {};
}

}  // namespace

BuiltInFamilies::BuiltInFamilies(const Host& host) : engine_(host.engine), log_(host.log) {
  engine_.type_settings.extension_types = &offered_types_;
}

BuiltInFamilies::~BuiltInFamilies() { engine_.type_settings.extension_types = nullptr; }

absl::Status BuiltInFamilies::Add(node::ExtensionFamily family) {
  families_.push_back({std::move(family), {}});
  return IsOffered(families_.back()) ? Offer(families_.back()) : absl::OkStatus();
}

bool BuiltInFamilies::IsOffered(const Family& family) const {
  return engine_.config.*family.enabled && family.claimants.empty();
}

std::vector<std::string_view> BuiltInFamilies::OfferedNames() const {
  std::vector<std::string_view> names;
  for (const Family& family : families_) {
    if (IsOffered(family)) names.push_back(family.module);
  }
  return names;
}

absl::Status BuiltInFamilies::Offer(const Family& family) {
  for (const absl::Span<const node::CommandSpec> rows : family.commands) {
    RETURN_IF_ERROR(engine_.registry.AddFamily(rows, family.state));
  }
  offered_types_.insert(offered_types_.end(), family.types.begin(), family.types.end());
  if (family.on_offer) family.on_offer(true);
  return absl::OkStatus();
}

absl::Status BuiltInFamilies::Withdraw(const Family& family) {
  if (const std::string_view obstacle = ObstacleToWithdrawal(engine_, family); !obstacle.empty()) {
    return absl::FailedPreconditionError(
        StrCat("The module would replace the built-in '", family.module, "', ", obstacle, "."));
  }
  for (const std::string_view name : CommandNamesOf(family))
    engine_.registry.Remove(*engine_.registry.Find(name));
  for (const node::ExtensionType* type : family.types) std::erase(offered_types_, type);
  if (family.on_offer) family.on_offer(false);
  return absl::OkStatus();
}

bool BuiltInFamilies::Claim(const Module& module, absl::FunctionRef<bool(const Family&)> has_name) {
  const auto family = std::ranges::find_if(families_, has_name);
  if (family == families_.end() || !refusal_.ok()) return false;
  if (IsOffered(*family)) {
    refusal_ = Withdraw(*family);
    if (!refusal_.ok()) return false;
    log_.Notice(
        StrCat("The module ", module.path, " replaces the built-in '", family->module, "'"));
  }
  if (!std::ranges::contains(family->claimants, &module)) family->claimants.push_back(&module);
  return true;
}

void BuiltInFamilies::ClaimModuleName(const Module& module, std::string_view name) {
  Claim(module, [&](const Family& family) { return EqualsIgnoreCase(family.module, name); });
}

void BuiltInFamilies::ClaimType(const Module& module, std::string_view name) {
  Claim(module, [&](const Family& family) {
    return std::ranges::contains(family.types, name, &node::ExtensionType::name);
  });
}

void BuiltInFamilies::ClaimCommand(const Module& module, std::string_view name) {
  Claim(module, [&](const Family& family) { return ContainsName(CommandNamesOf(family), name); });
}

bool BuiltInFamilies::ClaimDirective(const Module& module, std::string_view name) {
  return Claim(module, [&](const Family& family) { return ContainsName(family.directives, name); });
}

bool BuiltInFamilies::ClaimCategory(const Module& module, std::string_view name) {
  const node::Acl category = engine_.registry.categories().Find(name).value_or(node::Acl::kNone);
  return Claim(module, [&](const Family& family) { return Has(family.categories, category); });
}

void BuiltInFamilies::Forget(Module& module) {
  refusal_ = absl::OkStatus();
  for (Family& family : families_) {
    if (std::erase(family.claimants, &module) == 0 || !IsOffered(family)) continue;
    CHECK(Offer(family).ok());  // Only a claimant can have taken one of its names.
    log_.Notice(StrCat("The built-in '", family.module, "' is available again"));
  }
}

}  // namespace slotmesh::modules
