// One run of the `slotmesh` program as a subcommand sees it: the options that all subcommands take,
// the outside world, and the shared ways to connect, ask, show progress and fail.
#ifndef SLOTMESH_ADMIN_CLI_INVOCATION_H_
#define SLOTMESH_ADMIN_CLI_INVOCATION_H_

#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "admin/rpc/client.h"
#include "admin/session/cluster_client.h"
#include "admin/session/connect.h"
#include "admin/session/environment.h"
#include "admin/session/session.h"
#include "admin/view/loss.h"

namespace slotmesh::admin {

enum ExitCode {
  kExitOk = 0,
  kExitFailed = 1,       // The work was not done, or `check` found errors.
  kExitUsage = 2,        // Wrong arguments, or an impossible request.
  kExitUnreachable = 3,  // No node answered.
  kExitRefused = 4,      // The node refused the secret, password or certificates.
};

struct Invocation {
  const ConnectOptions& connect;
  const CliEnvironment& environment;
  bool json = false;  // --output json
  // Only the subcommands that admin/cli/dry_run.h has given these two options set them.
  bool dry_run = false;
  Losses accepted = {};  // --accept-data-loss

  // The columns that output must fit on a terminal. 0 elsewhere, because scripts read whole lines.
  size_t terminal_width() const { return environment.out_terminal ? environment.width : 0; }

  // Connects to the first member of --node that answers.
  absl::StatusOr<Session> Connect() const { return admin::Connect(connect, environment); }
  // The same, for a subcommand that needs the member list or other members.
  absl::StatusOr<ClusterClient> OpenCluster() const {
    return ClusterClient::Open(Connect(), connect, environment);
  }
  // Finds the member `name` in `status`. If no member has the address `name`, asks the node at that
  // address for its id: it may listen on several addresses, or behind a port forwarding.
  absl::StatusOr<const wire::Node*> FindMember(const wire::ClusterStatus& status,
                                               const std::string& name) const;
  // Replaces *name by the id of the member that FindMember() finds.
  absl::Status ToId(const wire::ClusterStatus& status, std::string* name) const;
  // Returns the environment for code that prints text only. With JSON output, that text goes to
  // standard error.
  CliEnvironment ForText() const;
  // Prints the error and advice on what to do next. Returns the error's exit code.
  int Fail(const absl::Status& status) const;
  // Call if the asked node reports that it is alone, in place of claiming a change of the cluster.
  void WarnOfLoneNode() const;
  // INVALID_ARGUMENT if Confirm() could not ask. `what` continues the sentence "add --yes ...".
  absl::Status CheckCanAsk(const std::string& what) const;
  // Asks the user. True if the answer is yes.
  bool Confirm(const std::string& question) const;
  // Runs `change` and prints its progress and its result. Returns the exit code.
  int ShowProgress(absl::FunctionRef<absl::Status(const AdminClient::OnProgress&)> change) const;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_INVOCATION_H_
