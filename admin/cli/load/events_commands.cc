// slotmesh events.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/cli/commands.h"
#include "admin/cli/load/event_feed.h"
#include "admin/cli/load/member_ports.h"
#include "admin/cli/syntax/option_value.h"
#include "admin/cli/table.h"
#include "admin/console/load_json.h"
#include "admin/repository/time_text.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr int kEventRows = 30;
constexpr absl::Duration kEventsPollEvery = absl::Seconds(1);
constexpr size_t kPolledMembersMax = 8;

struct EventsArguments {
  std::string kind;
  std::string since;
  int count = 0;  // 0 if the option is absent.
  bool follow = false;
};

absl::StatusOr<absl::Time> ParseSince(const std::string& text, absl::Time now) {
  if (text.empty()) return absl::InfinitePast();
  if (const auto unix_ms = backup::ParseMoment(text, now); unix_ms.ok())
    return absl::FromUnixMillis(*unix_ms);
  if (const std::optional<absl::Duration> ago = ParseDurationValue(text)) return now - *ago;
  return absl::InvalidArgumentError(
      StrCat("--since takes a duration such as 10m, or a time such as 2027-01-31T14:05:00Z, not '",
             PrintableText(text), "'"));
}

absl::StatusOr<EventHistory> AskForEvents(const MemberPorts::Member& member) {
  absl::StatusOr<node::ReplyValue> reply = member.Ask({"SERVERLOAD", "EVENTLOG"});
  // An older member lacks that subcommand, and so may the rules of an older user.
  if (absl::IsFailedPrecondition(reply.status()) || absl::IsUnauthenticated(reply.status()))
    reply = member.Ask({"SERVERLOAD", "EVENTS"});
  RETURN_IF_ERROR(reply.status());
  if (std::optional<EventHistory> history = DecodeEvents(reply->text)) return *std::move(history);
  return absl::DataLossError(member.name + ": its events are malformed");
}

// A member that is down leaves no gap, because the others have seen the same events. Poll 0 asks
// all members. Later polls ask the members of a large cluster in turns.
absl::StatusOr<EventHistory> GatherEvents(MemberPorts& ports, size_t poll) {
  RETURN_IF_ERROR(ports.Find());
  std::vector<EventHistory> histories(ports.members().size());
  const auto ask = [&](MemberPorts::Member& member, size_t i) -> absl::Status {
    if (poll == 0 || (i + poll * kPolledMembersMax) % histories.size() < kPolledMembersMax) {
      ASSIGN_OR_RETURN(histories[i], AskForEvents(member));
    }
    return absl::OkStatus();
  };
  poll == 0 ? ports.ForEachWithProgress(ask) : ports.ForEach(ask);
  if (ports.MissingJson().size() == histories.size()) return ports.members().front().fault;
  EventHistory all{slots::LogId::FromHex(ports.status().log()).value_or(slots::LogId())};
  for (const EventHistory& history : histories) all.Merge(history);
  return all;
}

std::string EventLine(const ClusterEvent& event) {
  std::string text = event.Sentence();
  if (!event.cause.empty()) text += StrCat(" (", event.cause, ")");
  if (!event.actor.user.empty()) text += StrCat(" by '", event.actor.user, "'");
  if (!event.actor.address.empty())
    text += StrCat(event.actor.user.empty() ? " over the bus" : "", " from ", event.actor.address);
  return absl::StrFormat("%s  %-13s  %s\n",
                         absl::FormatTime("%Y-%m-%d %H:%M:%S", event.time, absl::UTCTimeZone()),
                         ToAbsl(NameOf(event.kind)), PrintableText(text));
}

// Takes the events newest first, and returns the chosen ones oldest first.
std::vector<ClusterEvent> ChooseEvents(std::vector<ClusterEvent> events, const std::string& kind,
                                       absl::Time since, size_t count = SIZE_MAX) {
  std::erase_if(events, [&](const ClusterEvent& event) {
    return event.time < since || (!kind.empty() && NameOf(event.kind) != kind);
  });
  events.resize(std::min(events.size(), count));
  std::ranges::reverse(events);
  return events;
}

void PrintEventLines(const Invocation& cli, const std::vector<ClusterEvent>& events, size_t width) {
  for (const ClusterEvent& event : events)
    cli.environment.out(cli.json ? DumpOnOneLine(JsonOf(event)) + "\n"
                                 : Wrapped(EventLine(event), width));
}

// Waits through any outage, and returns only if the cluster refuses the login.
absl::Status FollowEvents(const Invocation& cli, MemberPorts& ports, EventFeed feed,
                          const std::string& kind, absl::Time since) {
  bool answered = true;
  for (size_t poll = 1;; ++poll) {
    cli.environment.sleep(kEventsPollEvery);
    const absl::StatusOr<EventHistory> history = GatherEvents(ports, poll);
    if (absl::IsUnauthenticated(history.status())) return history.status();
    if (std::exchange(answered, history.ok()) && !history.ok()) {
      cli.environment.err(StrCat("slotmesh: retrying, because ",
                                 PrintableText(ToStd(history.status().message())), "\n"));
    }
    if (history.ok() && !history->log.is_zero())
      PrintEventLines(cli, ChooseEvents(feed.Poll(*history), kind, since), cli.terminal_width());
  }
}

int Events(const Invocation& cli, const EventsArguments& args) {
  const absl::StatusOr<absl::Time> since = ParseSince(args.since, cli.environment.now());
  if (!since.ok()) return cli.Fail(since.status());
  MemberPorts ports(cli, MemberPorts::Choice::kAll);
  ports.LimitWait(absl::Seconds(2));
  const absl::StatusOr<EventHistory> history = GatherEvents(ports, /*poll=*/0);
  if (!history.ok()) return cli.Fail(history.status());
  const size_t usual_count = args.since.empty() ? kEventRows : SIZE_MAX;
  const std::vector<ClusterEvent> events = ChooseEvents(history->Condensed(), args.kind, *since,
                                                        args.count > 0 ? args.count : usual_count);
  if (!args.follow && (cli.json || events.empty())) {
    cli.environment.out(cli.json ? Dump({{"events", JsonOf(events)}}) : "no events\n");
    return kExitOk;
  }
  if (!cli.json) cli.environment.out("TIME (UTC)           KIND           EVENT, CAUSE AND USER\n");
  PrintEventLines(cli, events, args.follow ? cli.terminal_width() : cli.environment.width);
  if (!args.follow) return kExitOk;
  return cli.Fail(FollowEvents(cli, ports, EventFeed(*history), args.kind, *since));
}

}  // namespace

std::vector<Subcommand> EventsCommands() {
  const auto args = std::make_shared<EventsArguments>();
  std::vector<std::string> kinds;
  for (int kind = 1; kind <= static_cast<int>(EventKind::kRequest); ++kind)
    kinds.emplace_back(NameOf(static_cast<EventKind>(kind)));
  return {{.name = "events",
           .summary = "Show outages and changes, with their causes and users",
           .examples = {{"See what happened in the last hour", "events --since 1h"},
                        {"Feed an audit log", "events --follow -o json"}},
           .options = {{.name = "--kind",
                        .value = &args->kind,
                        .help = "Only events of this kind",
                        .value_name = "KIND",
                        .choices = kinds},
                       {.name = "--since",
                        .value = &args->since,
                        .help = "Only events since this time, or within a duration such as 10m",
                        .value_name = "TIME"},
                       {.name = "--count",
                        .value = &args->count,
                        .help = StrCat("Only this many of the latest events. Without --since, ",
                                       kEventRows),
                        .range = Option::Range{1, EventHistory::kEventsMax}},
                       {.name = "--follow",
                        .value = &args->follow,
                        .help = "Keep printing new events. JSON has one event on each line"}},
           .action = WithArguments(&Events, args),
           .read_only = true}};
}

}  // namespace slotmesh::admin
