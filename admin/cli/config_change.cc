#include "admin/cli/config_change.h"

#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/cli/render.h"
#include "slots/base/plain_text.h"
#include "slots/base/text_file.h"

namespace slotmesh::admin {

absl::StatusOr<std::string> HiddenValue::Read(const Invocation& cli,
                                              const std::string& what) const {
  if (!file.empty()) {
    absl::StatusOr<std::string> line = ReadFirstLine(file);
    if (line.ok() && !line->empty()) return line;
    return absl::InvalidArgumentError(
        absl::StrCat("no ", what, " in ", file, ": ",
                     line.ok() ? "its first line is empty" : line.status().message()));
  }
  const CliEnvironment& environment = cli.environment;
  const auto ask_for = [&environment](const std::string& prompt) {
    if (environment.in_terminal) environment.err(prompt);
    std::string line = environment.read_hidden_line != nullptr ? environment.read_hidden_line()
                                                               : environment.read_line();
    if (line.ends_with('\r')) line.pop_back();
    return line;
  };
  std::string value = ask_for(absl::StrCat("New ", what, ": "));
  if (value.empty()) return absl::InvalidArgumentError(absl::StrCat("no ", what, " was given"));
  if (environment.in_terminal && ask_for("Once more: ") != value) {
    return absl::InvalidArgumentError("the two entries differ");
  }
  return value;
}

absl::Status ExplainOlderMember(const absl::Status& status) {
  if (!absl::IsUnimplemented(status)) return status;
  return absl::FailedPreconditionError(
      "this member runs an older version of slotmesh, which cannot share users, settings or "
      "required modules. Upgrade all members first");
}

void WarnOfExposedBus(const Invocation& cli) {
  cli.environment.err(
      "slotmesh: warning: the cluster's bus has no TLS, so anyone who can read its traffic has "
      "seen this change. Set tls-cluster yes.\n");
}

int ShowOutcome(const Invocation& cli, const EditRequest& change,
                const absl::StatusOr<wire::ChangeConfigReply>& reply) {
  if (!reply.ok()) return cli.Fail(ExplainOlderMember(reply.status()));
  if (change.carries_password && reply->bus_is_exposed()) WarnOfExposedBus(cli);
  const std::vector<std::string> pending(reply->pending().begin(), reply->pending().end());
  const std::vector<std::string> problems(reply->problems().begin(), reply->problems().end());
  if (cli.json) {
    cli.environment.out(FieldsJson({{"ok", true}, {"pending", pending}, {"problems", problems}}));
    return kExitOk;
  }
  std::string text = absl::StrCat(PrintableText(change.done),
                                  pending.empty() && problems.empty() ? " on all nodes.\n" : ".\n");
  for (const std::string& line : Shortfalls(*reply))
    absl::StrAppend(&text, PrintableText(line), "\n");
  cli.environment.out(text);
  return kExitOk;
}

int SendChange(const Invocation& cli, const EditRequest& change) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  return ShowOutcome(cli, change, session->client->Call<wire::ChangeConfigReply>(change.request));
}

absl::StatusOr<wire::ConfigReply> AskForConfig(const Invocation& cli, bool with_users) {
  const auto session = cli.Connect();
  if (!session.ok()) return session.status();
  wire::ConfigRequest request;
  request.set_with_users(with_users);
  auto reply = session->client->Call<wire::ConfigReply>(request);
  return reply.ok() ? reply : ExplainOlderMember(reply.status());
}

}  // namespace slotmesh::admin
