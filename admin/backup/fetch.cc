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

namespace slotmesh::admin {
namespace {

constexpr char kListAdvice[] = "slotmesh backup list shows the moments that --at can name.";

// Damage that may hide data after `ms`.
absl::Status DamageAfter(const backup::Contents& contents, int64_t ms, int64_t until_ms) {
  for (const backup::FullBackup& full : contents.fulls) {
    if (!full.fault.ok() && full.started_ms > ms && full.started_ms <= until_ms) return full.fault;
  }
  if (!contents.log_faults.empty()) return contents.log_faults.front();
  for (const backup::ShardLog& log : contents.logs) {
    for (const backup::ShardLog::Hole& hole : log.Holes()) {
      if (hole.after.last_ms > ms && hole.before.last_ms <= until_ms)
        return backup::HoleError(log, hole);
    }
  }
  return absl::OkStatus();
}

absl::Status NoSuchMoment(std::optional<int64_t> at_ms, std::optional<int64_t> before_ms,
                          std::optional<int64_t> after_ms) {
  if (!at_ms.has_value()) return absl::FailedPreconditionError("the target has no complete backup");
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
    const absl::StatusOr<std::string> path = bench.Download(part.file);
    if (!path.ok()) return path.status();
    fetched.data.files.push_back(
        {*path, SavedFile::Origin{part.state, part.slots, part.overlay, part.ms}});
    if (part.overlay) fetched.inexact |= part.slots;
  }
  return fetched;
}

absl::StatusOr<FetchedBackup> FetchMoment(Workbench& bench, const backup::Contents& contents,
                                          int64_t ms) {
  const absl::StatusOr<backup::RestorePlan> plan = backup::PlanRestore(contents.logs, ms);
  if (!plan.ok()) return plan.status();
  absl::StatusOr<backup::ClusterRecord> record = backup::ReadClusterRecord(bench.repository(), ms);
  if (!record.ok()) return record.status();
  FetchedBackup fetched{.data = {.record = *std::move(record)},
                        .ms = ms,
                        .continuous = true,
                        .spread_ms = plan->skew_ms + backup::kMarkMillis};
  for (const backup::RestorePlan::Part& part : plan->parts) {
    const absl::StatusOr<std::string> path =
        bench.Replay(*part.cut.base, part.log->StepsOf(part.cut), part.cut.ms);
    if (!path.ok()) return path.status();
    fetched.data.files.push_back(
        {*path, SavedFile::Origin{*part.cut.state, part.slots, part.overlay, part.cut.ms}});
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
  for (const backup::TimeRange& range : backup::RestorableRanges(contents.logs)) {
    if (range.first_ms <= until_ms && until_ms <= range.last_ms) return ChosenBackup{until_ms};
    consider(range.first_ms, {range.last_ms});
  }
  for (const backup::FullBackup& full : contents.fulls) {
    if (full.manifest.has_value())
      consider(full.manifest->last_ms, {full.manifest->last_ms, &*full.manifest});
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

absl::StatusOr<FetchedBackup> FetchBackup(Workbench& bench, std::optional<int64_t> at_ms,
                                          bool with_discarded) {
  const absl::StatusOr<backup::Contents> contents =
      backup::ReadContents(bench.repository(), with_discarded);
  if (!contents.ok()) return contents.status();
  const absl::StatusOr<ChosenBackup> chosen = ChooseBackup(*contents, at_ms);
  if (!chosen.ok()) return chosen.status();
  return chosen->full != nullptr ? FetchFull(bench, *chosen->full)
                                 : FetchMoment(bench, *contents, chosen->ms);
}

}  // namespace slotmesh::admin
