#include "admin/cli/copy_support.h"

#include "absl/strings/match.h"
#include "admin/cli/progress.h"
#include "admin/session/advice.h"
#include "admin/session/connect.h"

namespace slotmesh::admin {

void CopyLine::Show(const std::string& line) {
  const CliEnvironment& environment = cli_.environment;
  const absl::Duration interval =
      environment.out_terminal ? absl::Milliseconds(100) : absl::Seconds(10);
  const std::string phase = line.substr(0, line.find(' '));
  if (cli_.json || (phase == phase_ && environment.now() - shown_ < interval)) return;
  environment.out(environment.out_terminal ? RewriteLine(line, environment.width) : line + "\n");
  shown_ = environment.now();
  phase_ = phase;
}

void CopyLine::Close() {
  if (cli_.environment.out_terminal && !phase_.empty()) cli_.environment.out("\n");
  phase_.clear();
}

int FailCopy(const Invocation& cli, const absl::Status& error) {
  if (absl::StrContains(error.message(), ": READONLY ")) {
    return cli.Fail(WithAdvice(absl::FailedPreconditionError(error.message()),
                               "The target is a replica. Name its primary."));
  }
  if (!absl::StrContains(error.message(), ": NOPERM ")) return cli.Fail(error);
  return cli.Fail(WithAdvice(absl::PermissionDeniedError(error.message()),
                             "Grant that right with ACL SETUSER, or name another user."));
}

ConnectOptions ForCopy(ConnectOptions options) {
  options.accepts_single_port = true;
  options.login.verify = true;
  return options;
}

absl::StatusOr<ClusterWriter::Environment> ClusterToFill(const Invocation& cli) {
  const auto member = ChooseNode(ForCopy(cli.connect), cli.environment);
  if (!member.ok()) return member.status();
  const auto open_member = ClientPorts(ForCopy(cli.connect));
  if (!open_member.ok()) return open_member.status();
  return ClusterWriter::Environment{*member, *open_member, cli.environment.now,
                                    cli.environment.sleep};
}

}  // namespace slotmesh::admin
