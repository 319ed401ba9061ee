#include "admin/backup/fetch.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/repository/marks.h"
#include "admin/repository/restore_plan.h"
#include "admin/repository/time_text.h"
#include "admin/session/advice.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

constexpr char kListAdvice[] = "slotmesh backup list shows the moments that --at can name.";

// Damage that may hide data after `ms`.
absl::Status DamageAfter(const backup::Contents& contents, int64_t ms, int64_t until_ms) {
  for (const backup::FullBackup& full : contents.fulls) {
    if (!full.fault.ok() && full.started_ms > ms && full.started_ms <= until_ms) return full.fault;
  }
  for (const backup::ShardLog& log : contents.logs) {
    const int64_t end_ms = std::min(log.last_ms(), until_ms);
    if (end_ms <= ms || log.Find(end_ms).has_value()) continue;
    if (!log.faults().empty()) return log.faults().back();
    for (const backup::ShardLog::Hole& hole : log.Holes()) {
      if (hole.after.last_ms > ms && hole.before.last_ms <= until_ms)
        return backup::HoleError(log, hole);
    }
  }
  return absl::OkStatus();
}

absl::Status NoSuchMoment(std::optional<int64_t> at_ms, std::optional<int64_t> before_ms,
                          std::optional<int64_t> after_ms) {
  if (!at_ms.has_value())
    return absl::FailedPreconditionError("the repository has no complete backup");
  std::string text = absl::StrCat("no backup has the moment ", backup::MomentText(*at_ms));
  if (before_ms.has_value())
    absl::StrAppend(&text, ". The last one before it is ", backup::MomentText(*before_ms));
  if (after_ms.has_value())
    absl::StrAppend(&text, ". The first one after it is ", backup::MomentText(*after_ms));
  return WithAdvice(
      absl::FailedPreconditionError(text),
      absl::StrCat(after_ms.has_value()
                       ? ""
                       : "A running backup has a moment 15 seconds later, so try again then. ",
                   kListAdvice));
}

absl::StatusOr<FetchedBackup> FetchFull(Workbench& bench, const backup::FullManifest& manifest) {
  FetchedBackup fetched{.data = {.record = manifest.record},
                        .ms = manifest.last_ms,
                        .spread_ms = manifest.last_ms - manifest.first_ms};
  for (const backup::FullPart& part : manifest.parts) {
    ASSIGN_OR_RETURN(const std::string path, bench.Download(part.file));
    fetched.data.files.push_back(
        {path, SavedFile::Origin{part.state, part.slots, part.overlay, part.ms}});
    if (part.overlay) fetched.inexact |= part.slots;
  }
  return fetched;
}

// An earlier base and a longer log stand in for a damaged base.
absl::StatusOr<std::string> ReplayPart(Workbench& bench, const backup::RestorePlan::Part& part,
                                       std::vector<std::string>* warnings) {
  const backup::Base* base = part.cut.base;
  std::vector<backup::ShardLog::Step> steps = part.log->StepsOf(part.cut);
  while (true) {
    absl::StatusOr<std::string> path = bench.Download(base->manifest.file);
    if (path.ok()) return bench.ReplayOnto(*path, *base, steps, part.cut.ms);
    if (!absl::IsDataLoss(path.status())) return path;
    std::vector<backup::ShardLog::Step> before;
    const backup::Base* const earlier = part.log->StepsTo(*base, &before);
    if (earlier == nullptr) return path;
    warnings->push_back(absl::StrCat(path.status().message(), ". An earlier base stands in."));
    base = earlier;
    steps.insert(steps.begin(), before.begin(), before.end());
  }
}

absl::StatusOr<FetchedBackup> FetchMoment(Workbench& bench, const backup::Contents& contents,
                                          int64_t ms, bool needs_record) {
  ASSIGN_OR_RETURN(const backup::RestorePlan plan, backup::PlanRestore(contents.logs, ms));
  FetchedBackup fetched{
      .ms = ms, .continuous = true, .spread_ms = plan.skew_ms + backup::kMarkMillis};
  absl::StatusOr<backup::ClusterRecord> record = backup::ReadClusterRecord(bench.repository(), ms);
  if (record.ok()) {
    fetched.data.record = *std::move(record);
  } else if (!backup::IsFaultOfObject(record.status())) {
    return record.status();
  } else if (needs_record && absl::IsDataLoss(record.status())) {
    return WithAdvice(record.status(), "--without-config restores the keys alone.");
  } else {
    fetched.warnings.push_back(absl::StrCat(record.status().message(), "."));
  }
  for (const backup::RestorePlan::Part& part : plan.parts) {
    // A primary that still records would have outranked an older run by now.
    const int64_t start_ms = part.cut.run.start_ms;
    if (part.log->StartsStale(part.cut.run) &&
        part.log->last_ms() - start_ms < backup::kUploadLagMillisMax) {
      fetched.warnings.push_back(absl::StrCat("The shard ", part.log->shard(), " restarted at ",
                                              backup::MomentText(start_ms),
                                              " from an earlier state. If that was an old primary "
                                              "or a copy, restore a moment before."));
    }
    ASSIGN_OR_RETURN(const std::string path, ReplayPart(bench, part, &fetched.warnings));
    fetched.data.files.push_back(
        {path, SavedFile::Origin{*part.cut.state, part.slots, part.overlay, part.cut.ms}});
    if (part.overlay) fetched.inexact |= part.slots;
  }
  return fetched;
}

}  // namespace

absl::StatusOr<ChosenBackup> ChooseBackup(const backup::Contents& contents,
                                          std::optional<int64_t> at_ms) {
  const int64_t until_ms = at_ms.value_or(INT64_MAX);
  std::optional<ChosenBackup> before;
  std::optional<int64_t> after_ms;
  const auto consider = [&](int64_t first_ms, const ChosenBackup& last) {
    if (first_ms > until_ms) after_ms = std::min(first_ms, after_ms.value_or(first_ms));
    if (first_ms <= until_ms && (!before.has_value() || last.ms > before->ms)) before = last;
  };
  for (const backup::TimeRange& range : contents.ranges) {
    if (range.first_ms <= until_ms && until_ms <= range.last_ms) return ChosenBackup{until_ms};
    consider(range.first_ms, {range.last_ms});
  }
  for (const backup::FullBackup& full : contents.fulls) {
    if (full.manifest.has_value())
      consider(full.manifest->first_ms == until_ms ? until_ms : full.manifest->last_ms,
               {full.manifest->last_ms, &*full.manifest});
  }
  const std::optional<int64_t> before_ms =
      before.has_value() ? std::optional(before->ms) : std::nullopt;
  if (before_ms != until_ms) {
    absl::Status damage = DamageAfter(contents, before_ms.value_or(0), until_ms);
    if (!damage.ok()) return WithAdvice(damage, kListAdvice);
  }
  if (before.has_value() && (!at_ms.has_value() || before->full != nullptr)) return *before;
  return NoSuchMoment(at_ms, before_ms, after_ms);
}

absl::Status CheckEndOfLogs(const backup::Contents& contents, int64_t listed_ms) {
  if (contents.ranges.empty())
    return absl::DataLossError("the continuous backup has no moment that all shards have recorded");
  const int64_t last_ms = contents.ranges.back().last_ms;
  const absl::StatusOr<backup::RestorePlan> plan = backup::PlanRestore(contents.logs, last_ms);
  if (!plan.ok()) return absl::DataLossError(plan.status().message());
  for (const backup::ShardLog& log : contents.logs) {
    if (std::min(log.last_ms(), listed_ms) <= last_ms + plan->skew_ms + backup::kUploadLagMillisMax)
      continue;
    return absl::DataLossError(absl::StrCat("no moment after ", backup::MomentText(last_ms),
                                            " can be restored, although the log of shard ",
                                            log.shard(), " continues until ",
                                            backup::MomentText(log.last_ms())));
  }
  return absl::OkStatus();
}

absl::StatusOr<FetchedBackup> FetchBackup(Workbench& bench, const FetchOptions& options) {
  if (!options.full_folder.empty()) {
    const auto manifest = backup::ReadRecord<backup::FullManifest>(
        bench.repository(), backup::ManifestName(options.full_folder));
    return manifest.ok() ? FetchFull(bench, *manifest) : manifest.status();
  }
  ASSIGN_OR_RETURN(const backup::Contents contents,
                   backup::ReadContents(bench.repository(), options.with_discarded));
  ASSIGN_OR_RETURN(const ChosenBackup chosen, ChooseBackup(contents, options.at_ms));
  absl::StatusOr<FetchedBackup> fetched =
      chosen.full != nullptr ? FetchFull(bench, *chosen.full)
                             : FetchMoment(bench, contents, chosen.ms, options.needs_record);
  if (!fetched.ok()) return fetched;
  for (const absl::Status& fault : contents.Faults())
    fetched->warnings.push_back(absl::StrCat(fault.message(), ". This moment does not need it."));
  if (options.at_ms.has_value() || contents.logs.empty()) return fetched;
  if (const absl::Status end = CheckEndOfLogs(contents, options.now_ms); !end.ok())
    fetched->warnings.push_back(absl::StrCat("Later writes may be missing: ", end.message(), "."));
  return fetched;
}

}  // namespace slotmesh::admin
