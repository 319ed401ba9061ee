#include "admin/backup/full_backup.h"

#include <algorithm>
#include <memory>
#include <mutex>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "admin/backup/shard_snapshot.h"
#include "admin/backup/slot_cover.h"
#include "admin/repository/contents.h"
#include "admin/repository/names.h"
#include "admin/repository/stored_file.h"
#include "admin/resp/backup_calls.h"
#include "admin/resp/fan_out.h"
#include "admin/resp/layout.h"
#include "admin/session/advice.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

constexpr size_t kShardsAtOnce = 8;  // Each holds a piece in memory twice.
// For rounds in which no snapshot succeeds, as during a failover.
constexpr absl::Duration kBackupPatience = absl::Minutes(1);
constexpr absl::Duration kRoundPause = absl::Milliseconds(100);

bool MayPassSoon(const absl::Status& error) {
  return absl::IsUnavailable(error) || absl::IsDeadlineExceeded(error);
}

class FullBackupRun {
 public:
  // Borrows all.
  FullBackupRun(const FullBackupOptions& options, const CliEnvironment& environment,
                backup::Repository& repository)
      : options_(options),
        environment_(environment),
        repository_(repository),
        folder_(absl::StrFormat("%s/%d-%d", backup::kFullFolder, NowMillis(),
                                static_cast<uint32_t>(environment.random()))) {}

  absl::StatusOr<StoredBackup> Run(LayoutFinder& finder);
  // Deletes what a failed run has stored, as far as the repository lets it.
  void Discard();

 private:
  struct Job {
    SlotCover::Need need;
    std::unique_ptr<ShardSnapshot> snapshot = {};
    backup::FullPart part = {};
    int64_t before_ms = 0;  // These two enclose the snapshot's moment, by the tool's clock.
    int64_t after_ms = 0;
    FullProgress progress = {};
    absl::Status status = {};
    bool target_failed = false;
  };

  int64_t NowMillis() const { return absl::ToUnixMillis(environment_.now()); }
  absl::Status CoverAllSlots(LayoutFinder& finder);
  // Returns the error of a job that another round may repair in *passing.
  absl::Status RunRound(const std::vector<SlotCover::Need>& needs, absl::Status* passing);
  Job Begin(const SlotCover::Need& need) const;
  absl::Status CheckSource(const backup::ShardState& state) const;
  absl::Status Copy(Job& job);
  // Reports the progress, and waits as the rate limit demands.
  void Advance(Job& job, size_t bytes, const backup::SnapshotProgress& progress);
  void DeletePieces(const backup::StoredFile& file);

  const FullBackupOptions& options_;
  const CliEnvironment& environment_;
  backup::Repository& repository_;  // Only the calling thread uses it.
  const std::string folder_;
  SlotCover cover_;
  backup::FullManifest manifest_{.first_ms = INT64_MAX};
  std::set<std::string> failed_replicas_;
  std::vector<std::string> cluster_ids_;  // If not empty, no other source may store a backup.
  int files_ = 0;

  std::mutex mutex_;  // Guards the following.
  FullProgress progress_;
  absl::Time paid_until_ = absl::InfinitePast();
};

FullBackupRun::Job FullBackupRun::Begin(const SlotCover::Need& need) const {
  Job job{need};
  const backup::ShardLayout& shard = *job.need.shard;
  ShardSnapshot::Options snapshot_options{.primary = shard.primary};
  for (const HostPort& replica : shard.replicas) {
    const bool usable = !options_.from_primaries && !job.need.overlay &&
                        !failed_replicas_.contains(ToText(replica));
    if (usable) snapshot_options.replica = replica;
  }
  if (job.need.overlay || job.need.slots != shard.slots) snapshot_options.slots = job.need.slots;
  job.before_ms = NowMillis();
  absl::StatusOr<ShardSnapshot> snapshot =
      ShardSnapshot::Begin(snapshot_options, options_.open, environment_);
  job.after_ms = NowMillis() + 1;
  job.status = snapshot.status();
  if (!snapshot.ok()) return job;
  job.part = {.node = ToText(snapshot->node()),
              .ms = snapshot->ms(),
              .state = snapshot->state(),
              .overlay = job.need.overlay};
  job.snapshot = std::make_unique<ShardSnapshot>(*std::move(snapshot));
  return job;
}

absl::Status FullBackupRun::CheckSource(const backup::ShardState& state) const {
  if (cluster_ids_.empty() || std::ranges::contains(cluster_ids_, state.source))
    return absl::OkStatus();
  return WithAdvice(
      absl::FailedPreconditionError(absl::StrCat(repository_.Locate(""),
                                                 " has the backups of another cluster, and a "
                                                 "restore would take this one as their latest")),
      "Choose another repository. If this cluster has replaced that one, add --new-source once.");
}

void FullBackupRun::Advance(Job& job, size_t bytes, const backup::SnapshotProgress& progress) {
  std::unique_lock lock(mutex_);
  progress_.keys += progress.keys - std::exchange(job.progress.keys, progress.keys);
  progress_.keys_total +=
      progress.keys_total - std::exchange(job.progress.keys_total, progress.keys_total);
  progress_.bytes += bytes;
  options_.on_progress(progress_);
  if (options_.bytes_per_second == 0) return;
  const absl::Time until = paid_until_ =
      std::max(paid_until_, environment_.now() - kRoundPause) +
      absl::Seconds(static_cast<double>(bytes) / static_cast<double>(options_.bytes_per_second));
  lock.unlock();
  while (environment_.now() < until && !environment_.interrupted()) {
    environment_.sleep(std::min(until - environment_.now(), kRoundPause));
  }
}

absl::Status FullBackupRun::Copy(Job& job) {
  const std::unique_ptr<ShardSnapshot> snapshot = std::move(job.snapshot);  // Ends with the copy.
  if (job.part.slots.empty()) return absl::OkStatus();
  absl::StatusOr<backup::Repository> repository = options_.open_repository();
  job.target_failed = !repository.ok();
  if (!repository.ok()) return repository.status();
  std::string piece;
  const auto store = [&] {
    absl::Status stored = backup::AppendPiece(*repository, piece, &job.part.file);
    job.target_failed = !stored.ok();
    piece.clear();
    return stored;
  };
  const size_t piece_bytes = backup::PieceBytesFor(options_.bytes_per_second);
  const absl::Status read =
      snapshot->Read([&](std::string_view bytes, const backup::SnapshotProgress& progress) {
        job.part.file.keys = progress.keys;
        Advance(job, bytes.size(), progress);
        absl::Status stored = !piece.empty() && piece.size() + bytes.size() > piece_bytes
                                  ? store()
                                  : absl::OkStatus();
        piece += bytes;
        return stored;
      });
  return read.ok() ? store() : read;
}

void FullBackupRun::DeletePieces(const backup::StoredFile& file) {
  for (uint64_t i = 0; i < file.pieces && repository_.Delete(backup::PieceName(file, i)).ok();) ++i;
}

void FullBackupRun::Discard() {
  if (!repository_.Delete(backup::ManifestName(folder_)).ok()) return;
  for (const backup::FullPart& part : manifest_.parts) DeletePieces(part.file);
}

absl::Status FullBackupRun::RunRound(const std::vector<SlotCover::Need>& needs,
                                     absl::Status* passing) {
  std::vector<Job> jobs = FanOut(needs, [this](const auto& need) { return Begin(need); });
  std::vector<Job*> begun;
  for (Job& job : jobs) {
    if (!job.status.ok()) continue;
    RETURN_IF_ERROR(CheckSource(job.part.state));
    begun.push_back(&job);
  }
  std::ranges::stable_sort(begun, std::greater(),
                           [](const Job* job) { return job->part.state.map_version(); });
  for (Job* const job : begun) {
    job->part.slots = cover_.Claim(job->need, job->part.state);
    job->part.file.name = absl::StrCat(folder_, "/", ++files_);
  }
  const auto copy = [this](Job* job) { return Copy(*job); };
  const std::vector<absl::Status> copied = FanOut(begun, copy, kShardsAtOnce);
  for (size_t i = 0; i < begun.size(); ++i) begun[i]->status = copied[i];
  absl::Status fatal;
  for (const Job& job : jobs) {
    if (job.status.ok() && job.part.slots.empty()) continue;
    if (job.status.ok()) {
      manifest_.parts.push_back(job.part);
      manifest_.first_ms = std::min(manifest_.first_ms, job.before_ms);
      manifest_.last_ms = std::max(manifest_.last_ms, job.after_ms);
      continue;
    }
    cover_.Release(job.need, job.part.slots);
    DeletePieces(job.part.file);
    progress_.keys -= job.progress.keys;
    progress_.keys_total -= job.progress.keys_total;
    const bool on_replica =
        !job.part.node.empty() && job.part.node != ToText(job.need.shard->primary);
    if (on_replica) failed_replicas_.insert(job.part.node);
    const bool passes = !job.target_failed && !absl::IsCancelled(job.status) &&
                        (on_replica || MayPassSoon(job.status));
    (passes ? *passing : fatal).Update(job.status);
  }
  return fatal;
}

absl::Status FullBackupRun::CoverAllSlots(LayoutFinder& finder) {
  absl::Time advanced = environment_.now();
  while (true) {
    const absl::StatusOr<Layout> layout = finder.Ask();
    absl::Status passing = layout.status();
    if (!passing.ok() && !MayPassSoon(passing)) return passing;
    const size_t parts = manifest_.parts.size();
    if (layout.ok()) {
      const std::vector<SlotCover::Need> needs = cover_.Plan(*layout);
      if (needs.empty())
        return parts > 0 ? absl::OkStatus() : absl::FailedPreconditionError("no shard has a slot");
      RETURN_IF_ERROR(RunRound(needs, &passing));
    }
    if (manifest_.parts.size() > parts) {
      advanced = environment_.now();
      continue;
    }
    if (environment_.interrupted() || environment_.now() - advanced > kBackupPatience) {
      return absl::UnavailableError(
          absl::StrCat("the backup was not stored, because some slots cannot be read",
                       passing.ok() ? "" : ": ", passing.message()));
    }
    if (!passing.ok()) options_.on_progress({.obstacle = std::string(passing.message())});
    environment_.sleep(kRoundPause);
  }
}

absl::StatusOr<StoredBackup> FullBackupRun::Run(LayoutFinder& finder) {
  ASSIGN_OR_RETURN(RespClient client, options_.open(finder.member()));
  ASSIGN_OR_RETURN(manifest_.record,
                   AskForRecord<backup::ClusterRecord>(finder.member(), client, "CONFIG"));
  if (!options_.accepts_other_source) {
    ASSIGN_OR_RETURN(cluster_ids_, backup::ReadClusterIds(repository_));
  }
  RETURN_IF_ERROR(CoverAllSlots(finder));
  RETURN_IF_ERROR(repository_.Put(backup::ManifestName(folder_), backup::ToJson(manifest_)));
  RETURN_IF_ERROR(backup::CheckFullBackupIsFound(repository_, folder_));
  return StoredBackup{repository_.Locate(folder_), manifest_};
}

}  // namespace

absl::StatusOr<StoredBackup> TakeFullBackup(const FullBackupOptions& options,
                                            const CliEnvironment& environment) {
  LayoutFinder finder(options.member, options.open);
  if (const auto layout = finder.Ask(); !layout.ok()) return layout.status();
  ASSIGN_OR_RETURN(backup::Repository repository, options.open_repository());
  environment.interrupted();  // The threads must inherit the handling of signals.
  FullBackupRun run(options, environment, repository);
  absl::StatusOr<StoredBackup> stored = run.Run(finder);
  if (!stored.ok()) run.Discard();
  return stored;
}

}  // namespace slotmesh::admin
