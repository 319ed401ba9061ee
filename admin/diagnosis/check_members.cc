// Findings from the reports of live members: disks, memory, certificates, clocks and versions.
#include <algorithm>
#include <map>

#include "admin/diagnosis/check_parts.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::check {
namespace {

using slots::NodeId;

constexpr absl::Duration kCertificateNotice = absl::Hours(kCertificateNoticeDays * 24);
// Offsets are measured to about a second, plus the delay of a report on a busy node.
constexpr absl::Duration kClockOffsetMax = absl::Seconds(10);
constexpr uint64_t kMebibyte = uint64_t{1} << 20;

void CheckDisk(const ClusterView& view, const NodeId& id, const HealthReport& report,
               Findings* out) {
  const bool refuses = report.Has(Symptom::kDiskRefusesWrites);
  const auto add = [&](std::string_view what, std::string_view then, std::string_view command) {
    out->push_back(
        {.severity = Severity::kError,
         .state = State::kSaveFailing,
         .node = id,
         .cause = StrCat(Address(view, id), " cannot ", what),
         .consequence = refuses ? "Writes to it fail with MISCONF."
                                : "Its files are out of date, so a restart may lose writes.",
         .advice = StrCat("Free space on its disk, or repair its directory. Its log names the "
                          "reason. ",
                          then),
         .command = command.empty() ? "" : Call(view, id, command)});
  };
  if (report.Has(Symptom::kSaveFailed)) add("save its RDB file", "Then save", "BGSAVE SCHEDULE");
  if (report.Has(Symptom::kAofWriteFailed)) {
    add("write its append-only file", "The node retries by itself.", "");
  } else if (report.Has(Symptom::kAofRewriteFailed)) {
    add("rewrite its append-only file", "Then rewrite the file", "BGREWRITEAOF");
  }
}

void CheckLedgerDisk(const ClusterView& view, const NodeId& id, const HealthReport& report,
                     Findings* out) {
  const auto add = [&](State state, std::string_view what, std::string consequence,
                       std::string advice) {
    out->push_back({.severity = Severity::kWarning,
                    .state = state,
                    .node = id,
                    .cause = StrCat(Address(view, id), what),
                    .consequence = std::move(consequence),
                    .advice = std::move(advice)});
  };
  if (report.Has(Symptom::kDiskFailing) && !report.Has(Symptom::kClusterFilesGone)) {
    add(State::kDiskFailing, " cannot write the cluster's files",
        "It serves, but may not vote. No failover works if most voters cannot write.",
        "Free space on its disk, or repair the disk. Its log names the error, and says if it needs "
        "a restart.");
  }
  if (report.Has(Symptom::kDiskNearlyFull)) {
    add(State::kDiskNearlyFull, " has a nearly full disk",
        "On a full disk its saves fail, and later it stops voting.",
        "Free space on the disk of its directory, or enlarge that disk.");
  }
  if (report.Has(Symptom::kDiskSlow)) {
    add(State::kDiskSlow, " has a slow or hanging disk",
        "Failovers and other changes take longer if most voters have such disks.",
        "Give its directory a faster disk, or end the other load on that disk. Its log has the "
        "time of an fsync.");
  }
}

// A node cannot write its ledger anew, so it has to leave. Each step keeps every key.
void AdviseReplacement(const ClusterView& view, const NodeId& id, Finding* finding) {
  const slots::ShardInfo* const shard = view.map->ShardOf(id);
  const bool serves = shard != nullptr && shard->primary == id && !shard->slots.empty();
  const auto is_linked = [&](const NodeId& replica) {
    return view.LinkOf(replica) == LinkState::kUp;
  };
  finding->advice = "Replace the node while it still runs.";
  if (!view.ok) return;
  if (!serves && (shard == nullptr || IsOnline(view, shard->primary))) {
    finding->advice += " Remove it, then start it with an empty directory and add it again";
    finding->command = Slotmesh(view, "remove-node", id);
  } else if (serves && std::ranges::any_of(shard->replicas, is_linked)) {
    finding->advice += " First hand its slots to a replica";
    finding->command = Slotmesh(view, "failover", id);
  } else if (serves) {
    finding->advice +=
        StrCat(" Start an empty node NEW, and run ", Slotmesh(view, "replace-node", id, "NEW"));
  }
}

void CheckFiles(const ClusterView& view, const NodeId& id, const HealthReport& report,
                Findings* out) {
  const auto add = [&](std::string_view files, std::string consequence) -> Finding& {
    return out->emplace_back(
        Finding{.severity = Severity::kWarning,
                .state = State::kFilesMissing,
                .node = id,
                .cause = StrCat(files, " of ", Address(view, id), " disappeared while it runs"),
                .consequence = std::move(consequence)});
  };
  const auto add_data = [&](std::string_view files, std::string_view command) {
    Finding& finding = add(files, "It has its keys only in memory, so a restart would lose them.");
    finding.advice = "Do not restart it. Write its data to disk again";
    finding.command = Call(view, id, command);
  };
  if (report.Has(Symptom::kAofGone)) add_data("the append-only files", "BGREWRITEAOF");
  if (report.Has(Symptom::kRdbGone)) add_data("the RDB file", "BGSAVE SCHEDULE");
  if (report.Has(Symptom::kClusterFilesGone)) {
    AdviseReplacement(view, id,
                      &add("the cluster files",
                           "It may be unable to vote, and would not restart as this member."));
  }
}

void CheckMemory(const ClusterView& view, const NodeId& id, const HealthReport& report,
                 Findings* out) {
  const bool full = report.Has(Symptom::kMemoryFull);
  if (!full && !report.Has(Symptom::kMemoryNearlyFull)) return;
  const uint64_t used_mb = report.memory_bytes / kMebibyte;
  const uint64_t limit_mb = report.memory_limit_bytes / kMebibyte;
  const uint64_t advised_mb = (std::max(used_mb, limit_mb) + 1) * 3 / 2;
  out->push_back(
      {.severity = full ? Severity::kError : Severity::kWarning,
       .state = State::kMemoryFull,
       .node = id,
       .cause = StrCat(Address(view, id), " uses ", used_mb, " MiB with a maxmemory of ", limit_mb,
                       " MiB, and cannot evict keys"),
       .consequence = full ? "Writes to it that need memory fail with OOM."
                           : "Writes to it will fail with OOM when it reaches the limit.",
       .advice = "Delete keys, add a shard, or set an evicting maxmemory-policy. If its machine "
                 "has memory to spare, raise the limit",
       .command = Call(view, id, StrCat("CONFIG SET maxmemory ", advised_mb, "mb"))});
}

void CheckDatabaseLimits(const ClusterView& view, const NodeId& id, const HealthReport& report,
                         Findings* out) {
  if (!report.Has(Symptom::kDatabaseFull)) return;
  out->push_back(
      {.severity = Severity::kError,
       .state = State::kMemoryFull,
       .node = id,
       .cause = StrCat("a whole database on ", Address(view, id),
                       " has reached its own maxmemory, and cannot evict keys"),
       .consequence = "Writes to it that need memory fail with OOM.",
       .advice =
           "Delete keys, or change its limit or policy with slotmesh database set. To find it",
       .command = Slotmesh(view, "database list")});
}

void CheckCertificate(const ClusterView& view, const NodeId& id, const HealthReport& report,
                      Findings* out) {
  constexpr char kWithBundles[] =
      "If the cluster has bundles, run slotmesh init NAME --renew, and slotmesh machine up with "
      "each new bundle. ";
  const absl::Time expiry = absl::FromUnixSeconds(report.certificate_expiry_seconds);
  if (report.certificate_expiry_seconds == 0 || expiry - view.now > kCertificateNotice) return;
  const std::string subject = StrCat("a TLS certificate of ", Address(view, id));
  const std::string date = absl::FormatTime("%Y-%m-%d %H:%M UTC", expiry, absl::UTCTimeZone());
  if (expiry <= view.now) {
    out->push_back({.severity = Severity::kError,
                    .state = State::kCertificateExpired,
                    .node = id,
                    .cause = StrCat(subject, " expired on ", date),
                    .consequence = "New TLS connections to it fail. Open connections continue.",
                    .advice = StrCat(
                        kWithBundles,
                        "Otherwise replace its certificate files. It loads them within seconds.")});
    return;
  }
  out->push_back(
      {.severity = Severity::kWarning,
       .state = State::kCertificateExpiring,
       .node = id,
       .cause = StrCat(subject, " expires on ", date),
       .consequence = "From then on, new TLS connections to it will fail.",
       .advice = StrCat(kWithBundles,
                        "Otherwise replace its certificate files, and let it check for new ones"),
       .command = Call(view, id, "CONFIG SET tls-auto-reload-interval 60")});
}

// The median clock is taken to be right, so the asked node can be the one that is wrong.
void CheckClocks(const ClusterView& view, Findings* out) {
  std::vector<std::pair<absl::Duration, NodeId>> offsets;
  bool complete = true;
  for (const NodeState& member : view.nodes) {
    if (member.clock_offset.has_value()) {
      offsets.emplace_back(*member.clock_offset, member.id);
    } else if (member.health == NodeHealth::kOnline && !member.older_protocol) {
      complete = false;
    }
  }
  if (offsets.size() < 2) return;
  std::sort(offsets.begin(), offsets.end());
  const absl::Duration median = offsets[(offsets.size() - 1) / 2].first;
  const auto skew_of = [median](absl::Duration offset) {
    return absl::Trunc(offset - median, absl::Seconds(1));
  };
  const size_t agreeing = std::count_if(offsets.begin(), offsets.end(), [&](const auto& clock) {
    return absl::AbsDuration(skew_of(clock.first)) <= kClockOffsetMax;
  });
  // The reports that are still missing may show which side of a tie is right.
  if (!complete && 2 * agreeing <= offsets.size()) return;
  for (const auto& [offset, id] : offsets) {
    const absl::Duration skew = skew_of(offset);
    const slots::NodeInfo* const node = view.map->FindNode(id);
    if (absl::AbsDuration(skew) <= kClockOffsetMax || node == nullptr) continue;
    const bool ahead = skew > absl::ZeroDuration();
    out->push_back({.severity = Severity::kWarning,
                    .state = State::kClockSkew,
                    .node = id,
                    .cause = StrCat("the clock of ", Address(view, id), " is ",
                                    absl::FormatDuration(absl::AbsDuration(skew)),
                                    ahead ? " ahead of" : " behind", " the other members"),
                    .consequence = "Keys expire too early or too late when they move to or from "
                                   "it, and after a failover. Leases are not affected.",
                    .advice = "Correct the time of its machine. If that runs chrony",
                    .command = StrCat("ssh -- ", ShellWord(node->ip), " sudo chronyc makestep")});
  }
}

// A rolling restart refuses to start unless every member is online and every replica has a copy.
void AdviseRollingRestart(const ClusterView& view, Finding* finding) {
  bool ready =
      view.ok && std::all_of(view.nodes.begin(), view.nodes.end(), [](const NodeState& node) {
        return node.health == NodeHealth::kOnline;
      });
  bool gaps = false;
  for (const slots::ShardInfo& shard : view.map->data().shards) {
    gaps = gaps || (!shard.slots.empty() && shard.replicas.empty());
    for (const NodeId& id : shard.replicas) ready = ready && view.CopyOf(id) == CopyState::kCurrent;
  }
  finding->advice = "Install one version on every machine. ";
  if (!ready) {
    finding->advice += "A rolling restart can begin once all members are up and have their data.";
    return;
  }
  if (gaps) finding->advice += "Primaries without a replica will pause during their restart. ";
  finding->advice += "Then restart the members one by one";
  finding->command = Slotmesh(view, gaps ? "rolling-restart --allow-gaps" : "rolling-restart");
}

void CheckVersions(const ClusterView& view, Findings* out) {
  std::map<std::string, std::vector<NodeId>> members_by_version;
  for (const NodeState& member : view.nodes) {
    if (member.health != NodeHealth::kOnline) continue;
    if (member.older_protocol) {
      members_by_version["an older release"].push_back(member.id);
    } else if (member.report.has_value()) {
      members_by_version[member.report->version].push_back(member.id);
    }
  }
  if (members_by_version.size() < 2) return;
  std::string cause = "members run different versions";
  for (const auto& [version, members] : members_by_version) {
    cause += StrCat("; ", version, " on ", Addresses(view, members));
  }
  Finding finding{
      .severity = Severity::kWarning,
      .state = State::kVersionsMixed,
      .cause = std::move(cause),
      .consequence = "Features of the newer version stay off until every member runs it."};
  AdviseRollingRestart(view, &finding);
  out->push_back(std::move(finding));
}

}  // namespace

void CheckMembers(const ClusterView& view, Findings* out) {
  for (const NodeState& member : view.nodes) {
    if (member.health != NodeHealth::kOnline || !member.report.has_value()) continue;
    CheckDisk(view, member.id, *member.report, out);
    CheckLedgerDisk(view, member.id, *member.report, out);
    CheckFiles(view, member.id, *member.report, out);
    CheckMemory(view, member.id, *member.report, out);
    CheckDatabaseLimits(view, member.id, *member.report, out);
    CheckCertificate(view, member.id, *member.report, out);
  }
  CheckClocks(view, out);
  CheckVersions(view, out);
}

}  // namespace slotmesh::admin::check
