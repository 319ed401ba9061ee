// CLIENT's subcommands that look at or act on other connections.
//
// On the ordinary port they cover all connections of this node. On the single port they cover the
// single-port connections of all nodes, whose ids are unique in the cluster.
#include <algorithm>
#include <climits>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "node/commands/connection/client.h"
#include "node/commands/connection/client_filter.h"
#include "node/commands/connection/client_handlers.h"
#include "node/commands/connection/client_line.h"
#include "node/commands/connection/client_redirect.h"
#include "node/engine/access_control.h"
#include "node/engine/reply_from_all.h"
#include "node/engine/single_port.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using Answer = AllNodes::Answer;
using Answers = AllNodes::Answers;

constexpr std::string_view kUnblockReason = "ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR";

// The connections of this node that a request covers.
struct Scope {
  Engine& engine;
  ClientTable& clients;
  bool single_port = false;
  const Client* caller = nullptr;  // Null if the caller is on another node.

  bool Covers(const Client& client) const { return !single_port || client.single_port; }
};

Scope ScopeOf(CommandContext& ctx) {
  return {ctx.engine(), ctx.family<ClientFamily>().clients, ctx.client().single_port,
          &ctx.client()};
}

std::string LineOf(Engine& engine, Client& client) {
  return ClientLine(client, engine.watches.CountOf(client), engine.now_ms) + "\n";
}

absl::StatusOr<ClientFilter> FilterOf(const Scope& scope, Args words) {
  // The caller's node has checked the user, whom this node need not know.
  const auto is_user = [&](std::string_view name) {
    return scope.caller == nullptr || scope.engine.access.users().Find(name) != nullptr;
  };
  const int databases = scope.single_port ? INT_MAX : scope.engine.keyspace.database_count();
  return ClientFilter::Parse(words, {.is_user = is_user, .databases = databases});
}

// Visits nobody if the words are no filter. `skip_me` applies unless the filter has SKIPME.
void ForEachMatch(const Scope& scope, Args words, bool skip_me,
                  absl::FunctionRef<void(Client&)> visit) {
  const absl::StatusOr<ClientFilter> filter = FilterOf(scope, words);
  if (!filter.ok()) return;
  scope.clients.ForEach([&](Client& client) {
    if (&client == scope.caller && filter->skip_me.value_or(skip_me)) return;
    if (scope.Covers(client) && filter->Matches(client, scope.engine.now_ms)) visit(client);
  });
}

// The words of a question are a filter. The answer has one line for each client.
Answer ListClients(const Scope& scope, Args words) {
  Answer lines;
  ForEachMatch(scope, words, /*skip_me=*/false,
               [&](Client& client) { lines.push_back(LineOf(scope.engine, client)); });
  return lines;
}

// The words of a question are a filter. The answer is the number of closed connections.
int64_t Kill(const Scope& scope, Args words) {
  int64_t killed = 0;
  ForEachMatch(scope, words, /*skip_me=*/true, [&](Client& client) {
    ++killed;
    // The caller still gets its reply.
    if (client.host() != nullptr) client.host()->Close(client, &client == scope.caller);
  });
  return killed;
}

// The words of a question are an id, and "error" or "timeout". The answer is 1 or 0.
int64_t Unblock(const Scope& scope, Args words) {
  if (words.size() != 2) return 0;
  Client* client = scope.clients.Find(ParseUint64(words[0]).value_or(0));
  if (client == nullptr || !scope.Covers(*client)) return 0;
  const bool with_error = EqualsIgnoreCase(words[1], "error");
  if (client->single.relayed())
    return scope.engine.single_port->Unblock(*client, with_error) ? 1 : 0;
  return scope.engine.blocked.Unblock(*client, with_error) ? 1 : 0;
}

// Closes the connections here only after the other nodes have answered, because the caller's own
// connection may be among them.
void KillAndReply(CommandContext& ctx, Args filter, void (*write)(Reply& reply, int64_t killed)) {
  const Scope scope = ScopeOf(ctx);
  ReplyWhenAnswered(ctx, scope.single_port ? SendToAllNodes(ctx, Topic::kClientKill, filter) : 0,
                    [scope, write, words = std::make_shared<OwnedArgs>(filter)](
                        Client& client, const Answers& answers) {
                      write(client.reply(), Kill(scope, words->view()) + SumOfAnswers(answers));
                    });
}

}  // namespace

void ServeClientsToNodes(Engine& engine, ClientTable& clients) {
  const Scope scope{engine, clients, /*single_port=*/true, /*caller=*/nullptr};
  AllNodes& nodes = *engine.all_nodes;
  nodes.Serve(Topic::kClientList,
              [scope](const AllNodes::Caller&, Args words) { return ListClients(scope, words); });
  nodes.Serve(Topic::kClientKill, [scope](const AllNodes::Caller&, Args words) {
    return Answer{StrCat(Kill(scope, words))};
  });
  nodes.Serve(Topic::kClientUnblock, [scope](const AllNodes::Caller&, Args words) {
    return Answer{StrCat(Unblock(scope, words))};
  });
  ServeRedirects(engine, clients);
}

void ClientInfo(CommandContext& ctx, Args) {
  // The line shows the command that is running, as in a list.
  ctx.client().last_command = &ctx.command();
  ctx.reply().Verbatim("txt", LineOf(ctx.engine(), ctx.client()));
}

void ClientList(CommandContext& ctx, Args args) {
  const Scope scope = ScopeOf(ctx);
  const Args words = args.subspan(2);
  const absl::Status status = FilterOf(scope, words).status();
  if (!status.ok()) return ctx.reply().Error(status);
  ctx.client().last_command = &ctx.command();
  // This node's lines are made last, because they would count against maxmemory during the wait.
  ReplyWhenAnswered(
      ctx, scope.single_port ? CallIfAwaitable(ctx, Topic::kClientList, words) : 0,
      [scope, filter = std::make_shared<OwnedArgs>(words)](Client& client, const Answers& answers) {
        std::string text = absl::StrJoin(ListClients(scope, filter->view()), "");
        for (const Answer& lines : answers) text += absl::StrJoin(lines, "");
        client.reply().Verbatim("txt", text);
      });
}

void ClientKill(CommandContext& ctx, Args args) {
  // CLIENT KILL ip:port is the form from before there were options.
  if (args.size() == 3) {
    return KillAndReply(ctx, {"ADDR", args[2], "SKIPME", "no"}, [](Reply& reply, int64_t killed) {
      killed > 0 ? reply.Ok() : reply.Error("ERR No such client");
    });
  }
  const absl::Status status = FilterOf(ScopeOf(ctx), args.subspan(2)).status();
  if (!status.ok()) return ctx.reply().Error(status);
  KillAndReply(ctx, args.subspan(2), [](Reply& reply, int64_t killed) { reply.Integer(killed); });
}

void ClientUnblock(CommandContext& ctx, Args args) {
  if (args.size() > 4) return ctx.reply().Error(SubcommandSyntax("client", args[1]));
  const std::string_view reason = args.size() == 4 ? args[3] : "timeout";
  if (!EqualsIgnoreCase(reason, "error") && !EqualsIgnoreCase(reason, "timeout")) {
    return ctx.reply().Error(kUnblockReason);
  }
  const std::optional<int64_t> id = ParseInt64(args[2]);
  if (!id.has_value()) return ctx.reply().Error(errors::kNotInteger);
  const Scope scope = ScopeOf(ctx);
  const std::string_view words[] = {args[2], reason};
  if (!scope.single_port || scope.clients.Find(static_cast<uint64_t>(*id)) != nullptr) {
    return ctx.reply().Integer(Unblock(scope, words));
  }
  ReplyWhenAnswered(ctx, SendToAllNodes(ctx, Topic::kClientUnblock, words),
                    [](Client& client, const Answers& answers) {
                      client.reply().Integer(std::min<int64_t>(SumOfAnswers(answers), 1));
                    });
}

}  // namespace slotmesh::node
