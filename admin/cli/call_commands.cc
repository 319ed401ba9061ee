// slotmesh call.
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "admin/cli/commands.h"
#include "admin/cli/render_reply.h"
#include "admin/session/advice.h"
#include "admin/session/connect.h"

namespace slotmesh::admin {
namespace {

struct CallArguments {
  std::string member;
  std::vector<std::string> words;
};

absl::Status FromErrorReply(const std::string& error) {
  absl::Status status = absl::FailedPreconditionError(error);
  if (!absl::StartsWith(error, "NOAUTH")) return status;
  return WithAdvice(status, "Give --user and --password, or set SLOTMESH_PASSWORD.");
}

int Call(const Invocation& cli, const CallArguments& args) {
  const auto address = AddressOfNamed(args.member, cli.connect, cli.environment);
  if (!address.ok()) return cli.Fail(address.status());
  const auto open = ClientPorts(cli.connect);
  if (!open.ok()) return cli.Fail(open.status());
  auto client = (*open)(*address);
  if (!client.ok()) return cli.Fail(client.status());
  auto reply = client->Ask(args.words);
  // A node that obeys SHUTDOWN closes the connection without a reply.
  if (absl::IsUnavailable(reply.status()) && absl::EqualsIgnoreCase(args.words[0], "SHUTDOWN") &&
      !absl::StartsWith(reply.status().message(), "TLS")) {
    reply = node::ReplyValue{.kind = node::ReplyKind::kSimple, .text = "OK"};
  }
  if (!reply.ok()) {
    return cli.Fail(WithAdvice(About(*address, reply.status()),
                               "The node may have run the command. Check before you repeat it."));
  }
  if (reply->is_error()) return cli.Fail(FromErrorReply(reply->text));
  cli.environment.out(cli.json ? ReplyJson(ToText(*address), *reply)
                               : ReplyText(*reply, cli.environment.out_terminal));
  return kExitOk;
}

}  // namespace

std::vector<Subcommand> CallCommands() {
  const auto args = std::make_shared<CallArguments>();
  return {{
      .name = "call",
      .summary = "Send one client command to one node and print its reply",
      .options = {{.name = "member",
                   .value = &args->member,
                   .help = "The node",
                   .required = true,
                   .completes = Completes::kMember},
                  {.name = "command",
                   .value = &args->words,
                   .help = "The command and its arguments; no word after -- is read as an option",
                   .required = true,
                   .verbatim = true}},
      .action = WithArguments(&Call, args),
  }};
}

}  // namespace slotmesh::admin
