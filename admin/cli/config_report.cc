#include "admin/cli/config_report.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "admin/cli/table.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "admin/setup/machine_files.h"
#include "admin/view/json_output.h"
#include "slots/base/plain_text.h"

namespace slotmesh::admin {
namespace {

using ReportedSetting = wire::ConfigReply::Setting;

constexpr char kHiddenValue[] = "(hidden)";

std::string ValueCell(const std::string& value) {
  return value.empty() ? "\"\"" : PrintableText(value);
}

std::string ShownOrigin(const ReportedSetting& setting) {
  return setting.origin().empty() ? "missing" : setting.origin();
}

struct SettingHolders {
  bool IsOnlyStaggered(const std::string& name) const {
    return name == setup::kStaggeredSetting &&
           std::ranges::all_of(values | std::views::keys, &setup::IsStaggeredValue);
  }

  std::map<std::tuple<std::string, uint32_t, std::string>, std::vector<std::string>> by_variant;
  std::set<std::pair<std::string, uint32_t>> values;
  bool bypasses_cluster = false;  // A member does not use the value that the cluster has.
};

}  // namespace

std::string UsersText(const wire::ConfigReply& reply) {
  Table table({"USER", "ORIGIN", ">PASSWORDS", "RULES"});
  for (const wire::ConfigReply::User& user : reply.users()) {
    table.Add({PrintableText(user.name()), user.shared() ? "cluster" : "node",
               absl::StrCat(user.passwords()), PrintableText(user.rules())});
  }
  if (reply.roles().empty()) return table.Render();
  Table roles({"ROLE", "ORIGIN", "RULES"});
  for (const wire::ConfigReply::User& role : reply.roles())
    roles.Add({PrintableText(role.name()), role.shared() ? "cluster" : "node",
               PrintableText(role.rules())});
  return absl::StrCat(table.Render(), "\n", roles.Render());
}

std::string UsersJson(const wire::ConfigReply& reply) {
  Json users = Json::array();
  for (const wire::ConfigReply::User& user : reply.users()) {
    users.push_back({{"name", user.name()},
                     {"origin", user.shared() ? "cluster" : "node"},
                     {"passwords", user.passwords()},
                     {"rules", user.rules()}});
  }
  Json roles = Json::array();
  for (const wire::ConfigReply::User& role : reply.roles()) {
    roles.push_back({{"name", role.name()},
                     {"origin", role.shared() ? "cluster" : "node"},
                     {"rules", role.rules()}});
  }
  return Dump({{"users", std::move(users)}, {"roles", std::move(roles)}});
}

std::string SettingsText(const ShownSettings& settings) {
  if (settings.empty())
    return "The cluster sets nothing. To see all settings: slotmesh config get '*'\n";
  Table table({"SETTING", "ORIGIN", "VALUE"});
  for (const ReportedSetting& setting : settings) {
    table.Add({PrintableText(setting.name()), ShownOrigin(setting),
               setting.digest() != 0 ? kHiddenValue : ValueCell(setting.value())});
  }
  return table.Render();
}

std::string SettingsJson(const ShownSettings& settings) {
  Json rows = Json::array();
  for (const ReportedSetting& setting : settings) {
    rows.push_back({{"name", setting.name()},
                    {"value", setting.digest() != 0 ? kHiddenValue : setting.value()},
                    {"origin", ShownOrigin(setting)},
                    {"shared", setting.shared()}});
  }
  return Dump({{"settings", std::move(rows)}});
}

ConfigDiff CompareConfigs(const std::vector<MemberReply<wire::ConfigReply>>& members) {
  ConfigDiff diff{.members = members.size()};
  std::map<std::string, SettingHolders> settings;
  for (const auto& [node, reply] : members) {
    const std::string address = AddressText(*node);
    if (!reply.ok()) {
      diff.problems.push_back(
          absl::IsUnimplemented(reply.status())
              ? absl::StrCat(address, " runs an older version of slotmesh")
              : absl::StrCat(address, " does not answer: ", reply.status().message()));
      continue;
    }
    for (const std::string& problem : reply->problems())
      diff.problems.push_back(absl::StrCat(address, " has not applied ", problem));
    for (const ReportedSetting& setting : reply->settings()) {
      // An arbiter holds no data, so only what the cluster sets matters there.
      const bool matters =
          RoleOf(*node) != NodeRole::kArbiter || (setting.shared() && !setting.origin().empty());
      if (!setting.shareable() || !matters) continue;
      SettingHolders& holders = settings[setting.name()];
      holders.by_variant[{setting.value(), setting.digest(), ShownOrigin(setting)}].push_back(
          address);
      holders.values.emplace(setting.value(), setting.digest());
      holders.bypasses_cluster |= setting.shared() && setting.origin() != "cluster";
    }
  }
  for (auto& [name, holders] : settings) {
    const bool agree = holders.values.size() < 2 || holders.IsOnlyStaggered(name);
    if (agree && !holders.bypasses_cluster) continue;
    for (auto& [variant, nodes] : holders.by_variant) {
      const auto& [value, digest, origin] = variant;
      const auto number =
          std::distance(holders.values.begin(), holders.values.find({value, digest})) + 1;
      std::ranges::sort(nodes);
      diff.variants.push_back({name,
                               digest != 0 ? absl::StrCat("(hidden value ", number, ")") : value,
                               origin, std::move(nodes)});
    }
  }
  std::ranges::sort(diff.problems);
  return diff;
}

std::string ConfigDiffText(const ConfigDiff& diff) {
  if (diff.empty())
    return absl::StrCat("The settings are the same on all ", diff.members, " members.\n");
  Table table({"SETTING", "VALUE", "ORIGIN", "NODE"});
  for (const ConfigDiff::Variant& variant : diff.variants) {
    table.Add({PrintableText(variant.setting), ValueCell(variant.value), variant.origin,
               variant.nodes[0]});
    for (size_t i = 1; i < variant.nodes.size(); ++i) table.Add({"", "", "", variant.nodes[i]});
  }
  std::string text = diff.variants.empty() ? "" : table.Render();
  for (const std::string& problem : diff.problems)
    absl::StrAppend(&text, PrintableText(problem), "\n");
  return text;
}

std::string ConfigDiffJson(const ConfigDiff& diff) {
  Json variants = Json::array();
  for (const ConfigDiff::Variant& variant : diff.variants) {
    variants.push_back({{"name", variant.setting},
                        {"value", variant.value},
                        {"origin", variant.origin},
                        {"nodes", variant.nodes}});
  }
  return Dump({{"members", diff.members},
               {"differences", std::move(variants)},
               {"problems", diff.problems}});
}

}  // namespace slotmesh::admin
