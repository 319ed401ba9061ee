// Completes one member's diagnosis (admin/diagnosis/check.h) with what the command line has learned
// from every member (survey.h).
//
// A member sees the cluster through gossip, so it can miss a fault or take a running node for
// lost. These functions are pure. They read only the replies of the Admin service, and therefore
// also work with members of other releases.
#ifndef SLOTMESH_ADMIN_CLI_VIEW_DIAGNOSIS_H_
#define SLOTMESH_ADMIN_CLI_VIEW_DIAGNOSIS_H_

#include <map>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/rpc/admin.pb.h"
#include "admin/session/client_probe.h"

namespace slotmesh::admin {

struct SurveyedMember {
  absl::StatusOr<wire::ClusterStatus> status = absl::UnavailableError("it was not asked");
  std::optional<wire::SettingsReply> settings = {};
  ProbeResult probe = {};
  std::optional<wire::ModulesReply> modules = {};
};
using Survey = std::map<std::string, SurveyedMember>;  // By the member's id.

// Changes the findings of `status`:
// - Adds the faults that a member reports about itself, and requests that failed.
// - Withdraws every command that could discard the keys of a node that still runs.
// - Adds differences between the members' users, settings and modules.
// - Adds the start times that other members know. `now` is when `status` was read.
void Diagnose(const Survey& survey, absl::Time now, wire::ClusterStatus* status);

bool HasErrorAbout(const wire::ClusterStatus& status, const std::string& id);
// True if a finding says that requests fail, but knows no cause.
bool HasUnexplainedFailure(const wire::ClusterStatus& status);

// The finding for a node of which nothing is known but `refusal`, Locate()'s RESOURCE_EXHAUSTED.
wire::Finding FindingOfRefusal(const HostPort& node, const absl::Status& refusal);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_VIEW_DIAGNOSIS_H_
