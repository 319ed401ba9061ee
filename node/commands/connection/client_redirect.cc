#include "node/commands/connection/client_redirect.h"

#include <cstdint>
#include <string>
#include <vector>

#include "node/engine/client_limit.h"
#include "node/engine/reply_from_all.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Returns the single-port client whose id is the first word, or null.
Client* TargetIn(const ClientTable& clients, Args request) {
  Client* client = request.empty() ? nullptr : clients.Find(ParseUint64(request[0]).value_or(0));
  return client != nullptr && client->single_port ? client : nullptr;
}

// The request is the target's id and the keys. No keys mean all keys. The answer is 1, or 0 if the
// target is gone.
AllNodes::Answer AnswerInvalidate(Tracking& tracking, const ClientTable& clients, Args request) {
  Client* target = TargetIn(clients, request);
  if (target == nullptr) return {"0"};
  const Args keys = request.subspan(1);
  tracking.Deliver(*target, /*redirected=*/true, keys.empty() ? nullptr : &keys);
  return {"1"};
}

void CloseRedirected(const Engine& engine, Client& client) {
  if (client.host() == nullptr || client.close_after_reply) return;
  ReportPastLimit(engine, client,
                  "the time or number of invalidations that may await the node of its REDIRECT");
  client.host()->Close(client, /*after_replies=*/true);
}

void Forward(Engine& engine, ClientTable& clients, Client& client, const Args* keys) {
  const uint64_t target = client.tracking->redirect;
  const std::string target_word = StrCat(target);
  std::vector<std::string_view> request = {target_word};
  if (keys != nullptr) request.insert(request.end(), keys->begin(), keys->end());
  AllNodes::Ticket ticket = 0;
  engine.all_nodes->CallOne(client.tracking->redirect_node, Topic::kInvalidate, request, &ticket);
  if (ticket == 0) return CloseRedirected(engine, client);
  engine.all_nodes->Await(
      ticket, [&engine, &clients, id = client.id(), target](const AllNodes::Answers& answers) {
        Client* tracker = clients.Find(id);
        if (tracker == nullptr || tracker->tracking == nullptr) return;
        if (answers.empty()) return CloseRedirected(engine, *tracker);
        if (SumOfAnswers(answers) == 0 && tracker->tracking->redirect == target) {
          engine.messages.tracking.BreakRedirect(*tracker);
        }
      });
}

}  // namespace

void ServeRedirects(Engine& engine, ClientTable& clients) {
  AllNodes& nodes = *engine.all_nodes;
  Tracking& tracking = engine.messages.tracking;
  nodes.Serve(Topic::kClientExists, [&nodes, &clients](const AllNodes::Caller&, Args request) {
    const Client* target = TargetIn(clients, request);
    const std::string_view tenant = request.size() > 1 ? request[1] : "";  // From protocol 4.
    if (target == nullptr || target->single.tenant() != tenant) return AllNodes::Answer();
    return AllNodes::Answer{nodes.self().ToHex()};
  });
  nodes.Serve(Topic::kInvalidate, [&tracking, &clients](const AllNodes::Caller&, Args request) {
    return AnswerInvalidate(tracking, clients, request);
  });
  tracking.set_send_to_node([&engine, &clients](Client& client, const Args* keys) {
    Forward(engine, clients, client, keys);
  });
}

std::optional<slots::NodeId> NodeOfClient(const AllNodes::Answers& answers) {
  for (const AllNodes::Answer& answer : answers) {
    if (!answer.empty()) return slots::NodeId::FromHex(answer[0]);
  }
  return std::nullopt;
}

}  // namespace slotmesh::node
