// Findings about users, directives and modules that differ between members.
#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "admin/cli/view/diagnosis_parts.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::diagnosis {
namespace {

using Holders = std::vector<const wire::Node*>;
using HoldersByDigest = std::map<uint32_t, Holders>;
using Directives = std::map<std::string, std::string>;

constexpr size_t kUserFindingsMax = 10;
// Machines of one size rarely give exactly the same limit.
constexpr uint64_t kMaxmemoryPercentMin = 90;

// Null for a member that holds no data, or whose settings are unknown.
const wire::SettingsReply* SettingsOf(const Survey& survey, const wire::Node& node) {
  if (RoleOf(node) == NodeRole::kArbiter || OwnStatus(survey, node) == nullptr) return nullptr;
  const std::optional<wire::SettingsReply>& settings = survey.at(node.id()).settings;
  return settings.has_value() ? &*settings : nullptr;
}

struct UserVariants {
  Holders holders;
  HoldersByDigest rules;
  HoldersByDigest passwords;
};

Holders Without(Holders nodes, const Holders& others) {
  std::erase_if(nodes, [&](const wire::Node* node) { return std::ranges::contains(others, node); });
  return nodes;
}

// Empty if all members agree. Sets *example to a member that has the most common form of the user.
std::string DescribeDifference(const UserVariants& user, const Holders& all,
                               const wire::Node** example) {
  *example = user.holders.front();
  if (user.holders.size() < all.size()) {
    return StrCat("is missing on ", AddressList(Without(all, user.holders)));
  }
  const bool by_rules = user.rules.size() > 1;
  const HoldersByDigest& variants = by_rules ? user.rules : user.passwords;
  if (variants.size() < 2) return "";
  const auto common = std::ranges::max_element(
      variants, {}, [](const auto& variant) { return variant.second.size(); });
  Holders odd;
  for (const auto& [digest, holders] : variants) {
    if (digest != common->first) odd.insert(odd.end(), holders.begin(), holders.end());
  }
  *example = common->second.front();
  return StrCat("has other ", by_rules ? "rules" : "passwords", " on ", AddressList(odd),
                " than on ", AddressList(common->second));
}

Directives DirectivesOf(const wire::SettingsReply& settings) {
  Directives directives;
  for (const auto& directive : settings.directives()) {
    directives[directive.name()] = directive.value();
  }
  return directives;
}

// 0 stands for no limit.
bool IsSmallerLimit(const std::string& replica, const std::string& primary) {
  uint64_t own = 0;
  uint64_t wanted = 0;
  if (!absl::SimpleAtoi(replica, &own) || !absl::SimpleAtoi(primary, &wanted)) return false;
  return own != 0 && (wanted == 0 || own < wanted / 100 * kMaxmemoryPercentMin);
}

// Such a directive turns a built-in family of types on or off.
bool IsFamilySwitch(const std::string& name) { return name.starts_with("builtin-"); }

bool Matters(const std::string& name, const std::string& replica, const std::string& primary) {
  if (name == "maxmemory") return IsSmallerLimit(replica, primary);
  if (name == "save") return replica.empty() != primary.empty();
  return replica != primary && !IsFamilySwitch(name);
}

void CompareWithPrimary(const wire::Node& replica, const Directives& own, const wire::Node& primary,
                        const Directives& wanted, wire::ClusterStatus* status) {
  std::vector<std::string> differences;
  std::string changes;
  for (const auto& [name, value] : wanted) {
    const auto found = own.find(name);
    if (found == own.end() || !Matters(name, found->second, value)) continue;
    differences.push_back(
        StrCat(name, " ", ShellWord(found->second), " instead of ", ShellWord(value)));
    // These two changes can lose nothing. For the others, either side may be the right one.
    if (name == "maxmemory" || (name == "appendonly" && value == "yes")) {
      changes += StrCat(" ", name, " ", ShellWord(value));
    }
  }
  if (differences.empty()) return;
  Finding finding{.severity = Severity::kWarning,
                  .state = State::kSettingsDiffer,
                  .cause = StrCat(AddressText(replica), " differs from its primary ",
                                  AddressText(primary), ": ", absl::StrJoin(differences, ", ")),
                  .consequence = "The shard behaves differently after a failover.",
                  .advice = "Give both the same values in their configuration files."};
  if (!changes.empty()) {
    finding.advice += " If the replica's machine has the room, change it now";
    finding.command = CallCommandFor(replica, StrCat("CONFIG SET", changes));
  }
  Add(finding, &replica, status);
}

void CompareBuiltInFamilies(const Survey& survey, wire::ClusterStatus* status) {
  std::map<std::string, std::map<bool, Holders>> switches;
  for (const wire::Node& node : status->nodes()) {
    const wire::SettingsReply* const settings = SettingsOf(survey, node);
    if (settings == nullptr) continue;
    for (const auto& [name, value] : DirectivesOf(*settings)) {
      if (IsFamilySwitch(name)) switches[name][value == "yes"].push_back(&node);
    }
  }
  for (const auto& [name, by_state] : switches) {
    if (by_state.size() < 2) continue;
    Add({.severity = Severity::kWarning,
         .state = State::kModulesDiffer,
         .cause = StrCat(name, " is off on ", AddressList(by_state.at(false))),
         .consequence = "A replica without these types lacks their writes, and a slot cannot move "
                        "to a node that cannot load its values.",
         .advice = "Give all nodes the same value, and restart those that change."},
        nullptr, status);
  }
}

}  // namespace

void CompareUsers(const Survey& survey, wire::ClusterStatus* status) {
  Holders all;
  std::map<std::string, UserVariants> users;
  for (const wire::Node& node : status->nodes()) {
    const wire::SettingsReply* const settings = SettingsOf(survey, node);
    if (settings == nullptr) continue;
    all.push_back(&node);
    for (const wire::SettingsReply::User& user : settings->users()) {
      UserVariants& variants = users[user.name()];
      variants.holders.push_back(&node);
      variants.rules[user.rules()].push_back(&node);
      if (user.passwords() != 0) variants.passwords[user.passwords()].push_back(&node);
    }
  }
  size_t reported = 0;
  for (const auto& [name, variants] : users) {
    const wire::Node* example = nullptr;
    const std::string difference = DescribeDifference(variants, all, &example);
    if (difference.empty()) continue;
    // A name may contain control characters, which must not reach a terminal.
    const std::string shown = absl::CHexEscape(name);
    Add({.severity = Severity::kWarning,
         .state = State::kUsersDiffer,
         .cause = StrCat("the user '", shown, "' ", difference),
         .consequence = "Its clients can get WRONGPASS or NOPERM after a redirect or a failover.",
         .advice = "Set it once for all nodes with slotmesh users set. To see the rules",
         .command = CallCommandFor(
             *example, shown == name ? StrCat("ACL GETUSER ", ShellWord(name)) : "ACL LIST")},
        nullptr, status);
    if (++reported == kUserFindingsMax) return;
  }
}

void FindOnlySharedPasswords(const Survey& survey, wire::ClusterStatus* status) {
  Holders members;
  for (const wire::Node& node : status->nodes()) {
    const wire::SettingsReply* const settings = SettingsOf(survey, node);
    if (settings != nullptr && settings->has_only_shared_password()) members.push_back(&node);
  }
  if (members.empty()) return;
  Add({.state = State::kPasswordOnlyShared,
       .cause = StrCat("the files of ", AddressList(members), " set no password"),
       .consequence = "Such a node admits everybody if it starts with an empty directory or an "
                      "older release.",
       .advice = "Add the password or the line 'user default off' to their files. The cluster's "
                 "user overrides it."},
      nullptr, status);
}

// Shards may differ on purpose, so a replica is compared only with its own primary.
void CompareDirectives(const Survey& survey, wire::ClusterStatus* status) {
  for (const wire::Node& node : status->nodes()) {
    if (!IsReplica(node)) continue;
    const wire::Node* const primary = PrimaryOf(*status, node.shard());
    const wire::SettingsReply* const own = SettingsOf(survey, node);
    const wire::SettingsReply* const wanted =
        primary == nullptr ? nullptr : SettingsOf(survey, *primary);
    if (own == nullptr || wanted == nullptr) continue;
    CompareWithPrimary(node, DirectivesOf(*own), *primary, DirectivesOf(*wanted), status);
  }
}

// Slots and roles move between all members that hold data, so all of them are compared.
void CompareModules(const Survey& survey, wire::ClusterStatus* status) {
  CompareBuiltInFamilies(survey, status);
  Holders all;
  std::map<std::string, std::map<int64_t, Holders>> modules;
  for (const wire::Node& node : status->nodes()) {
    if (RoleOf(node) == NodeRole::kArbiter || OwnStatus(survey, node) == nullptr) continue;
    const std::optional<wire::ModulesReply>& reply = survey.at(node.id()).modules;
    if (!reply.has_value()) continue;
    all.push_back(&node);
    for (const wire::Module& module : reply->modules()) {
      modules[module.name()][module.version()].push_back(&node);
    }
  }
  for (const auto& [name, versions] : modules) {
    Holders missing = all;
    for (const auto& [version, holders] : versions) missing = Without(missing, holders);
    if (missing.empty() && versions.size() == 1) continue;
    const std::string difference =
        missing.empty() ? StrCat("is older on ", AddressList(versions.begin()->second), " than on ",
                                 AddressList(versions.rbegin()->second))
                        : StrCat("is missing on ", AddressList(missing));
    Add({.severity = Severity::kWarning,
         .state = State::kModulesDiffer,
         .cause = StrCat("the module '", absl::CHexEscape(name), "' ", difference),
         .consequence =
             "A replica without the module lacks its writes, and a slot cannot move to a "
             "node that cannot load its values.",
         .advice = "Load the same modules on every node. To see them",
         .command = StrCat("slotmesh modules --node ", ShellWord(AddressText(*all.front())))},
        nullptr, status);
  }
}

}  // namespace slotmesh::admin::diagnosis
