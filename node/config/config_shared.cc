// ConfigStore: the values that the cluster has set, and the origin of each value.
#include <algorithm>

#include "node/config/config_store.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

absl::Status NotShared(std::string_view name, std::string_view why) {
  return absl::InvalidArgumentError(StrCat("'", name, "' cannot be set for the cluster: ", why));
}

std::string_view WhyNotShareable(const Directive& directive) {
  if (directive.Has(kRepeated)) return "only a configuration file can have it";
  if (directive.Has(kImmutable)) return "each node reads it from its own configuration file";
  return "it describes one node";
}

}  // namespace

SettingState ConfigStore::StateOf(const Directive& directive) const {
  SettingState state{.name = std::string(directive.name),
                     .value = Shown(directive),
                     .sensitive = directive.Has(kSensitive),
                     .shareable = directive.IsShareable()};
  if (std::ranges::contains(loaded_, &directive)) state.origin = SettingOrigin::kFile;
  return WithChanges(std::move(state));
}

SettingState ConfigStore::StateOf(const ConfigExtension::Setting& setting) const {
  SettingState state{.name = setting.name,
                     .value = setting.value,
                     .origin = setting.is_default ? SettingOrigin::kDefault : SettingOrigin::kFile,
                     .sensitive = setting.sensitive,
                     .shareable = extension_->CheckSettable(setting.name, /*local=*/false).ok(),
                     .is_default = setting.is_default};
  return WithChanges(std::move(state));
}

SettingState ConfigStore::WithChanges(SettingState state) const {
  if (set_here_.contains(state.name)) state.origin = SettingOrigin::kNode;
  if (hidden_.contains(state.name)) state.origin = SettingOrigin::kCluster;
  return state;
}

std::optional<SettingState> ConfigStore::StateOf(std::string_view name) const {
  if (extension_ == nullptr || !extension_->Has(name)) {
    const Directive* const directive = FindDirective(name);
    return directive == nullptr ? std::nullopt : std::optional(StateOf(*directive));
  }
  const std::vector<ConfigExtension::Setting> settings = extension_->Settings();
  for (size_t i = 0; i < settings.size(); ++i) {
    if (EqualsIgnoreCase(settings[i].name, name))
      return StateOf(settings[settings[i].is_alias ? i - 1 : i]);
  }
  return std::nullopt;
}

std::vector<SettingState> ConfigStore::States() const {
  std::vector<SettingState> states;
  for (const Directive& directive : AllDirectives()) {
    if (!directive.Has(kRepeated) && !IsReplaced(directive)) states.push_back(StateOf(directive));
  }
  if (extension_ == nullptr) return states;
  for (const ConfigExtension::Setting& setting : extension_->Settings()) {
    if (!setting.is_alias) states.push_back(StateOf(setting));
  }
  return states;
}

std::string ConfigStore::OwnValue(std::string_view name) const {
  const SettingState state = StateOf(name).value_or(SettingState());
  const auto own = hidden_.find(state.name);
  return own == hidden_.end() ? state.value : own->second.value;
}

Config ConfigStore::OwnConfig() const {
  Config config = config_;
  for (const auto& [name, own] : hidden_) {
    const Directive* const directive = FindDirective(name);
    if (directive != nullptr) SetFromText(*directive, own.value, &config).IgnoreError();
  }
  return config;
}

absl::StatusOr<ConfigStore::NameValue> ConfigStore::CheckShared(std::string_view name,
                                                                std::string_view value) {
  const std::optional<SettingState> before = StateOf(name);
  if (!before.has_value())
    return NotShared(name, "this node has no such directive or module setting");
  const Directive* const directive = FindDirective(before->name);
  if (directive != nullptr && !directive->IsShareable())
    return NotShared(name, WhyNotShareable(*directive));
  if (directive != nullptr && !directive->Has(kCheckedByUse) && !IsReplaced(*directive)) {
    Config scratch = config_;
    const absl::Status parsed = SetFromText(*directive, value, &scratch);
    if (!parsed.ok()) return NotShared(name, ToStd(parsed.message()));
    return NameValue(before->name, directive->Get(scratch));
  }
  const absl::Status tried = SetValues({before->name, value}, /*local=*/false);
  if (!tried.ok()) return NotShared(name, ReasonIn(tried));
  NameValue shown(before->name, StateOf(before->name).value_or(*before).value);
  SetValues({before->name, before->value}, /*local=*/false).IgnoreError();
  return shown;
}

absl::Status ConfigStore::ChangeForCluster(const SettingState& setting, std::string_view value) {
  if (value == setting.value) return absl::OkStatus();
  const Directive* const directive = FindDirective(setting.name);
  if (directive != nullptr && directive->Has(kImmutable)) {
    return absl::FailedPreconditionError("it changes when the node restarts");
  }
  const absl::Status status = SetValues({setting.name, value}, /*local=*/false);
  if (!status.ok()) return absl::FailedPreconditionError(ToAbsl(ReasonIn(status)));
  if (on_set_) on_set_({setting.name});
  return absl::OkStatus();
}

absl::Status ConfigStore::Share(std::string_view name, std::string_view value) {
  const std::optional<SettingState> before = StateOf(name);
  if (!before.has_value()) return absl::NotFoundError("the node has no such setting");
  if (!before->shareable)
    return absl::FailedPreconditionError("the node does not let the cluster set it");
  absl::Status status = ChangeForCluster(*before, value);
  if (status.ok()) hidden_.try_emplace(before->name, *before);
  return status;
}

absl::Status ConfigStore::AssignShared(const Directive& directive, std::string_view value) {
  const SettingState before = StateOf(directive);
  absl::Status status = SetFromText(directive, value, &config_);
  if (status.ok()) hidden_.try_emplace(before.name, before);
  return status;
}

absl::Status ConfigStore::Unshare(std::string_view name) {
  const auto own = hidden_.find(name);
  if (own == hidden_.end()) return absl::OkStatus();
  const std::string value = own->second.value;
  const std::optional<SettingState> state = StateOf(name);
  absl::Status status = state.has_value() ? ChangeForCluster(*state, value) : absl::OkStatus();
  if (status.ok()) hidden_.erase(std::string(name));
  return status;
}

}  // namespace slotmesh::node
