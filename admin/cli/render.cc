#include "admin/cli/render.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "absl/time/time.h"
#include "admin/cli/table.h"
#include "admin/rpc/wire_enums.h"
#include "admin/rpc/wire_names.h"
#include "admin/session/choose.h"
#include "slots/base/plain_text.h"
#include "slots/database_text.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {
namespace {

constexpr size_t kShownSlots = 48;
constexpr char kRemembered[] =
    "remembered from the asked node's files: it has not reached a majority since it started";

using Findings = google::protobuf::RepeatedPtrField<wire::Finding>;

// Cuts a list of ranges behind a whole one.
std::string Shortened(const std::string& text, size_t size = kShownSlots) {
  if (text.size() <= size) return text;
  return text.substr(0, text.find_last_of(", ", size - 4) + 1).append("...");
}

std::string HealthSummary(const wire::ClusterStatus& status) {
  std::map<std::string, int> counts;
  for (const wire::Node& node : status.nodes()) ++counts[node.health()];
  std::vector<std::string> parts;
  for (const char* health : {"online", "suspected", "failed", "unreachable", "joining"}) {
    if (counts[health] > 0) parts.push_back(absl::StrCat(counts[health], " ", health));
  }
  return absl::StrJoin(parts, ", ");
}

// True if the node's version, keys and memory are known, from itself or from its last report.
bool HasNumbers(const wire::Node& node) { return node.measured() || !node.version().empty(); }

std::string KeysSummary(const wire::ClusterStatus& status) {
  uint64_t keys = 0;
  int uncounted = 0;
  for (const wire::Node& node : status.nodes()) {
    if (!IsPrimary(node)) continue;
    keys += node.keys();
    uncounted += !HasNumbers(node) && OwnsData(node) ? 1 : 0;
  }
  if (uncounted == 0) return absl::StrCat(keys);
  return absl::StrCat(keys, ", without those of ", uncounted,
                      uncounted == 1 ? " primary" : " primaries");
}

// A table of members. If there are replicas, three more columns describe them. Another one has the
// zones, if there are any. These columns come last, so that the others have the same positions in
// every cluster.
class MemberTable {
 public:
  MemberTable(const wire::ClusterStatus& status, std::vector<std::string> titles)
      : status_(status),
        has_replicas_(std::ranges::any_of(status.nodes(), IsReplica)),
        has_zones_(std::ranges::any_of(
            status.nodes(), [](const wire::Node& node) { return !node.zone().empty(); })),
        table_(Extended(std::move(titles), {"PRIMARY", "LINK", ">LAG"}, "ZONE~")) {}

  void Add(const wire::Node& node, std::vector<std::string> cells) {
    std::vector<std::string> more(3);
    if (IsReplica(node)) {
      const bool known = !node.link().empty();
      more = {NodeName(status_, PrimaryIdOf(status_, node)), known ? node.link() : "-",
              known ? HumanBytes(node.lag_bytes()) : "-"};
    }
    table_.Add(Extended(std::move(cells), more, node.zone().empty() ? "-" : node.zone()));
  }
  const Table& table() const { return table_; }

 private:
  std::vector<std::string> Extended(std::vector<std::string> cells,
                                    const std::vector<std::string>& more,
                                    const std::string& zone) const {
    if (has_replicas_) cells.insert(cells.end(), more.begin(), more.end());
    if (has_zones_) cells.push_back(zone);
    return cells;
  }

  const wire::ClusterStatus& status_;
  const bool has_replicas_;
  const bool has_zones_;
  Table table_;
};

std::string LedgerSummary(const wire::ClusterStatus& status) {
  const bool votes = std::ranges::none_of(
      status.nodes(), [](const wire::Node& node) { return node.myself() && !node.voter(); });
  if (!votes && status.leader().empty()) return "not on the asked member (it has no vote)";
  return absl::StrCat("leader ",
                      status.leader().empty() ? "unknown" : NodeName(status, status.leader()),
                      ", term ", status.term(), ", index ", status.index());
}

std::string RememberedNote(const wire::ClusterStatus& status) {
  return status.remembered() ? absl::StrCat("This map is ", kRemembered, ".\n") : "";
}

const char* SeverityWord(wire::Finding::Severity severity) {
  return severity == wire::Finding::ERROR     ? "error"
         : severity == wire::Finding::WARNING ? "warning"
                                              : "note";
}

// The command stands alone on its line, so that the user can copy it.
std::string FindingsText(const Findings& findings, size_t width) {
  std::string text;
  for (const wire::Finding& finding : findings) {
    text +=
        Wrapped(absl::StrFormat("%-9s%s%s%s\n", SeverityWord(finding.severity()), finding.state(),
                                finding.state().empty() ? "" : ": ", PrintableText(finding.text())),
                width);
    if (finding.since_unix_ms() != 0) {
      text += absl::FormatTime("         Since %Y-%m-%d %H:%M:%S UTC.\n",
                               absl::FromUnixMillis(finding.since_unix_ms()), absl::UTCTimeZone());
    } else {
      text += "         Start time unknown.\n";
    }
    const std::string prose = absl::StrCat(
        finding.safe_step().empty() ? "" : "Last resort, cannot be undone. ",
        absl::StripAsciiWhitespace(absl::StripPrefix(
            absl::StripSuffix(finding.advice(), finding.command()), finding.safe_step())));
    for (const std::string& line : {finding.consequence(), finding.safe_step(), prose}) {
      if (!line.empty())
        text += Wrapped(absl::StrCat("         ", PrintableText(line), "\n"), width);
    }
    if (finding.command().empty()) continue;
    absl::StrAppend(&text, "           ", PrintableText(finding.command()), "\n");
  }
  return text;
}

// Empty without a continuous backup. `title` includes the blanks before the value.
template <typename Reply>
std::string BackupLine(const Reply& reply, const char* title) {
  if (!reply.has_backup_age_seconds()) return "";
  return absl::StrCat(title, "restorable up to ", reply.backup_age_seconds(), " s ago\n");
}

std::string StandaloneText(const wire::ClusterStatus& status, size_t width) {
  Table table({"NODE", "ROLE", "VERSION", ">KEYS", ">MEMORY", ">CLIENTS", ">OPS/S"});
  for (const wire::Node& node : status.nodes()) {
    table.Add({AddressText(node), node.role(), node.version(), absl::StrCat(node.keys()),
               HumanBytes(node.memory_bytes()), absl::StrCat(node.clients()),
               HumanCount(node.commands_per_second())});
  }
  return absl::StrCat("standalone  ", status.state(), "\n", BackupLine(status, "backup      "),
                      "\n", table.Render(width, {"VERSION"}), status.findings().empty() ? "" : "\n",
                      FindingsText(status.findings(), width));
}

// A line such as "findings 1 error, 2 notes (see below)". Empty if there are no findings.
std::string FindingsSummary(const Findings& findings) {
  std::vector<std::string> parts;
  for (const auto severity : {wire::Finding::ERROR, wire::Finding::WARNING, wire::Finding::INFO}) {
    const auto count = std::count_if(findings.begin(), findings.end(), [&](const auto& finding) {
      return finding.severity() == severity;
    });
    if (count == 0) continue;
    parts.push_back(absl::StrCat(count, " ", SeverityWord(severity), count == 1 ? "" : "s"));
  }
  if (parts.empty()) return "";
  return absl::StrCat("findings ", absl::StrJoin(parts, ", "), " (see below)\n");
}

std::string MovesText(const wire::ClusterStatus& status, size_t width) {
  if (status.migrations().empty()) return "";
  Table table({"MOVE", "FROM", "TO", ">SLOTS", "STATE", ">KEYS", ">BYTES", ">TIME"});
  for (const wire::Migration& move : status.migrations()) {
    const std::string cargo = move.databases().empty()
                                  ? absl::StrCat(move.slot_count())
                                  : slots::Describe(FromWire(move.databases(0)));
    table.Add({move.id(), NodeName(status, move.source()), NodeName(status, move.target()), cargo,
               move.state(), absl::StrCat(move.keys()), HumanBytes(move.bytes()),
               HumanTime(absl::Seconds(move.seconds()))});
  }
  return "\n" + table.Render(width, {"MOVE", "STATE", "BYTES"});
}

}  // namespace

std::string NodeName(const wire::ClusterStatus& status, const std::string& id) {
  for (const wire::Node& node : status.nodes()) {
    if (node.id() == id) return AddressText(node);
  }
  return id.empty() ? "-" : id;
}

std::string StatusText(const wire::ClusterStatus& status, size_t width) {
  if (status.standalone()) return StandaloneText(status, width);
  int voters = 0;
  MemberTable table(status,
                    {"NODE", "ROLE", "HEALTH", ">SLOTS", ">KEYS", ">MEMORY", ">CLIENTS", ">OPS/S"});
  for (const wire::Node* const node : SortedByAddress(status)) {
    voters += node->voter() ? 1 : 0;
    const auto known = [&](const std::string& text) { return HasNumbers(*node) ? text : "-"; };
    // The last report of a member that is down says nothing about its clients now.
    const bool live = IsOnline(*node);
    const auto current = [&](const std::string& text) { return live ? known(text) : "-"; };
    table.Add(
        *node,
        {AddressText(*node), node->role(), node->health(), absl::StrCat(node->slot_count()),
         known(absl::StrCat(node->keys())), known(HumanBytes(node->memory_bytes())),
         current(absl::StrCat(node->clients())), current(HumanCount(node->commands_per_second()))});
  }
  std::string text = absl::StrCat("cluster  ", status.state());
  if (!status.reason().empty()) absl::StrAppend(&text, " (", status.reason(), ")");
  absl::StrAppend(&text, ", ", status.assigned_slots(), " of ", slots::kSlotCount,
                  " slots assigned\n");
  absl::StrAppend(&text, "map      version ", status.sequence(), ", epoch ", status.epoch(), "\n");
  if (status.remembered()) absl::StrAppend(&text, "         ", kRemembered, "\n");
  absl::StrAppend(&text, "ledger   ", LedgerSummary(status), ", ", voters,
                  voters == 1 ? " voter\n" : " voters\n");
  absl::StrAppend(&text, "nodes    ", HealthSummary(status), "\n");
  if (!status.databases().empty()) {
    absl::StrAppend(&text, "single   ", slots::DescribeOwned(0, status.databases_size()),
                    " (see slotmesh database list)\n");
  }
  absl::StrAppend(&text, "keys     ", KeysSummary(status), "\n", BackupLine(status, "backup   "),
                  FindingsSummary(status.findings()));
  return absl::StrCat(Wrapped(text, width), "\n",
                      table.table().Render(width, {"CLIENTS", "LAG", "OPS/S", "MEMORY", "KEYS",
                                                   "LINK", "PRIMARY", "ZONE"}),
                      MovesText(status, width), status.findings().empty() ? "" : "\n",
                      FindingsText(status.findings(), width));
}

std::string NodesText(const wire::ClusterStatus& status, size_t width) {
  // All commands accept the start of an id.
  constexpr size_t kFullIdWidth = 200;
  const size_t id_digits = width == 0 || width >= kFullIdWidth ? std::string::npos : 8;
  MemberTable table(status, {"ID", "ADDRESS", "ROLE", "HEALTH", "VOTER", ">EPOCH", ">HEARD", "BUS",
                             "HTTP", "VERSION", "SLOTS~"});
  for (const wire::Node* const node : SortedByAddress(status)) {
    table.Add(*node, {node->id().substr(0, id_digits),
                      AddressText(*node) + (node->myself() ? "*" : ""), node->role(),
                      node->health(), node->voter() ? "yes" : "no", absl::StrCat(node->epoch()),
                      node->myself() || HealthOf(*node) == NodeHealth::kUnreachable
                          ? "-"
                          : absl::StrFormat("%.1f s ago", node->heard_ms() / 1000),
                      absl::StrCat(node->bus_port()), absl::StrCat(node->http_port()),
                      HasNumbers(*node) ? node->version() : "-", Shortened(node->slots())});
  }
  return table.table().Render(width, {"HTTP", "BUS", "EPOCH", "LAG", "HEARD", "LINK", "VERSION",
                                      "VOTER", "PRIMARY", "ZONE"}) +
         "* answered\n" + Wrapped(RememberedNote(status), width);
}

namespace {

struct OwnedRange {
  slots::SlotRange range;
  const wire::Node* owner;  // Null: nobody's.
};

std::vector<OwnedRange> Ranges(const wire::ClusterStatus& status) {
  std::vector<OwnedRange> ranges;
  slots::SlotSet owned;
  const auto add = [&](const slots::SlotSet& set, const wire::Node* owner) {
    for (const slots::SlotRange& range : set.Ranges()) ranges.push_back({range, owner});
  };
  for (const wire::Node& node : status.nodes()) {
    const auto set = slots::SlotSet::Parse(node.slots());
    if (!set) continue;
    owned |= *set;
    add(*set, &node);
  }
  add(owned.Complement(), nullptr);
  std::sort(ranges.begin(), ranges.end(),
            [](const OwnedRange& a, const OwnedRange& b) { return a.range < b.range; });
  return ranges;
}

}  // namespace

std::string SlotsText(const wire::ClusterStatus& status, size_t width) {
  Table table({">FIRST", ">LAST", ">COUNT", "NODE", "ID"});
  for (const OwnedRange& owned : Ranges(status)) {
    table.Add({absl::StrCat(owned.range.first), absl::StrCat(owned.range.last),
               absl::StrCat(owned.range.size()),
               owned.owner == nullptr ? "nobody" : AddressText(*owned.owner),
               owned.owner == nullptr ? "-" : owned.owner->id()});
  }
  return table.Render(width, {"ID"}) + Wrapped(RememberedNote(status), width);
}

std::string CheckText(const wire::CheckReply& reply, bool standalone, size_t width) {
  std::string text = FindingsText(reply.findings(), width) + BackupLine(reply, "backup   ");
  const auto is_note = [](const auto& finding) {
    return finding.severity() == wire::Finding::INFO;
  };
  if (std::all_of(reply.findings().begin(), reply.findings().end(), is_note)) {
    if (standalone) return text + "ok: 1 standalone node, nothing wrong\n";
    absl::StrAppend(&text, "ok: ", reply.nodes(), reply.nodes() == 1 ? " node, " : " nodes, ",
                    reply.assigned_slots(), " of ", slots::kSlotCount,
                    " slots assigned, nothing wrong\n");
  }
  return text;
}

std::string LogLineText(const wire::LogLine& line) {
  const std::string time = absl::FormatTime(
      "%Y-%m-%d %H:%M:%E3S", absl::FromUnixMillis(line.unix_ms()), absl::UTCTimeZone());
  return absl::StrCat(time, " ", line.level(), "  ", PrintableText(line.text()), "\n");
}

std::string PlanText(const wire::Progress& plan, const wire::ClusterStatus& status, size_t width) {
  Table table({"FROM", "TO", ">COUNT", "SLOTS~"});
  for (const wire::PlannedMove& move : plan.plan()) {
    constexpr size_t kBesideBytes = 20;  // With the addresses and the size, this fits 80 columns.
    std::string cargo =
        move.has_database()
            ? slots::Describe(FromWire(move.database()))
            : Shortened(move.slots(), move.bytes() > 0 ? kBesideBytes : kShownSlots);
    if (move.has_database() || move.bytes() > 0)
      absl::StrAppend(&cargo, " (", HumanBytes(move.bytes()), ")");
    table.Add({move.from_node().empty() ? "(no owner)" : NodeName(status, move.from_node()),
               NodeName(status, move.to_node()),
               move.has_database() ? "-" : absl::StrCat(move.slot_count()), cargo});
  }
  return table.Render(width);
}

std::string BalanceText(const wire::Progress& balance, const wire::ClusterStatus& status,
                        bool by_cpu, size_t width) {
  const auto load = [by_cpu](double amount) {
    return by_cpu ? HumanPercent(amount, 1e9) : HumanBytes(static_cast<uint64_t>(amount));
  };
  Table table({"SHARD~", by_cpu ? ">CPU" : ">MEMORY", ">OF SHARE", ">AFTER", ">OF SHARE", ">SLOTS",
               ">AFTER"});
  for (const wire::Node* const node : SortedByAddress(status)) {
    const auto shard = std::ranges::find_if(
        balance.balances(), [&](const auto& one) { return one.node() == node->id(); });
    if (shard == balance.balances().end()) continue;
    table.Add({AddressText(*node), load(shard->before()),
               HumanPercent(shard->before(), shard->share()), load(shard->after()),
               HumanPercent(shard->after(), shard->share()), absl::StrCat(shard->slots_before()),
               absl::StrCat(shard->slots_after())});
  }
  std::string text = table.Render(width) + "\n";
  for (const std::string& obstacle : balance.obstacles())
    text += Wrapped(PrintableText(obstacle) + "\n", width);
  return balance.obstacles().empty() ? text : text + "\n";
}

std::string DatabasesText(const std::vector<DatabaseRow>& rows, const wire::ClusterStatus& status) {
  if (rows.empty()) return "no databases\n";
  Table table({">DATABASE", "USER", "NODE", ">KEYS", ">MEMORY", ">MAXMEMORY", "POLICY"});
  for (const auto& [database, size] : rows) {
    const std::string& user = database.name().user();
    table.Add({absl::StrCat(database.name().number()),
               user.empty() ? "-" : user + (database.isolated() ? " (isolated)" : ""),
               NodeName(status, database.node()), size ? absl::StrCat(size->keys()) : "-",
               size ? HumanBytes(size->bytes()) : "-",
               database.maxmemory() == 0 ? "-" : HumanBytes(database.maxmemory()),
               database.policy().empty() ? "-" : database.policy()});
  }
  return table.Render();
}

std::string DatabaseSentence(const wire::Database& database, const wire::ClusterStatus& status) {
  const bool limited = database.maxmemory() != 0;
  return absl::StrCat(
      slots::Describe(FromWire(database.name())), " is on ", NodeName(status, database.node()),
      ", with ", limited ? "maxmemory " + HumanBytes(database.maxmemory()) : "no limit of its own",
      " and ", database.policy().empty() ? "the node's policy" : "policy " + database.policy(),
      "\n");
}

namespace {

constexpr size_t kDigestShown = 12;

std::string DigestText(const std::string& digest) {
  return digest.empty() ? "-" : digest.substr(0, kDigestShown);
}

}  // namespace

std::string LibrariesText(const wire::LibrariesReply& libraries) {
  Table table({"LIBRARY", ">VERSION", "DIGEST", ">BYTES", "FUNCTIONS", "HERE"});
  for (const wire::Library& library : libraries.libraries()) {
    table.Add({library.name(), library.version() == 0 ? "-" : absl::StrCat(library.version()),
               DigestText(library.version() == 0 ? library.here() : library.digest()),
               absl::StrCat(library.bytes()), absl::StrJoin(library.functions(), ","),
               library.problem().empty() ? "loaded" : library.problem()});
  }
  const std::string text =
      libraries.libraries().empty() ? std::string("no libraries\n") : table.Render();
  if (libraries.clustered()) return text;
  return text + "This node decides about its libraries alone (cluster-functions no).\n";
}

std::string DiffText(const LibraryDiff& diff) {
  if (diff.drift.empty()) {
    return absl::StrCat("no drift: ", diff.members, diff.members == 1 ? " node has" : " nodes have",
                        " the cluster's ", diff.libraries,
                        diff.libraries == 1 ? " library" : " libraries", " (version ", diff.version,
                        ")\n");
  }
  Table table({"NODE", "LIBRARY", "CLUSTER", "HERE", "PROBLEM"});
  for (const LibraryDrift& drift : diff.drift) {
    table.Add({drift.node, drift.library.empty() ? "-" : drift.library, DigestText(drift.cluster),
               DigestText(drift.here), drift.problem});
  }
  return table.Render();
}

std::string ModulesText(const ModuleReport& report) {
  std::string text = "no modules\n";
  if (!report.loaded.empty()) {
    Table table({"MODULE", ">VERSION", "NODES"});
    for (const ModuleReport::Loaded& loaded : report.loaded) {
      table.Add({loaded.module, absl::StrCat(loaded.version), absl::StrJoin(loaded.nodes, " ")});
    }
    text = table.Render();
  }
  for (const wire::RequiredModule& module : report.required) {
    absl::StrAppend(&text, "Required: ", PrintableText(module.name()),
                    module.min_version() == 0
                        ? ""
                        : absl::StrCat(", version ", module.min_version(), " or later"),
                    "\n");
  }
  for (const std::string& warning : report.warnings) absl::StrAppend(&text, warning, "\n");
  return text;
}

}  // namespace slotmesh::admin
