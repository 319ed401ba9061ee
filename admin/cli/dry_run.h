// The option --dry-run: a member rehearses the subcommand's request, and the tool prints its steps.
//
// Calls block. A member of an older release knows no DryRun RPC, so it fails and changes nothing.
#ifndef SLOTMESH_ADMIN_CLI_DRY_RUN_H_
#define SLOTMESH_ADMIN_CLI_DRY_RUN_H_

#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "admin/cli/invocation.h"
#include "admin/cli/syntax/subcommand.h"
#include "admin/rpc/client.h"
#include "admin/rpc/consent.h"

namespace slotmesh::admin {

// Adds --dry-run. REQUIRES: the action changes nothing if Invocation::dry_run is set.
Subcommand WithDryRun(Subcommand command);
// Adds --accept-data-loss, which sets Invocation::accepted. Its help names the `possible` losses.
Subcommand MayLose(Losses possible, Subcommand command);
inline Subcommand MayEvict(Subcommand command) {
  return MayLose({Loss::kEvictions}, std::move(command));
}

// Collects and shows the steps that a subcommand would take.
struct DryRun {
  // Lets `member` rehearse `request`, and adds the outcome. Fails as the request itself would, or
  // with UNIMPLEMENTED if the member is too old.
  absl::Status Rehearse(AdminClient& member, const AdminClient::Message& request);
  void Add(const wire::Progress& progress);
  // The reply that the last request would get, if its RPC does not stream.
  template <typename Reply>
  Reply ReplyAs() const {
    Reply reply;
    reply.ParseFromString(last.reply());
    return reply;
  }

  // The steps and the notes, one a line.
  std::string Text() const;
  // Prints the outcome, or fails with `status`. Returns the exit code.
  int Show(const Invocation& cli, const absl::Status& status = absl::OkStatus()) const;

  std::vector<std::string> steps = {};  // Each ends a sentence that begins with "would".
  std::vector<std::string> notes = {};  // Lines, such as warnings.
  wire::Progress plan = {};             // The moves, and the shards' loads.
  wire::Progress last = {};
};

// Rehearses one request, prints the outcome, and returns the exit code.
int ShowDryRun(const Invocation& cli, AdminClient& member, const AdminClient::Message& request);
// Does the same with --dry-run. Otherwise runs the request, which streams, and shows its progress.
int RunOrRehearse(const Invocation& cli, AdminClient& member, const AdminClient::Message& request);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_DRY_RUN_H_
