// slotmesh recover-quorum.
#include <memory>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/cli/commands.h"
#include "admin/cli/members.h"
#include "admin/cli/render.h"

namespace slotmesh::admin {
namespace {

// Orders members by how much of the ledger they have.
auto KnowledgeOf(const wire::ClusterStatus& status) {
  return std::make_tuple(status.generation(), status.sequence(), status.index());
}

struct RecoverQuorumArguments {
  bool yes = false;
};

// The survivor with the newest ledger becomes the only voter. The other survivors follow it.
int RecoverQuorum(const Invocation& cli, const RecoverQuorumArguments& args) {
  if (!args.yes && (cli.json || !cli.environment.in_terminal)) {
    return cli.Fail(absl::InvalidArgumentError(
        "there is no terminal to ask on: add --yes if the lost voters never come back"));
  }
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  const auto status = session->client->Status();
  if (!status.ok()) return cli.Fail(status.status());
  Members members(*session->auth);
  const auto answers =
      members.AskAll<wire::ClusterStatus>(*status, wire::StatusRequest(), /*online_only=*/false);
  const Members::Answer<wire::ClusterStatus>* best = nullptr;
  std::vector<std::string> lost;
  size_t voters = 0;
  for (const auto& answer : answers) {
    voters += answer.node->voter() ? 1 : 0;
    if (!answer.reply.ok()) {
      if (answer.node->voter()) lost.push_back(NodeName(*status, answer.node->id()));
    } else if (best == nullptr || KnowledgeOf(*answer.reply) > KnowledgeOf(*best->reply)) {
      best = &answer;
    }
  }
  if (best == nullptr || lost.size() <= (voters - 1) / 2) {
    return cli.Fail(absl::FailedPreconditionError(
        absl::StrCat(voters - lost.size(), " of ", voters,
                     " voters answer: the cluster can decide, or soon will")));
  }
  const std::string name = NodeName(*status, best->node->id());
  const std::string gone = absl::StrJoin(lost, ", ");
  if (!cli.json) {
    cli.environment.out(absl::StrCat(
        "These voters do not answer: ", gone, "\n", name,
        " knows most of what was decided. It will decide alone, without what only they knew.\n"
        "They must not run any more: start them again only with empty directories.\n"));
  }
  if (!args.yes && !cli.Confirm("Are they lost for good?")) {
    return cli.Fail(absl::CancelledError("nothing was changed"));
  }
  const absl::Status done = members.With(*best->node, [](AdminClient& client) {
    return client.Call<wire::RecoverQuorumReply>(wire::RecoverQuorumRequest()).status();
  });
  if (!done.ok()) return cli.Fail(done);
  cli.environment.out(cli.json ? "{\"recovered\": true}\n"
                               : absl::StrCat(name,
                                              " decides; take the lost members out with slotmesh "
                                              "remove-node, once replicas have their slots.\n"));
  return kExitOk;
}

Subcommand RecoverQuorumCommand() {
  const auto args = std::make_shared<RecoverQuorumArguments>();
  return {
      .name = "recover-quorum",
      .summary = "Let the survivors decide alone, when a majority of the voters is lost for good",
      .options = {{.name = "--yes", .value = &args->yes, .help = "Do not ask"}},
      .action = WithArguments(&RecoverQuorum, args),
  };
}

}  // namespace

std::vector<Subcommand> RecoveryCommands() { return {RecoverQuorumCommand()}; }

}  // namespace slotmesh::admin
