// slotmesh recover-quorum.
#include "admin/cli/change/recovery_commands.h"

#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/cli/change/stranded_keys.h"
#include "admin/cli/commands.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/render.h"
#include "admin/session/cluster_client.h"
#include "admin/view/cluster_control.h"
#include "gossip/bus/refusal.h"

namespace slotmesh::admin {
namespace {

// The voters that do not answer. Fails if a majority answers, so that the operator is not asked in
// vain. A voter that refuses this tool runs, and may belong to a majority (SAFETY 41). A restarted
// voter may have lost its ledger, which only the node's own survey can tell.
absl::StatusOr<std::vector<std::string>> FindLostVoters(const ClusterClient& cluster) {
  const wire::ClusterStatus& status = cluster.status();
  std::vector<std::string> lost;
  std::vector<std::string> refusing;
  size_t voters = 0;
  size_t intact = 0;
  const auto is_voter = [](const wire::Node& node) { return node.voter(); };
  for (const auto& answer :
       cluster.CallEach<wire::ClusterStatus>(wire::StatusRequest(), is_voter)) {
    ++voters;
    if (bus::IsCredentialRefusal(answer.reply.status())) {
      refusing.push_back(NodeName(status, answer.node->id()));
    } else if (!answer.reply.ok()) {
      lost.push_back(NodeName(status, answer.node->id()));
    } else if (!answer.reply->remembered() && answer.reply->log() == status.log()) {
      ++intact;
    }
  }
  if (!refusing.empty()) {
    return absl::FailedPreconditionError(
        absl::StrCat("these voters run, but have another cluster-secret or certificate: ",
                     absl::StrJoin(refusing, ", "), ". Give all members the same ones"));
  }
  if (intact <= voters / 2) return lost;
  return absl::FailedPreconditionError(
      absl::StrCat(intact, " of ", voters, " voters answer: the cluster can decide, or soon will"));
}

std::string Explanation(const std::vector<std::string>& lost) {
  constexpr char kEffect[] =
      "The reachable member that has most of the ledger becomes the only voter.\n"
      "Changes that only unreachable members knew are lost. Start every member that still exists "
      "first.\nA user who was deleted or disabled just before the loss may return: check slotmesh "
      "users list.\n";
  if (lost.empty()) return kEffect;
  return absl::StrCat("These voters do not answer: ", absl::StrJoin(lost, ", "), "\n", kEffect,
                      "Never start the lost voters with their old ledger again.\n");
}

struct RecoverQuorumArguments {
  bool yes = false;
};

// The asked node finds the survivor that has most of the ledger, and passes the request to it.
int RecoverQuorum(const Invocation& cli, const RecoverQuorumArguments& args) {
  const absl::Status can_ask = cli.CheckCanAsk("if the lost voters never come back");
  if (!args.yes && !cli.dry_run && !can_ask.ok()) return cli.Fail(can_ask);
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const auto lost = FindLostVoters(*cluster);
  if (!lost.ok()) return cli.Fail(lost.status());
  if (!cli.json) cli.environment.out(Explanation(*lost));
  if (cli.dry_run) return ShowDryRun(cli, cluster->entry(), wire::RecoverQuorumRequest());
  if (!args.yes && !cli.Confirm("Are they lost for good?")) {
    return cli.Fail(absl::CancelledError("nothing was changed"));
  }
  if (const absl::Status done = RequestRecovery(cli, *cluster); !done.ok()) return cli.Fail(done);
  cli.environment.out(cli.json ? "{\"recovered\": true}\n"
                               : "The cluster decides again. Replicas replace lost primaries. "
                                 "Then run slotmesh check for the next step.\n");
  return kExitOk;
}

Subcommand RecoverQuorumCommand() {
  const auto args = std::make_shared<RecoverQuorumArguments>();
  return {
      .name = "recover-quorum",
      .summary = "Continue after a majority of the voters is lost for good",
      .examples = {{"Recover through a survivor", "recover-quorum --node db1:7000"}},
      .options = {{.name = "--yes", .value = &args->yes, .help = "Do not ask"}},
      .action = WithArguments(&RecoverQuorum, args),
  };
}

}  // namespace

absl::Status RequestRecovery(const Invocation& cli, const ClusterClient& cluster) {
  const wire::RecoverQuorumRequest request;
  const wire::Node* const entry = SelfOf(cluster.status());
  if (entry == nullptr) return cluster.entry().Call<wire::RecoverQuorumReply>(request).status();
  const absl::Duration timeout = cli.connect.timeout() + kSurvivorsTimeout;
  return cluster.Call<wire::RecoverQuorumReply>(*entry, request, timeout).status();
}

std::vector<Subcommand> RecoveryCommands() {
  return {WithDryRun(RecoverQuorumCommand()), WithDryRun(RecoverKeysCommand())};
}

}  // namespace slotmesh::admin
