// The pubsub commands for clients of the single port, to which all nodes are one server.
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/command/reply_from_all.h"
#include "node/command/single_port.h"
#include "node/commands/pubsub.h"
#include "node/commands/pubsub_handlers.h"
#include "node/resp/errors.h"
#include "node/resp/glob.h"
#include "slots/strings.h"

namespace slotmesh::node {
namespace {

using Answer = AllNodes::Answer;
using Answers = AllNodes::Answers;

// Questions start with a kind, which they name by its verb.
std::optional<ChannelKind> KindIn(Args question) {
  for (const ChannelKind kind :
       {ChannelKind::kChannel, ChannelKind::kPattern, ChannelKind::kShard}) {
    if (!question.empty() && question[0] == SubscribeVerb(kind)) return kind;
  }
  return std::nullopt;
}

std::vector<std::string_view> QuestionAbout(ChannelKind kind, Args words) {
  std::vector<std::string_view> question = {SubscribeVerb(kind)};
  question.insert(question.end(), words.begin(), words.end());
  return question;
}

// The question is a kind and an optional glob pattern. The answer has the names that match.
Answer AnswerChannels(const PubSub& pubsub, Args question) {
  const std::optional<ChannelKind> kind = KindIn(question);
  Answer names;
  if (!kind.has_value()) return names;
  for (const std::string_view name : pubsub.Names(*kind)) {
    if (question.size() == 1 || GlobMatches(question[1], name)) names.emplace_back(name);
  }
  return names;
}

// The question is a kind and channels. The answer has the number of subscribers of each.
Answer AnswerSubscribers(const PubSub& pubsub, Args question) {
  const std::optional<ChannelKind> kind = KindIn(question);
  Answer counts;
  if (!kind.has_value()) return counts;
  for (const std::string_view name : question.subspan(1)) {
    counts.push_back(StrCat(pubsub.CountOf(*kind, name)));
  }
  return counts;
}

// The subscription is in force at once. Its confirmation, and any message behind that, stays in the
// client's buffer until no node withholds messages any more.
void SubscribeAndAnnounce(CommandContext& ctx, Args args, Handler subscribe) {
  Client& client = ctx.client();
  const uint64_t begin = client.output.end_position();
  subscribe(ctx, args);
  RemotePublisher* remote = ctx.engine().messages.pubsub.remote();
  const AllNodes::Ticket ticket = remote == nullptr ? 0 : remote->AnnounceInterest();
  ReplyWhenAnswered(ctx, ticket, [](Client&, const Answers&) {});
  if (client.blocked != 0) client.withheld_from = begin;
}

void PublishAndCount(CommandContext& ctx, Args args, ChannelKind kind) {
  PubSub& pubsub = ctx.engine().messages.pubsub;
  RemotePublisher* remote = pubsub.remote();
  const int64_t here = pubsub.Deliver(kind, args[1], args[2]);
  const AllNodes::Ticket ticket =
      remote == nullptr ? 0 : remote->PublishCounted(kind, args[1], args[2]);
  Client& client = ctx.client();
  if (ticket == 0 || !MayAwaitNodes(ctx) || client.reply_mode != ReplyMode::kOn) {
    return ctx.reply().Integer(here);
  }
  auto& counts = ctx.family<PubSubFamily>().counts;
  RemoteCount& last = counts[client.id() % counts.size()];
  if (last.client == client.id() && last.input_bytes == client.input_bytes &&
      last.next_command == client.commands && last.command == &ctx.command() &&
      last.channel == args[1]) {
    ++last.next_command;
    return ctx.reply().Integer(here + last.receivers);
  }
  const bool keeps = args[1].size() <= PubSubFamily::kChannelBytesMax;
  const RemoteCount asked{.client = client.id(),
                          .input_bytes = client.input_bytes,
                          .next_command = client.commands + 1,
                          .command = keeps ? &ctx.command() : nullptr,
                          .channel = std::string(keeps ? args[1] : "")};
  ReplyWhenAnswered(ctx, ticket, [here, asked, &last](Client& waiter, const Answers& answers) {
    last = asked;
    last.receivers = SumOfAnswers(answers);
    waiter.reply().Integer(here + last.receivers);
  });
}

using WriteNames = void (*)(Reply& reply, const std::set<std::string_view>& names);

// `pattern` has one word or none.
void ReplyChannelNames(CommandContext& ctx, ChannelKind kind, Args pattern, WriteNames write) {
  const std::vector<std::string_view> question = QuestionAbout(kind, pattern);
  ReplyWhenAnswered(ctx, AskIfAwaitable(ctx, Topic::kChannels, question),
                    [here = AnswerChannels(ctx.engine().messages.pubsub, question), write](
                        Client& client, const Answers& answers) {
                      std::set<std::string_view> names(here.begin(), here.end());
                      for (const Answer& answer : answers)
                        names.insert(answer.begin(), answer.end());
                      write(client.reply(), names);
                    });
}

void ListChannelsOfAllNodes(CommandContext& ctx, Args args, ChannelKind kind) {
  if (args.size() > 3) return ctx.reply().Error(SubcommandSyntax("pubsub", args[1]));
  ReplyChannelNames(ctx, kind, args.subspan(2),
                    [](Reply& reply, const std::set<std::string_view>& names) {
                      reply.Array(names.size());
                      for (const std::string_view name : names) reply.Bulk(name);
                    });
}

void CountSubscribersOfAllNodes(CommandContext& ctx, Args args, ChannelKind kind) {
  const PubSub& pubsub = ctx.engine().messages.pubsub;
  const Args names = args.subspan(2);
  ReplyWhenAnswered(ctx, AskIfAwaitable(ctx, Topic::kSubscribers, QuestionAbout(kind, names)),
                    [&pubsub, kind, names = std::vector<std::string>(names.begin(), names.end())](
                        Client& client, const Answers& answers) {
                      client.reply().Array(names.size() * 2);
                      for (size_t i = 0; i < names.size(); ++i) {
                        const auto here = static_cast<int64_t>(pubsub.CountOf(kind, names[i]));
                        client.reply().Bulk(names[i]);
                        client.reply().Integer(here + SumOfAnswers(answers, i));
                      }
                    });
}

}  // namespace

void ServePubSubToNodes(Engine& engine) {
  PubSub& pubsub = engine.messages.pubsub;
  engine.all_nodes->Serve(Topic::kChannels, [&pubsub](const AllNodes::Asker&, Args question) {
    return AnswerChannels(pubsub, question);
  });
  engine.all_nodes->Serve(Topic::kSubscribers, [&pubsub](const AllNodes::Asker&, Args question) {
    return AnswerSubscribers(pubsub, question);
  });
  // A subscriber sends no requests, but its user may get a database of its own meanwhile.
  pubsub.set_space_of([&engine](Client& client) -> std::string_view {
    if (engine.single_port != nullptr) engine.single_port->Resolve(client);
    return client.single.space;
  });
}

void SubscribeOnAllNodes(CommandContext& ctx, Args args) {
  SubscribeAndAnnounce(ctx, args, &Subscribe);
}
void PSubscribeOnAllNodes(CommandContext& ctx, Args args) {
  SubscribeAndAnnounce(ctx, args, &PSubscribe);
}
void SSubscribeOnAllNodes(CommandContext& ctx, Args args) {
  SubscribeAndAnnounce(ctx, args, &SSubscribe);
}

void PublishOnAllNodes(CommandContext& ctx, Args args) {
  PublishAndCount(ctx, args, ChannelKind::kChannel);
}
void SPublishOnAllNodes(CommandContext& ctx, Args args) {
  PublishAndCount(ctx, args, ChannelKind::kShard);
}

void PubSubChannelsOnAllNodes(CommandContext& ctx, Args args) {
  ListChannelsOfAllNodes(ctx, args, ChannelKind::kChannel);
}
void PubSubShardChannelsOnAllNodes(CommandContext& ctx, Args args) {
  ListChannelsOfAllNodes(ctx, args, ChannelKind::kShard);
}
void PubSubNumSubOnAllNodes(CommandContext& ctx, Args args) {
  CountSubscribersOfAllNodes(ctx, args, ChannelKind::kChannel);
}
void PubSubShardNumSubOnAllNodes(CommandContext& ctx, Args args) {
  CountSubscribersOfAllNodes(ctx, args, ChannelKind::kShard);
}

void PubSubNumPatOnAllNodes(CommandContext& ctx, Args) {
  ReplyChannelNames(ctx, ChannelKind::kPattern, {},
                    [](Reply& reply, const std::set<std::string_view>& names) {
                      reply.Integer(static_cast<int64_t>(names.size()));
                    });
}

}  // namespace slotmesh::node
