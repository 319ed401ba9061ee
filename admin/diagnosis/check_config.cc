// Findings about the shared configuration and required modules.
#include <map>
#include <vector>

#include "admin/diagnosis/check_parts.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::check {
namespace {

std::vector<slots::NodeId> MembersThatShow(const ClusterView& view, Symptom symptom) {
  std::vector<slots::NodeId> members;
  for (const NodeState& member : view.nodes) {
    if (Shows(view, member.id, symptom)) members.push_back(member.id);
  }
  return members;
}

void CheckRequiredModules(const ClusterView& view, Findings* out) {
  std::map<std::string, std::vector<slots::NodeId>> lacking;
  for (const NodeState& member : view.nodes) {
    for (const std::string& module : member.lacked_modules) lacking[module].push_back(member.id);
  }
  for (const auto& [module, members] : lacking) {
    out->push_back({.severity = Severity::kWarning,
                    .state = State::kModuleMissing,
                    .node = members.size() == 1 ? members.front() : slots::NodeId(),
                    .cause = StrCat("the required module ", PrintableText(module),
                                    " is missing on ", Addresses(view, members)),
                    .consequence =
                        "Such a node gets no slots, does not count as in sync, and cannot replace "
                        "its primary.",
                    .advice = "Add loadmodule to its configuration. Restart it while its shard has "
                              "another copy, or run MODULE LOAD. To see the modules",
                    .command = Slotmesh(view, "modules")});
  }
}

void CheckOwnFiles(const ClusterView& view, Findings* out) {
  if (const auto members = MembersThatShow(view, Symptom::kRetiredSecret); !members.empty()) {
    out->push_back(
        {.severity = Severity::kWarning,
         .state = State::kRetiredSecret,
         .cause = StrCat("the files of ", Addresses(view, members),
                         " have a retired secret or password"),
         .consequence = "A node that starts with these files and an empty directory accepts it. "
                        "With a retired secret, it cannot join.",
         .advice = "Write the current one into the files. Restart a node that has it on its "
                   "command line. To see which it is",
         .command = Slotmesh(view, "config diff")});
  }
  const auto disabling = MembersThatShow(view, Symptom::kHiddenUserDisabled);
  const bool grave = !disabling.empty();
  const auto members = grave ? disabling : MembersThatShow(view, Symptom::kHiddenUserDiffers);
  if (members.empty()) return;
  out->push_back({.severity = grave ? Severity::kWarning : Severity::kInfo,
                  .state = State::kHiddenUserDiffers,
                  .cause = StrCat("the files of ", Addresses(view, members),
                                  grave ? " disable a shared user who can still log in"
                                        : " define a shared user in another way"),
                  .consequence = "The cluster's user hides that of the files, also after ACL LOAD.",
                  .advice = "Change the user with slotmesh users, or update or remove its line in "
                            "the files. To see its name",
                  .command = Slotmesh(view, "config diff")});
}

}  // namespace

void CheckSharedConfig(const ClusterView& view, Findings* out) {
  CheckRequiredModules(view, out);
  CheckOwnFiles(view, out);
  if (const auto members = MembersThatShow(view, Symptom::kConfigNotApplied); !members.empty()) {
    out->push_back(
        {.severity = Severity::kWarning,
         .state = State::kConfigNotApplied,
         .cause = StrCat("a user or a setting of the cluster is not in force on ",
                         Addresses(view, members)),
         .consequence = "Clients find other rights or another behaviour there.",
         .advice = "Remove the cause on that node, or choose another value. To see the cause",
         .command = Slotmesh(view, "config diff")});
  }
  if (const auto members = MembersThatShow(view, Symptom::kConfigBehind); !members.empty()) {
    out->push_back(
        {.severity = Severity::kWarning,
         .state = State::kConfigNotApplied,
         .cause = StrCat("the latest change of users or settings has not reached ",
                         Addresses(view, members)),
         .consequence =
             "A revoked user may still work there. After a restart, such a node serves no keys.",
         .advice =
             "Start the other members, and check that the node reaches their bus. To see its log",
         .command = AskMember(view, "logs", members.front())});
  }
  if (!MembersThatShow(view, Symptom::kSecretRotating).empty()) {
    out->push_back({.severity = Severity::kWarning,
                    .state = State::kRotationUnfinished,
                    .cause = "a rotation of the cluster's secret is unfinished",
                    .consequence = "The members still accept the old secret.",
                    .advice = "Once all members run and all tools have the new secret, finish it",
                    .command = Slotmesh(view, "secret rotate")});
  }
}

}  // namespace slotmesh::admin::check
