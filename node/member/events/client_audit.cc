#include "node/member/events/client_audit.h"

#include <optional>
#include <string>

#include "node/engine/access_control.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

admin::Actor ActorOfClient(const Client& client) {
  return {std::string(AccessControl::NameOf(client)), client.address};
}

// The inner client of a script or module acts for its caller. Null if no user has sent the command
// to this node, as when the node repeats it for another one.
const Client* FindSender(const Engine& engine, const Client& client) {
  const Client* sender = &client;
  for (const RunningCommand* outer = &engine.running; sender->id() == 0; outer = outer->outer) {
    if (outer == nullptr || outer->client == nullptr) return nullptr;
    sender = outer->client;
  }
  // The relay audits a FLUSHALL that it has split.
  return sender->is_primary || sender->single.flushes_selected ? nullptr : sender;
}

}  // namespace

void ClientAudit::OnCommand(Client& client, const Command& command, Args args) {
  const bool failed = client.reply().error_count() > 0;
  if (args.empty()) {
    const auto ended = waiting_.extract(client.id());
    if (!ended.empty() && !failed) report_(ended.mapped().request);
    return;
  }
  const Client* const sender = FindSender(engine_, client);
  if (std::exchange(submitted_, false) || failed || sender == nullptr || !client.parked.empty())
    return;
  std::optional<AuditedRequest> request =
      DescribeAuditedCommand(command.full_name(), args, client.ShownDatabase());
  if (!request.has_value()) return;
  request->actor = ActorOfClient(*sender);
  if (sender->single_port) request->text += " through the single port";
  // A command for every node has taken effect here, whatever the others answer.
  if (client.blocked == 0 || command.spec().place == CommandPlace::kEveryNode)
    return report_(*request);
  if (waiting_.size() == kWaitingMax) Expire(INT64_MAX);
  waiting_[client.id()] = {*std::move(request), engine_.turn_ns + kWaitNanosMax};
}

void ClientAudit::Expire(int64_t now_ns) {
  std::erase_if(waiting_, [&](const auto& one) {
    if (now_ns < one.second.until_ns) return false;
    AuditedRequest request = one.second.request;
    if (!request.stops_node) request.text += " (outcome unknown)";
    report_(request);
    return true;
  });
}

void ClientAudit::Submit(std::vector<SharedEdit> edits, Done done) {
  const Client* const client = engine_.running.client;
  if (client == nullptr) return changes_.Submit(std::move(edits), std::move(done));
  const admin::Actor actor = ActorOfClient(*client);
  const auto cause = causes_.Begin(admin::CauseScope::kConfig,
                                   StrCat("a command of the user '", actor.user, "'"), actor);
  causes_.LimitTo(edits);
  submitted_ = true;
  changes_.Submit(std::move(edits),
                  [cause, done = std::move(done)](const auto& outcome) { done(outcome); });
}

}  // namespace slotmesh::node
