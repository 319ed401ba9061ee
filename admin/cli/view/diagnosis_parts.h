// The parts of Diagnose(), and what they share. Only the diagnosis*.cc files include this.
#ifndef SLOTMESH_ADMIN_CLI_VIEW_DIAGNOSIS_PARTS_H_
#define SLOTMESH_ADMIN_CLI_VIEW_DIAGNOSIS_PARTS_H_

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/cli/view/diagnosis.h"
#include "admin/diagnosis/finding.h"

namespace slotmesh::admin::diagnosis {

using Severity = Finding::Severity;
using State = ClusterCondition;

// Reports members that run although they count as lost, and withdraws the commands that would
// discard their keys or overrule their votes.
void ProtectRunningMembers(const Survey& survey, absl::Time now, wire::ClusterStatus* status);
void CompareUsers(const Survey& survey, wire::ClusterStatus* status);
void FindOnlySharedPasswords(const Survey& survey, wire::ClusterStatus* status);
void CompareDirectives(const Survey& survey, wire::ClusterStatus* status);
void CompareModules(const Survey& survey, wire::ClusterStatus* status);
void DateByOwnReports(const Survey& survey, wire::ClusterStatus* status);
void DateBySilence(const Survey& survey, absl::Time now, wire::ClusterStatus* status);

// When the members lost contact with `node`. Absent if it is online, or if none of them knows.
std::optional<absl::Time> SilentSince(const Survey& survey, const wire::Node& node, absl::Time now);
// `about` may be null.
void Add(const Finding& finding, const wire::Node* about, wire::ClusterStatus* status);
bool IsOneOf(const wire::Finding& finding, std::initializer_list<State> states);
// The member's own status. Null if it did not answer, or if another node did at its address.
const wire::ClusterStatus* OwnStatus(const Survey& survey, const wire::Node& node);
std::string AddressList(const std::vector<const wire::Node*>& nodes);
std::string LogsCommandFor(const wire::Node& node);
// `command` is already quoted.
std::string CallCommandFor(const wire::Node& node, std::string_view command);

}  // namespace slotmesh::admin::diagnosis

#endif  // SLOTMESH_ADMIN_CLI_VIEW_DIAGNOSIS_PARTS_H_
