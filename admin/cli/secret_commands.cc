// slotmesh secret.
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "admin/cli/commands.h"
#include "admin/cli/config_change.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/render.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

struct RotateArguments {
  HiddenValue secret;
  bool keep_old = false;
};

absl::StatusOr<wire::RotateSecretReply> RequestRotation(const Invocation& cli,
                                                        const wire::RotateSecretRequest& request) {
  ASSIGN_OR_RETURN(const auto session, cli.Connect());
  return session.client->Call<wire::RotateSecretReply>(request);
}

int RotateClusterSecret(const Invocation& cli, const RotateArguments& args) {
  wire::RotateSecretRequest request;
  request.set_keep_old(args.keep_old);
  if (args.secret.given()) {
    const absl::StatusOr<std::string> secret = args.secret.Read(cli, "secret");
    if (!secret.ok()) return cli.Fail(secret.status());
    request.set_secret(std::string(absl::StripAsciiWhitespace(*secret)));
    if (request.secret().empty())
      return cli.Fail(absl::InvalidArgumentError("the new secret is blank"));
  }
  if (cli.dry_run) {
    const auto session = cli.Connect();
    return session.ok() ? ShowDryRun(cli, *session->client, request) : cli.Fail(session.status());
  }
  auto reply = RequestRotation(cli, request);
  if (absl::IsUnauthenticated(reply.status()) && args.secret.given()) {
    // An earlier run may have retired the secret that this one was given.
    ConnectOptions with_new = cli.connect;
    with_new.secret = request.secret();
    const auto again = RequestRotation({with_new, cli.environment, cli.json}, request);
    if (!absl::IsUnauthenticated(again.status())) reply = again;
  }
  if (!reply.ok()) return cli.Fail(ExplainOlderMember(reply.status()));
  if (reply->bus_is_exposed()) WarnOfExposedBus(cli);
  if (reply->lone()) cli.WarnOfLoneNode();
  if (cli.json) {
    cli.environment.out(FieldsJson({{"ok", true}, {"old_secret_accepted", args.keep_old}}));
    return kExitOk;
  }
  if (reply->lone()) {
    cli.environment.out("The node uses the new secret.\n");
    return kExitOk;
  }
  cli.environment.out(args.keep_old
                          ? "All members use the new secret, and still accept the old one. To "
                            "retire it, run\nthis command again without --keep-old.\n"
                          : "All members use the new secret, and refuse the old one.\n");
  cli.environment.out(
      "Update every cluster-secret and --secret-file. CONFIG GET cluster-secret shows it.\n");
  return kExitOk;
}

}  // namespace

std::vector<Subcommand> SecretCommands() {
  const auto args = std::make_shared<RotateArguments>();
  return {{
      .name = "secret",
      .summary = "Rotate the secret of the cluster's bus",
      .subcommands = {WithDryRun({
          .name = "rotate",
          .summary = "Change the secret while the cluster serves, or finish such a change",
          .examples = {{"Change to the secret in a file",
                        "secret rotate --new-secret-file new.secret"}},
          .options = {{.name = "--new-secret-file",
                       .value = &args->secret.file,
                       .help = "The new secret is this file's first line. Default: a random one",
                       .completes = Completes::kFile},
                      {.name = "--ask-secret",
                       .value = &args->secret.ask,
                       .help = "Take the new secret from a prompt or from standard input",
                       .excludes = "--new-secret-file"},
                      {.name = "--keep-old",
                       .value = &args->keep_old,
                       .help = "Go on accepting the old secret until the next run"}},
          .action = WithArguments(&RotateClusterSecret, args),
      })},
  }};
}

}  // namespace slotmesh::admin
