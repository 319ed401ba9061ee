// slotmesh status, nodes, slots, accept-empty, check, watch, logs.
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/cli/commands.h"
#include "admin/cli/members.h"
#include "admin/cli/render.h"

namespace slotmesh::admin {
namespace {

constexpr char kClearScreen[] = "\x1b[H\x1b[2J\x1b[3J";

using Renderer = std::string (*)(const wire::ClusterStatus&);

// Prints the cluster's status, completed with the numbers that each member reports for itself.
int ShowStatus(const Invocation& cli, Renderer as_text, Renderer as_json) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  auto status = session->client->Status();
  if (!status.ok()) return cli.Fail(status.status());
  Members(*session->auth).Complete(&*status);
  cli.environment.out(cli.json ? as_json(*status) : as_text(*status));
  return kExitOk;
}

int Status(const Invocation& cli) { return ShowStatus(cli, &StatusText, &StatusJson); }
int Nodes(const Invocation& cli) { return ShowStatus(cli, &NodesText, &NodesJson); }
int Slots(const Invocation& cli) { return ShowStatus(cli, &SlotsText, &SlotsJson); }

int AcceptEmpty(const Invocation& cli) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  const absl::Status accepted =
      session->client->Call<wire::AcceptEmptyReply>(wire::AcceptEmptyRequest()).status();
  if (!accepted.ok()) return cli.Fail(accepted);
  cli.environment.out(cli.json
                          ? "{\"accepted\": true}\n"
                          : "The node serves its slots from now on, without what was in them.\n");
  return kExitOk;
}

int Check(const Invocation& cli) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  const auto reply = session->client->Call<wire::CheckReply>(wire::CheckRequest());
  if (!reply.ok()) return cli.Fail(reply.status());
  cli.environment.out(cli.json ? CheckJson(*reply) : CheckText(*reply));
  for (const wire::Finding& finding : reply->findings()) {
    if (finding.severity() == wire::Finding::ERROR) return kExitFailed;
  }
  return kExitOk;
}

struct WatchArguments {
  double interval_seconds = 1;
  int count = 0;  // 0: until interrupted.
};

int Watch(const Invocation& cli, const WatchArguments& args) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  wire::WatchRequest request;
  request.set_interval_ms(static_cast<uint32_t>(args.interval_seconds * 1000));
  int seen = 0;
  Members members(*session->auth);
  const auto status =
      session->client->Stream<wire::ClusterStatus>(request, [&](const wire::ClusterStatus& heard) {
        wire::ClusterStatus now = heard;
        members.Complete(&now);
        if (cli.json) {
          cli.environment.out(StatusJson(now));
        } else {
          cli.environment.out(absl::StrCat(cli.environment.out_terminal ? kClearScreen
                                           : seen > 0                   ? "\n"
                                                                        : "",
                                           StatusText(now)));
        }
        return ++seen != args.count;
      });
  return status.ok() ? kExitOk : cli.Fail(status);
}

Subcommand WatchCommand() {
  const auto args = std::make_shared<WatchArguments>();
  return {
      .name = "watch",
      .summary = "The status, again and again",
      .options = {{.name = "--interval",
                   .value = &args->interval_seconds,
                   .help = "Seconds between two looks",
                   .range = Option::Range{0.1, 3600},
                   .shows_default = true},
                  {.name = "--count",
                   .value = &args->count,
                   .help = "Stop after so many looks (0: never)",
                   .non_negative = true}},
      .action = WithArguments(&Watch, args),
  };
}

struct LogsArguments {
  int lines = 100;
  bool follow = false;
};

int Logs(const Invocation& cli, const LogsArguments& args) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  wire::LogsRequest request;
  request.set_lines(static_cast<uint32_t>(args.lines));
  request.set_follow(args.follow);
  const auto status =
      session->client->Stream<wire::LogLine>(request, [&](const wire::LogLine& line) {
        cli.environment.out(absl::StrCat(
            absl::FormatTime("%Y-%m-%d %H:%M:%E3S", absl::FromUnixMillis(line.unix_ms()),
                             absl::UTCTimeZone()),
            " ", line.level(), "  ", line.text(), "\n"));
        return true;
      });
  return status.ok() ? kExitOk : cli.Fail(status);
}

Subcommand LogsCommand() {
  const auto args = std::make_shared<LogsArguments>();
  return {
      .name = "logs",
      .summary = "A member's latest log lines",
      .options = {{.name = "--lines",
                   .value = &args->lines,
                   .help = "How many",
                   .range = Option::Range{1, 10'000},
                   .shows_default = true},
                  {.name = "-f,--follow", .value = &args->follow, .help = "And those to come"}},
      .action = WithArguments(&Logs, args),
  };
}

}  // namespace

std::vector<Subcommand> ViewCommands() {
  return {
      {.name = "status", .summary = "The cluster at a glance", .action = &Status},
      {.name = "nodes", .summary = "All members", .action = &Nodes},
      {.name = "slots", .summary = "Who owns which slots", .action = &Slots},
      {.name = "accept-empty",
       .summary = "Lets --node serve its slots although it came up without their data",
       .action = &AcceptEmpty},
      {.name = "check", .summary = "What is wrong, and what to do about it", .action = &Check},
      WatchCommand(),
      LogsCommand(),
  };
}

}  // namespace slotmesh::admin
