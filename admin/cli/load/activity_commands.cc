// slotmesh slowlog and clients.
#include <algorithm>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/cli/commands.h"
#include "admin/cli/load/member_ports.h"
#include "admin/cli/table.h"
#include "admin/console/load_json.h"
#include "admin/load/totals.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

std::string UtcText(const char* format, absl::Time time) {
  return absl::FormatTime(format, time, absl::UTCTimeZone());
}

// Asks each member for a Report. Keeps the `count` rows with the greatest `amount`, and adds up the
// totals.
template <typename Report, typename Amount, typename Ask>
Report GatherGreatest(MemberPorts& ports, int count, Amount amount, Ask ask) {
  Report all;
  std::mutex mutex;
  ports.ForEachWithProgress([&](MemberPorts::Member& member, size_t) {
    Report report;
    RETURN_IF_ERROR(ask(member, &report));
    const std::lock_guard<std::mutex> lock(mutex);
    all.total += report.total;
    for (auto& row : report.rows) all.rows.emplace_back(std::move(row)).node = member.name;
    KeepGreatest(
        count, [&](const auto& row) { return std::pair(row.*amount, row.node); }, &all.rows);
    return absl::OkStatus();
  });
  return all;
}

struct ListArguments {
  std::string sort;
  int count = 20;
};

absl::Status AskSlowLog(MemberPorts::Member& member, int count, SlowReport* report) {
  ASSIGN_OR_RETURN(const node::ReplyValue reply,
                   member.Ask({"SLOWLOG", "GET", absl::StrCat(count)}));
  for (const node::ReplyValue& entry : reply.elements) {
    const std::vector<node::ReplyValue>& fields = entry.elements;
    if (fields.size() < 6) return absl::DataLossError(member.name + ": its slow log is malformed");
    SlowCommand& row = report->rows.emplace_back(
        SlowCommand{.unix_seconds = static_cast<uint64_t>(fields[1].integer),
                    .micros = static_cast<uint64_t>(fields[2].integer),
                    .client = fields[4].text,
                    .client_name = fields[5].text});
    for (const node::ReplyValue& word : fields[3].elements) row.words.push_back(word.text);
  }
  return absl::OkStatus();
}

int SlowLog(const Invocation& cli, const ListArguments& args) {
  MemberPorts ports(cli, MemberPorts::Choice::kAll);
  if (absl::Status found = ports.Find(); !found.ok()) return cli.Fail(found);
  const bool latest = args.sort == "time";
  const int asked = latest ? args.count : std::max<int>(args.count, kReportedRowsMax);
  const std::vector<SlowCommand> rows =
      GatherGreatest<SlowReport>(ports, args.count,
                                 latest ? &SlowCommand::unix_seconds : &SlowCommand::micros,
                                 [asked](MemberPorts::Member& member, SlowReport* report) {
                                   return AskSlowLog(member, asked, report);
                                 })
          .rows;
  Table table({"TIME (UTC)", ">TOOK", "NODE~", "CLIENT~", "COMMAND~"});
  for (const SlowCommand& row : rows) {
    table.Add(
        {UtcText("%m-%d %H:%M:%S", absl::FromUnixSeconds(static_cast<int64_t>(row.unix_seconds))),
         HumanMicros(row.micros), row.node, row.client_name.empty() ? row.client : row.client_name,
         absl::StrJoin(row.words, " ")});
  }
  return ports.Finish(
      rows.empty() ? "no slow commands\n" : table.Render(cli.environment.width, {"CLIENT"}),
      {{"entries", JsonOf(rows)}});
}

int Clients(const Invocation& cli, const ListArguments& args) {
  MemberPorts ports(cli, MemberPorts::Choice::kAll);
  if (absl::Status found = ports.Find(); !found.ok()) return cli.Fail(found);
  const std::map<std::string, uint64_t ClientLoad::*> orders = {
      {"memory", &ClientLoad::memory_bytes},
      {"commands", &ClientLoad::commands},
      {"age", &ClientLoad::age_seconds},
      {"idle", &ClientLoad::idle_seconds}};
  const auto [rows, total, links] = GatherGreatest<ClientReport>(
      ports, args.count, orders.at(args.sort),
      [&](MemberPorts::Member& member, ClientReport* report) {
        return member.AskFor({"CLIENTS", args.sort, absl::StrCat(args.count)}, report);
      });
  Table table({"CLIENT~", "NAME~", "USER~", "NODE~", ">AGE", ">IDLE", ">MEMORY", ">CMDS", "LAST~",
               "FLAGS"});
  for (const ClientLoad& row : rows) {
    // One long name would push out other columns. The names of clients are ASCII.
    constexpr size_t kNameWidthMax = 20;
    std::string name = row.name.empty() ? row.library : row.name;
    if (name.size() > kNameWidthMax) name = name.substr(0, kNameWidthMax - 3) + "...";
    table.Add({row.address, name, row.user, row.node, HumanTime(absl::Seconds(row.age_seconds)),
               HumanTime(absl::Seconds(row.idle_seconds)), HumanBytes(row.memory_bytes),
               HumanCount(static_cast<double>(row.commands)), row.command, row.flags});
  }
  // The column of --by stays.
  std::vector<std::string> dispensable = {"FLAGS", "AGE", "IDLE", "LAST", "USER", "CMDS", "MEMORY"};
  std::erase(dispensable, args.sort == "commands" ? "CMDS" : absl::AsciiStrToUpper(args.sort));
  return ports.Finish(absl::StrCat(table.Render(cli.environment.width, dispensable), "\n",
                                   rows.size(), " of ", Counted(total, "client"), "\n"),
                      {{"clients", JsonOf(rows)}, {"total", total}});
}

Subcommand ListCommand(const std::string& name, const std::string& summary, const Example& example,
                       int (*run)(const Invocation&, const ListArguments&),
                       const std::vector<std::string>& orders) {
  const auto args = std::make_shared<ListArguments>(ListArguments{orders.front()});
  return {.name = name,
          .summary = summary,
          .examples = {example},
          .options = {{.name = "--by",
                       .value = &args->sort,
                       .help = "Sort by",
                       .value_name = "MEASURE",
                       .old_name = "--sort",
                       .shows_default = true,
                       .choices = orders},
                      RowsOption(&args->count, kListedRowsMax)},
          .action = WithArguments(run, args),
          .read_only = true};
}

}  // namespace

std::vector<Subcommand> ActivityCommands() {
  return {ListCommand("slowlog", "List the slow commands of all nodes",
                      {"Show the ten slowest", "slowlog --by duration --count 10"}, &SlowLog,
                      {"time", "duration"}),
          ListCommand("clients", "List the clients of all nodes",
                      {"Find forgotten connections", "clients --by idle"}, &Clients,
                      {"memory", "commands", "age", "idle"})};
}

}  // namespace slotmesh::admin
