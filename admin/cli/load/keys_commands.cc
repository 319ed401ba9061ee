// slotmesh keys.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "admin/cli/commands.h"
#include "admin/cli/load/key_search.h"
#include "admin/cli/load/member_ports.h"
#include "admin/cli/table.h"
#include "admin/console/load_json.h"
#include "admin/load/totals.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// The tool keeps this many prefixes of all nodes together.
constexpr size_t kKeptPrefixesMax = 200'000;

struct KeysArguments {
  bool big = false;
  bool hot = false;
  bool by_prefix = false;
  bool exact = false;
  int count = 20;
  int samples = 0;  // 0: all keys.
  int max_load = 10;
  absl::Duration duration = absl::Seconds(10);
  std::string sort;
  std::string separators = ":";
  int depth = 1;
};

std::string DatabaseCell(const KeyLoad& row) {
  if (!row.whole()) return absl::StrCat(row.database.number);
  return absl::StrCat(row.database.number, " (",
                      row.database.user.empty() ? "whole" : row.database.user, ")");
}

std::string NameCell(const KeyLoad& row) { return row.name.empty() ? "\"\"" : row.name; }

std::string SlotCell(const KeyLoad& row, const MemberPorts& ports) {
  return row.whole() || ports.status().standalone() ? "-" : absl::StrCat(row.slot);
}

// Runs one search on each member. Pauses between the steps, so that they take at most --max-load.
std::vector<KeySearch> SearchKeys(const Invocation& cli, const KeysArguments& args,
                                  MemberPorts& ports) {
  const size_t nodes = ports.members().size();
  const KeyQuestion question{.biggest = static_cast<uint32_t>(args.count),
                             .depth = args.by_prefix ? static_cast<uint32_t>(args.depth) : 0,
                             .separators = args.separators};
  const size_t rows_max =
      std::max<size_t>(2 * size_t{kReportedRowsMax}, args.big ? 0 : kKeptPrefixesMax / nodes);
  std::vector<KeySearch> searches(
      nodes, {question, args.samples == 0 ? std::nullopt : std::optional<uint64_t>(args.samples),
              rows_max});
  for (;;) {
    std::vector<uint64_t> busy_micros(nodes);
    ports.ForEach([&](MemberPorts::Member& member, size_t i) {
      if (searches[i].done()) return absl::OkStatus();
      KeyReport step;
      absl::Status asked = member.AskFor({"KEYS", EncodeReport(searches[i].question())}, &step);
      if (asked.ok()) searches[i].Take(step);
      busy_micros[i] = step.busy_micros;
      return asked;
    });
    uint64_t seen = 0;
    uint64_t planned = 0;
    bool done = true;
    for (size_t i = 0; i < nodes; ++i) {
      seen += searches[i].seen();
      planned += searches[i].planned();
      done = done && (searches[i].done() || !ports.members()[i].fault.ok());
    }
    if (done) return searches;
    ports.ShowProgress(absl::StrCat("looking at the keys: ", seen, " of ", planned));
    cli.environment.sleep(absl::Microseconds(std::ranges::max(busy_micros)) *
                          (100 - args.max_load) / args.max_load);
  }
}

std::string BigKeysText(const std::vector<KeyLoad>& rows, const MemberPorts& ports, size_t width) {
  Table table({"KEY~", "TYPE", ">MEMORY", "DB~", ">SLOT", "NODE~"});
  for (const KeyLoad& row : rows) {
    table.Add({NameCell(row), row.type, HumanBytes(row.bytes), DatabaseCell(row),
               SlotCell(row, ports), row.node});
  }
  return table.Render(width, {"SLOT"});
}

std::string PrefixesText(const std::vector<KeyLoad>& rows, const KeyLoad& all, const KeyLoad& rest,
                         size_t width) {
  Table table({"PREFIX~", "DB~", ">KEYS", ">MEMORY", ">SHARE"});
  const auto add = [&](const std::string& name, const std::string& database, const KeyLoad& row) {
    table.Add({name, database, absl::StrCat(row.keys), HumanBytes(row.bytes),
               HumanPercent(static_cast<double>(row.bytes), static_cast<double>(all.bytes))});
  };
  for (const KeyLoad& row : rows)
    add(row.name.empty() ? "(no prefix)" : row.name, DatabaseCell(row), row);
  if (rest.keys > 0) add("(all others)", "", rest);
  return table.Render(width);
}

int KeysBySize(const Invocation& cli, const KeysArguments& args, MemberPorts& ports) {
  const std::vector<KeySearch> searches = SearchKeys(cli, args, ports);
  std::vector<KeyLoad> rows;
  KeyLoad all;
  uint64_t seen = 0;
  uint64_t total = 0;
  bool sampled = false;
  for (size_t i = 0; i < searches.size(); ++i) {
    if (!ports.members()[i].fault.ok()) continue;
    for (KeyLoad& row : searches[i].Rows()) {
      if (args.big) row.node = ports.members()[i].name;
      AddSize(rows.emplace_back(std::move(row)), &all);
    }
    AddSize(searches[i].Rest(), &all);
    seen += searches[i].seen();
    total += searches[i].total();
    sampled = sampled || searches[i].sampled();
  }
  if (args.by_prefix) rows = MergePrefixes(rows);
  KeepGreatest(args.count, &KeyLoad::bytes, &rows);
  KeyLoad shown;
  for (const KeyLoad& row : rows) AddSize(row, &shown);
  const KeyLoad rest{.keys = all.keys - shown.keys, .bytes = all.bytes - shown.bytes};
  Json json = {{args.big ? "keys" : "prefixes", JsonOf(rows)},
               {"exact", !sampled},
               {"keys_seen", seen},
               {"keys_total", total}};
  if (args.by_prefix) json["others"] = {{"keys", rest.keys}, {"bytes", rest.bytes}};
  const size_t width = cli.environment.width;
  const std::string basis =
      sampled
          ? absl::StrCat("This is from ", seen, " random picks among ", total,
                         " keys, which can miss a single big one. --exact looks at all keys.\n")
          : absl::StrCat("This is from all ", Counted(seen, "key"),
                         ports.MissingJson().empty() ? ".\n" : " of the nodes that answered.\n");
  return ports.Finish(absl::StrCat(args.big ? BigKeysText(rows, ports, width)
                                            : PrefixesText(rows, all, rest, width),
                                   "\n", Wrapped(basis, width)),
                      json);
}

// The nodes return to sampling by themselves, also if the tool is interrupted.
void CountEveryRequest(const Invocation& cli, int seconds, MemberPorts& ports) {
  constexpr int kSpareSeconds = 2;
  ports.ForEach([&](MemberPorts::Member& member, size_t) {
    return member.Ask({"SERVERLOAD", "COUNTALL", absl::StrCat(seconds + kSpareSeconds)}).status();
  });
  if (ports.MissingJson().size() == ports.members().size()) return;
  for (int left = seconds; left > 0; --left) {
    ports.ShowProgress(absl::StrCat("counting every request: ", left, " s left"));
    cli.environment.sleep(absl::Seconds(1));
  }
}

int HotKeys(const Invocation& cli, const KeysArguments& args, MemberPorts& ports) {
  // The nodes count for whole seconds.
  const int seconds = static_cast<int>(absl::ToInt64Seconds(args.duration));
  if (args.exact) CountEveryRequest(cli, seconds, ports);
  std::vector<KeyReport> reports(ports.members().size());
  ports.ForEach([&](MemberPorts::Member& member, size_t i) {
    return member.AskFor({"HOTKEYS", absl::StrCat(args.count)}, &reports[i]);
  });
  std::vector<KeyLoad> rows;
  for (size_t i = 0; i < reports.size(); ++i) {
    for (KeyLoad& row : reports[i].rows)
      rows.emplace_back(std::move(row)).node = ports.members()[i].name;
  }
  KeepGreatest(args.count, args.sort == "cpu" ? &KeyLoad::cpu_nanos : &KeyLoad::millirequests,
               &rows);
  Table table({"KEY~", ">REQ/S", ">CPU", "DB~", ">SLOT", "NODE~"});
  for (const KeyLoad& row : rows) {
    const double requests = static_cast<double>(row.millirequests) / 1000;
    table.Add({NameCell(row),
               requests < 9.95 ? absl::StrFormat("%.1f", requests) : HumanCount(requests),
               HumanPercent(static_cast<double>(row.cpu_nanos), 1e9), DatabaseCell(row),
               SlotCell(row, ports), row.node});
  }
  const std::string basis =
      args.exact ? absl::StrCat("This is from all requests of ", seconds, " s.\n")
                 : "This is from a sample of the last minute's requests. --exact counts all.\n";
  return ports.Finish(absl::StrCat(table.Render(cli.environment.width, {"SLOT"}), "\n", basis),
                      {{"keys", JsonOf(rows)}, {"exact", args.exact}});
}

int Keys(const Invocation& cli, const KeysArguments& args) {
  const bool big = args.big || (args.sort == "memory" && !args.by_prefix);
  const bool hot = args.hot || args.sort == "requests" || args.sort == "cpu";
  if (static_cast<int>(big) + static_cast<int>(hot) + static_cast<int>(args.by_prefix) != 1)
    return cli.Fail(
        absl::InvalidArgumentError("give one of --big, --hot and --by-prefix, or --by alone"));
  if (args.separators.empty() || args.separators.size() > kReportedTextBytesMax)
    return cli.Fail(absl::InvalidArgumentError("--separators needs 1 to 256 characters"));
  MemberPorts ports(cli, hot ? MemberPorts::Choice::kAll : MemberPorts::Choice::kPrimariesWithData);
  if (absl::Status found = ports.Find(); !found.ok()) return cli.Fail(found);
  return hot ? HotKeys(cli, args, ports) : KeysBySize(cli, args, ports);
}

std::vector<Option> KeysOptions(KeysArguments* args) {
  return {
      {.name = "--big", .value = &args->big, .help = "The same as --by memory"},
      {.name = "--hot", .value = &args->hot, .help = "The same as --by requests"},
      {.name = "--by-prefix", .value = &args->by_prefix, .help = "The prefixes with most memory"},
      {.name = "--exact",
       .value = &args->exact,
       .help = "Count every request for --hot. The other lists are exact without --samples"},
      RowsOption(&args->count, kReportedRowsMax),
      {.name = "--samples",
       .value = &args->samples,
       .help = "Look at only this many random keys of each node, which can miss a big one",
       .range = Option::Range{1, 1e9},
       .excludes = "--exact"},
      {.name = "--max-load",
       .value = &args->max_load,
       .help = "Percent of a node's time that looking at its keys may take",
       .value_name = "PERCENT",
       .range = Option::Range{1, 100},
       .shows_default = true,
       .excludes = "--hot"},
      {.name = "--duration",
       .value = &args->duration,
       .help = "How long --hot --exact counts",
       .old_name = "--seconds",
       .range = Option::Range{1, 55},
       .shows_default = true,
       .needs = "--exact"},
      {.name = "--by",
       .value = &args->sort,
       .help = "List the keys with most",
       .value_name = "MEASURE",
       .old_name = "--sort",
       .choices = {"memory", "requests", "cpu"}},
      {.name = "--separators",
       .value = &args->separators,
       .help = "The characters that end a part of a prefix",
       .value_name = "CHARS",
       .shows_default = true,
       .needs = "--by-prefix"},
      {.name = "--depth",
       .value = &args->depth,
       .help = "The parts of a prefix",
       .range = Option::Range{1, 16},
       .shows_default = true,
       .needs = "--by-prefix"}};
}

}  // namespace

std::vector<Subcommand> KeysCommands() {
  const auto args = std::make_shared<KeysArguments>();
  return {
      {.name = "keys",
       .summary = "Find big keys, hot keys, or the memory by prefix",
       .examples = {{"Find the biggest keys", "keys --big"},
                    {"Count every request for half a minute", "keys --hot --exact --duration 30s"},
                    {"Add up the memory of prefixes such as app:cart:",
                     "keys --by-prefix --depth 2"}},
       .options = KeysOptions(args.get()),
       .action = WithArguments(&Keys, args),
       .read_only = true}};
}

}  // namespace slotmesh::admin
