#include "admin/import/import.h"

#include <algorithm>
#include <atomic>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

#include "admin/import/copy_side.h"
#include "admin/import/copy_verifier.h"
#include "admin/import/evictions.h"
#include "admin/import/import_plan.h"
#include "admin/import/library_copy.h"
#include "admin/import/loop_checks.h"
#include "admin/import/shard_copies.h"
#include "admin/import/side_checks.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kReportInterval = absl::Milliseconds(100);
constexpr absl::Duration kLayoutInterval = absl::Seconds(1);
constexpr absl::Duration kUpkeepInterval = absl::Seconds(5);  // Each upkeep reads all libraries.
constexpr absl::Duration kStallTime = absl::Seconds(5);
// A full cache may lose this share of its keys when it moves to nodes of the same size.
constexpr uint64_t kUnforeseenEvictionsPercent = 5;

class ImportRun {
 public:
  using GoOn = absl::FunctionRef<bool(const ImportProgress&)>;

  ImportRun(const ImportOptions& options, CopySide source, CopySide destination, GoOn go_on)
      : options_(options),
        go_on_(go_on),
        source_(std::move(source)),
        destination_(std::move(destination)) {}

  absl::Status Begin();
  absl::Status Follow();
  absl::Status End();
  const ImportResult& result() const { return result_; }

 private:
  KeyComparer::Options ComparerOptions() const;
  absl::Status CheckDestinationTracks() const;
  void StartVerifier();
  // False if the import should end.
  bool Report();
  // Follows the layout, and does the upkeep, if they are due. May run beside Report().
  absl::Status Maintain();
  absl::Status Upkeep();
  absl::Status SyncLibraries();
  void SyncIndexes();
  absl::Status CheckEvictions();
  absl::Status CheckFirstCopyFits();
  // Retries `step` for kOutageTimeout, because a primary of either side may be failing over.
  absl::Status Retry(absl::FunctionRef<absl::Status()> step);
  // Follows the source's last evictions, and returns the keys that they do not explain.
  std::vector<ComparedKey> WithoutEvicted(std::vector<ComparedKey> unequal);
  void FindLateWrite();
  absl::Status Verify();

  const ImportOptions& options_;
  const GoOn go_on_;
  const ReadEnvironment env_{options_.destination.now, options_.destination.sleep};
  CopySide source_;
  CopySide destination_;
  ReadRate rate_{options_.bytes_per_second};
  EchoGuard guard_{source_, destination_, options_.id};
  LibraryCopy libraries_{options_.destination, options_.replace || options_.mirror};
  bool mirrors_libraries_ = false;
  std::vector<node::StoredIndex> indexes_;  // Those that SyncIndexes() has copied.
  EvictionWatch evictions_;
  bool stops_at_evictions_ = false;  // Until the end of the first copy.
  ShardCopies copies_{options_, source_, rate_};
  std::unique_ptr<CopyVerifier> verifier_;  // From the end of the first copy on.
  absl::Time layout_at_ = env_.now();
  absl::Time upkeep_at_ = layout_at_;
  ImportProgress progress_;
  ImportResult result_;
};

absl::Status ImportRun::Begin() {
  absl::Status ready = source_.Refresh(/*probes=*/true);
  if (ready.ok()) ready = CheckUnrelated(source_, destination_, env_.now());
  if (ready.ok() && options_.verify && !options_.once) ready = CheckDestinationTracks();
  if (ready.ok() && options_.verify) ready = CheckSourceLink(source_);
  if (!ready.ok()) return ready;
  if (!options_.dry_run) guard_.Announce();
  if (absl::Status alone = guard_.Check(); !alone.ok()) return alone;
  const absl::StatusOr<ImportPlan> plan = PlanImport(options_, source_, destination_);
  if (!plan.ok()) return plan.status();
  result_.removed = plan->extra_keys;
  result_.spared_databases = plan->rules.spared_databases;
  result_.skips_libraries = plan->skips_libraries;
  result_.eviction_forecast = plan->eviction_forecast;
  stops_at_evictions_ = plan->stops_at_evictions;
  mirrors_libraries_ = plan->mirrors_libraries;
  for (const std::string& name : plan->extra_libraries) libraries_.Adopt(name);
  const absl::StatusOr<uint64_t> keys = copies_.Begin(destination_, plan->databases, plan->rules);
  if (!keys.ok()) return keys.status();
  result_.copied = *keys;
  progress_ = {.keys = *keys, .copying = 1};
  evictions_.Poll(destination_, plan->databases);
  RETURN_IF_ERROR(SyncLibraries());
  SyncIndexes();
  return absl::OkStatus();
}

// Runs before the keys arrive, so that queries need not wait at the switch, and again at the end.
void ImportRun::SyncIndexes() {
  if (options_.without_indexes) return;
  for (const node::StoredIndex& index : ReadIndexes(source_, &result_.indexes)) {
    if (std::ranges::count(indexes_, index) > 0) continue;
    if (options_.exports) {
      AdviseIndex(index, &result_.indexes);
      continue;
    }
    const bool is_copy =
        result_.indexes.created.contains(DescribeIndex(index, options_.destination));
    const bool copied = CopyIndex(
        index, options_.destination,
        {.replace = options_.replace || options_.mirror || is_copy, .dry_run = options_.dry_run},
        &result_.indexes);
    if (copied) indexes_.push_back(index);
  }
  progress_.index_failures = result_.indexes.failures;
}

// The verifier would find this out only after the first copy.
absl::Status ImportRun::CheckDestinationTracks() const {
  Source::Options options = OptionsToRead(destination_, destination_.seed(), env_);
  options.tracking = Source::Tracking::kRequired;
  return Source::Open(destination_.seed(), options).status();
}

absl::Status ImportRun::Follow() {
  bool goes_on = go_on_(progress_);
  copies_.Run();
  absl::Status status;
  while (goes_on && status.ok()) {
    // A silent server blocks the maintenance, and the progress must show that.
    std::atomic<bool> maintained = false;
    std::thread maintenance([&] {
      status = Maintain();
      maintained = true;
    });
    do {
      env_.sleep(kReportInterval);
      goes_on = Report() && goes_on;
      progress_.ending = !goes_on;
    } while (!maintained);
    maintenance.join();
    if (options_.verify && progress_.copying == 0) StartVerifier();
    status.Update(copies_.failure());
    if (stops_at_evictions_) status.Update(CheckFirstCopyFits());
    const auto verified = verifier_ == nullptr ? std::nullopt : verifier_->result();
    if (verified.has_value()) status.Update(verified->status());
  }
  return status;
}

absl::Status ImportRun::Maintain() {
  if (env_.now() - layout_at_ < kLayoutInterval) return absl::OkStatus();
  absl::Status status = copies_.FollowLayout().status();
  layout_at_ = env_.now();
  if (layout_at_ - upkeep_at_ < kUpkeepInterval) return status;
  status.Update(Upkeep());
  upkeep_at_ = env_.now();
  return status;
}

KeyComparer::Options ImportRun::ComparerOptions() const {
  return {env_, [&context = copies_.context()](int database, const std::string& name) {
            return context.IsSpared(database, name);
          }};
}

void ImportRun::StartVerifier() {
  if (verifier_ != nullptr) return;
  verifier_ = std::make_unique<CopyVerifier>(source_, destination_, options_.tracking(), rate_,
                                             ComparerOptions());
}

bool ImportRun::Report() {
  using Proof = ImportProgress::Proof;
  const CopyBacklog backlog = copies_.Report(&progress_);
  absl::Time round_at = backlog.copied.small_keys;
  if (options_.verify) progress_.proof = Proof::kComparing;
  if (verifier_ != nullptr) {
    verifier_->OnCopyProgress(backlog.copied, /*rescans=*/progress_.copying > 0);
    const CopyVerifier::Progress proof = verifier_->progress();
    round_at = std::min(round_at, proof.caught_up_at);
    progress_.compared = proof.compared;
    progress_.differing = proof.unverified.differing;
    progress_.differing_key = proof.unverified.example;
    progress_.proof = progress_.differing > 0 ? Proof::kDiffering
                      : proof.complete        ? Proof::kReady
                                              : Proof::kComparing;
    // Comparing a key takes about as long as copying it.
    progress_.time_to_end += CopyVerifier::kListenTime + backlog.time_to_end +
                             backlog.time_per_key * proof.unverified.all;
  }
  progress_.stalled = env_.now() - round_at > kStallTime;
  if (progress_.stalled) progress_.lag = std::max(progress_.lag, env_.now() - round_at);
  const bool complete = progress_.copying == 0 && progress_.proof != Proof::kComparing;
  return go_on_(progress_) && !(options_.once && complete);
}

// The next upkeep, or the end, makes up for the errors that are ignored here.
absl::Status ImportRun::Upkeep() {
  if (absl::Status synced = SyncLibraries(); absl::IsFailedPrecondition(synced)) return synced;
  absl::Status checked = CheckEvictions();
  guard_.Announce();
  return checked;
}

absl::Status ImportRun::SyncLibraries() {
  if (result_.skips_libraries) return absl::OkStatus();
  const std::vector<HostPort> primaries = source_.Primaries();
  if (primaries.empty()) return absl::UnavailableError("no server of the source has slots");
  absl::StatusOr<SourceLibraries> source = ReadSourceLibraries(primaries, source_.open());
  if (!source.ok()) return source.status();
  result_.disputed_libraries = std::move(source->disputed);
  return options_.dry_run ? libraries_.Check(source->texts) : libraries_.Sync(source->texts);
}

absl::Status ImportRun::CheckEvictions() {
  destination_.Refresh(/*probes=*/false).IgnoreError();
  result_.evicted = evictions_.Poll(destination_, copies_.databases());
  // Behind a single port, the evicted keys may be a neighbour's. The comparison decides then.
  const bool fails = options_.verify && result_.evicted > 0 &&
                     destination_.kind() != CopySide::Kind::kWholeDatabases;
  return fails ? absl::ResourceExhaustedError(DescribeEvictions(result_.evicted))
               : absl::OkStatus();
}

absl::Status ImportRun::CheckFirstCopyFits() {
  if (progress_.copying == 0) {
    stops_at_evictions_ = false;
    RETURN_IF_ERROR(CheckEvictions());
  }
  if (result_.evicted <= progress_.keys * kUnforeseenEvictionsPercent / 100)
    return absl::OkStatus();
  return absl::ResourceExhaustedError(DescribeEvictions(result_.evicted) +
                                      ". To allow evictions, add " + ConsentTo(Loss::kEvictions));
}

absl::Status ImportRun::Retry(absl::FunctionRef<absl::Status()> step) {
  const absl::Time end = env_.now() + kOutageTimeout;
  while (copies_.failure().ok()) {
    absl::Status done = step();
    if (done.ok() || absl::IsFailedPrecondition(done) || env_.now() > end) return done;
    env_.sleep(kReportInterval);
    source_.Refresh(/*probes=*/false).IgnoreError();
    destination_.Refresh(/*probes=*/false).IgnoreError();
  }
  return copies_.failure();
}

absl::Status ImportRun::End() {
  progress_.ending = true;
  // The keys get their last changes even if a library cannot be copied.
  const absl::Status synced = Retry([this] { return SyncLibraries(); });
  const absl::Status finished = copies_.Finish([this] { Report(); });
  copies_.Stop();
  absl::Status done = copies_.failure();
  done.Update(finished);
  done.Update(synced);
  if (!done.ok()) return done;
  Report();
  result_.copied = progress_.copied;
  result_.changed = progress_.changed;
  result_.copied_plainly = copies_.context().read_with_commands.size();
  result_.tracked = copies_.tracks();
  if (options_.verify) {
    done = Verify();
  } else {
    FindLateWrite();
  }
  if (done.ok()) done = CheckEvictions();
  if (!done.ok()) return done;
  SyncIndexes();
  result_.source_link = CheckSourceLink(source_);
  result_.omits_whole_databases = OmitsWholeDatabases(source_);
  result_.replica_warnings = AwaitReplicas(destination_, copies_.databases(), env_);
  return options_.verify ? result_.source_link : absl::OkStatus();
}

std::vector<ComparedKey> ImportRun::WithoutEvicted(std::vector<ComparedKey> unequal) {
  if (std::ranges::count(unequal, KeyMatch::kExtra, &ComparedKey::match) == 0) return unequal;
  KeyHashSet evicted;
  copies_.FollowEvictions(&evicted);
  std::erase_if(unequal, [&](const ComparedKey& key) {
    return key.match == KeyMatch::kExtra && evicted.Contains(key.database, key.name);
  });
  return unequal;
}

// Tracking also reports keys that have expired or moved, and those of a shard's other databases.
void ImportRun::FindLateWrite() {
  const std::vector<std::string> names = copies_.late_keys();
  KeyComparer comparer(source_, destination_, rate_, ComparerOptions());
  std::vector<ComparedKey> unequal;
  const absl::Status compared =
      comparer.Compare(copies_.databases(), names, [&](absl::Span<const ComparedKey> keys, size_t) {
        for (const ComparedKey& key : keys) {
          if (key.match != KeyMatch::kEqual) unequal.push_back(key);
        }
      });
  for (const ComparedKey& key : WithoutEvicted(std::move(unequal))) result_.late_write = key.name;
  if (!compared.ok()) result_.late_write = names.front();
}

absl::Status ImportRun::Verify() {
  StartVerifier();
  verifier_->OnCopyEnded();
  std::optional<absl::StatusOr<CopyVerifier::Result>> verified;
  while (!(verified = verifier_->result()).has_value()) {
    env_.sleep(kReportInterval);
    Report();
  }
  if (!verified->ok()) return verified->status();
  CopyVerifier::Result& proof = **verified;
  Differences& differences = result_.differences.emplace();
  differences.by_type_only = proof.by_type_only;
  // A key that has only expired or moved is equal.
  for (const ComparedKey& key : WithoutEvicted(std::move(proof.unequal))) {
    if (IsDifference(key.match)) differences.Add(key);
    if (proof.late.contains(key.name)) result_.late_write = key.name;
  }
  if (result_.skips_libraries) return absl::OkStatus();
  return Retry([&] {
    const auto libraries = CompareLibraries(source_, destination_);
    if (!libraries.ok()) return libraries.status();
    for (const auto& [name, match] : *libraries) {
      if (match != KeyMatch::kExtra || mirrors_libraries_) differences.libraries[name] = match;
    }
    return absl::OkStatus();
  });
}

}  // namespace

absl::StatusOr<ImportResult> Import(const ImportOptions& options,
                                    absl::FunctionRef<bool(const ImportProgress&)> go_on) {
  absl::StatusOr<CopySide> source =
      CopySide::Open(options.source, options.open_source, /*by_database=*/options.exports);
  if (!source.ok()) return source.status();
  absl::StatusOr<CopySide> destination =
      CopySide::Open(options.destination.member, options.destination.open);
  if (!destination.ok()) return destination.status();
  ImportRun run(options, *std::move(source), *std::move(destination), go_on);
  absl::Status done = run.Begin();
  if (done.ok() && options.dry_run) return run.result();
  if (done.ok()) done = run.Follow();
  if (done.ok()) done = run.End();
  if (!done.ok()) return done;
  return run.result();
}

}  // namespace slotmesh::admin
