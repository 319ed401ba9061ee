#include "admin/import/copy_verifier.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include "admin/import/side_reader.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kVerifyInterval = absl::Milliseconds(500);
constexpr absl::Duration kVerifyPoll = absl::Milliseconds(20);
// Rounds of the final comparison. Each move or failover during it costs one.
constexpr int kFinalRoundsMax = 10;
constexpr size_t kSmallBacklog = 1000;  // So few unverified keys do not delay the cut-over.

}  // namespace

// Notices every change of one side: by name where tracking reports one, and otherwise as a scope,
// such as the slots of a server whose connection was lost. Holds two connections for each part.
class CopyVerifier::ChangeTracker {
 public:
  // Borrows `environment`, and `to_rescan`, to which it adds the keys that may have changed
  // without a report of their names. At first, those are all keys.
  ChangeTracker(CopySide side, Source::Tracking tracking, const ReadEnvironment& environment,
                KeyScope& to_rescan)
      : side_(std::move(side)), tracking_(tracking), env_(environment), to_rescan_(to_rescan) {}
  ChangeTracker(const ChangeTracker&) = delete;
  ChangeTracker& operator=(const ChangeTracker&) = delete;

  // Collects all changes before this call, and adds the databases that have keys to *databases.
  // After an error, a later call makes up for it. `probes` is that of CopySide::Refresh().
  absl::Status CatchUp(bool probes, std::set<int>* databases);
  // Collects the changes that have arrived, so that the servers need not buffer them.
  void Poll();
  std::vector<std::string> TakeNames() { return std::exchange(names_, {}); }

  const CopySide& side() const { return side_; }

 private:
  struct TrackedPart {
    CopySide::Part part;
    std::unique_ptr<Source> source;  // Null after an error.
  };

  absl::Status CatchUpWith(const CopySide::Part& part, std::set<int>* databases);
  absl::Status Collect(TrackedPart& tracked, absl::StatusOr<KeyChanges> changes);
  void MarkForRescan(const CopySide::Part& part);

  CopySide side_;
  const Source::Tracking tracking_;
  const ReadEnvironment& env_;
  KeyScope& to_rescan_;
  std::map<std::string, TrackedPart> tracked_;  // By the names of their parts.
  std::vector<std::string> names_;
};

absl::Status CopyVerifier::ChangeTracker::CatchUp(bool probes, std::set<int>* databases) {
  RETURN_IF_ERROR(side_.Refresh(probes));
  std::set<std::string> current;
  absl::Status status;
  for (const CopySide::Part& part : side_.parts()) {
    current.insert(part.name());
    status.Update(CatchUpWith(part, databases));
  }
  // The last reports of a server that has left the layout are lost.
  std::erase_if(tracked_, [&](const auto& entry) {
    if (current.contains(entry.first)) return false;
    MarkForRescan(entry.second.part);
    return true;
  });
  return status;
}

absl::Status CopyVerifier::ChangeTracker::CatchUpWith(const CopySide::Part& part,
                                                      std::set<int>* databases) {
  TrackedPart& tracked = tracked_[part.name()];
  // A slot can move as a whole without a report for each of its keys.
  if (!part.whole_database.has_value())
    to_rescan_.slots |= (part.slots - tracked.part.slots) | (tracked.part.slots - part.slots);
  tracked.part = part;
  if (tracked.source == nullptr || tracked.source->broken()) {
    Source::Options options = OptionsToRead(side_, part.server, env_);
    options.tracking = tracking_;
    options.only = part.whole_database;
    ASSIGN_OR_RETURN(std::unique_ptr<Source> source, Source::Open(part.server, options));
    tracked.source = std::move(source);
    // Nothing has reported the changes before this connection.
    MarkForRescan(part);
  }
  RETURN_IF_ERROR(Collect(tracked, tracked.source->ChangedUntilNow()));
  const absl::StatusOr<std::vector<int>> used = tracked.source->Databases();
  if (used.ok()) databases->insert(used->begin(), used->end());
  return used.status();
}

void CopyVerifier::ChangeTracker::Poll() {
  for (auto& [name, tracked] : tracked_) {
    if (tracked.source == nullptr || tracked.source->broken()) continue;
    Collect(tracked, tracked.source->Changed(absl::ZeroDuration())).IgnoreError();
  }
}

absl::Status CopyVerifier::ChangeTracker::Collect(TrackedPart& tracked,
                                                  absl::StatusOr<KeyChanges> changes) {
  if (!changes.ok()) {
    tracked.source = nullptr;
    return changes.status();
  }
  if (changes->all) MarkForRescan(tracked.part);
  std::ranges::move(changes->names, std::back_inserter(names_));
  return absl::OkStatus();
}

void CopyVerifier::ChangeTracker::MarkForRescan(const CopySide::Part& part) {
  if (part.whole_database.has_value()) {
    to_rescan_.databases.insert(*part.whole_database);
  } else {
    to_rescan_.slots |= part.slots | part.importing;
  }
}

CopyVerifier::CopyVerifier(const CopySide& source, const CopySide& destination,
                           Source::Tracking tracking, ReadRate& rate, KeyComparer::Options options)
    : options_(Cancellable(std::move(options))),
      source_(std::make_unique<ChangeTracker>(source, tracking, env_, to_rescan_)),
      destination_(std::make_unique<ChangeTracker>(destination, tracking, env_, to_rescan_)),
      comparer_(source, destination, rate, options_),
      thread_([this] {
        absl::StatusOr<Result> result = Run();
        absl::MutexLock lock(&mutex_);
        result_ = std::move(result);
      }) {}

CopyVerifier::~CopyVerifier() {
  cancelled_ = true;
  thread_.join();
}

KeyComparer::Options CopyVerifier::Cancellable(KeyComparer::Options options) {
  options.environment.cancelled = [this] { return cancelled_.load(); };
  return options;
}

void CopyVerifier::OnCopyProgress(const CopiedUntil& copied, bool rescans) {
  absl::MutexLock lock(&mutex_);
  copied_ = copied;
  copy_rescans_ = rescans;
}

CopyVerifier::Progress CopyVerifier::progress() const {
  absl::MutexLock lock(&mutex_);
  return progress_;
}

std::optional<absl::StatusOr<CopyVerifier::Result>> CopyVerifier::result() const {
  absl::MutexLock lock(&mutex_);
  return result_;
}

absl::StatusOr<CopyVerifier::Result> CopyVerifier::Run() {
  while (!copy_ended_) {
    RETURN_IF_ERROR(Retry([this] { return FollowOnce(); }));
    const absl::Time next = env_.now() + kVerifyInterval;
    while (env_.now() < next && !copy_ended_ && !cancelled_) env_.sleep(kVerifyPoll);
  }
  // The reports up to here are not late. Any further one from the source may come from a writer
  // that was not stopped.
  RETURN_IF_ERROR(Retry([this] { return CatchUp(); }));
  late_.emplace();
  env_.sleep(kListenTime);
  unverified_.OnCopyEnded(env_.now());
  Result result;
  RETURN_IF_ERROR(Retry([&] { return CompareFinally(&result); }));
  result.late = *std::move(late_);
  result.by_type_only = by_type_only_.size();
  return result;
}

absl::Status CopyVerifier::Retry(absl::FunctionRef<absl::Status()> step) {
  std::optional<absl::Time> end;
  while (!cancelled_) {
    absl::Status done = step();
    // The timeout starts at the first failure, because a step can scan for a long time.
    if (!end.has_value()) end = env_.now() + kOutageTimeout;
    if (!IsTransientFailure(done) || env_.now() > *end) return done;
    {
      absl::MutexLock lock(&mutex_);
      // The tool must not report "ready for the switch" while a side fails to answer.
      progress_.complete = false;
    }
    env_.sleep(kVerifyInterval);
  }
  return absl::CancelledError("the comparison was cancelled");
}

absl::Status CopyVerifier::FollowOnce() {
  RETURN_IF_ERROR(CatchUp());
  const UnverifiedKeys::Summary summary = unverified_.Summarise();
  // The changes during a scan grow with the data, so they must not be left to the cut-over. Under
  // constant writes, the backlog never empties. So the wait ends when a round removes no more than
  // a quarter of it.
  const bool is_catching_up = summary.all > kSmallBacklog && summary.all < backlog_ - backlog_ / 4;
  backlog_ = is_catching_up ? summary.all : 0;
  CopiedUntil copied;
  {
    absl::MutexLock lock(&mutex_);
    progress_.unverified = summary;
    progress_.caught_up_at = env_.now();
    progress_.complete = to_rescan_.empty() && summary.undecided == 0 && !is_catching_up;
    if (copy_rescans_) return absl::OkStatus();
    copied = copied_;
  }
  return to_rescan_.empty() ? CompareUnverified(unverified_.TakeDue(copied), nullptr)
                            : CompareByScan();
}

// A key that differs stays unverified, so the last round reads it again and yields all differences.
absl::Status CopyVerifier::CompareFinally(Result* result) {
  for (int round = 0; round < kFinalRoundsMax; ++round) {
    RETURN_IF_ERROR(CatchUp());
    // The first round is never the last: a second one covers what has changed during it.
    const bool is_last = round > 0 && to_rescan_.empty();
    if (!to_rescan_.empty()) RETURN_IF_ERROR(CompareByScan());
    result->unequal.clear();
    RETURN_IF_ERROR(CompareUnverified(unverified_.TakeAll(), result));
    if (is_last) return absl::OkStatus();
  }
  return absl::UnavailableError("the copy cannot be verified while slots keep moving");
}

absl::Status CopyVerifier::CatchUp() {
  // The final comparison must not overlook a whole database whose owner does not answer.
  const bool probes = late_.has_value();
  absl::Status done = source_->CatchUp(probes, &databases_);
  // An error of one side must not leave the changes of the other uncollected.
  done.Update(destination_->CatchUp(probes, &databases_));
  comparer_.SetSides(source_->side(), destination_->side());
  TakeChanges();
  return done;
}

void CopyVerifier::TakeChanges() {
  const absl::Time now = env_.now();
  for (const std::string& name : source_->TakeNames()) {
    unverified_.OnSourceChange(name, now);
    if (late_.has_value()) late_->insert(name);
  }
  for (const std::string& name : destination_->TakeNames())
    unverified_.OnDestinationChange(name, now);
}

absl::Status CopyVerifier::CompareByScan() {
  const KeyComparer::Walk walk{source_->side(), destination_->side(), databases_,
                               std::exchange(to_rescan_, {})};
  backlog_ = SIZE_MAX;  // Any backlog after this scan counts as shrinking.
  uint64_t total = 0;
  absl::Status done =
      comparer_.CompareAll(walk, [&](absl::Span<const ComparedKey> keys, size_t compared) {
        OnCompared(keys, /*were_due=*/false);
        absl::MutexLock lock(&mutex_);
        total += compared;
        progress_.compared = total;
      });
  // The scope was taken, and it is unknown how much of it has been compared.
  if (!done.ok()) to_rescan_.slots = slots::SlotSet::All();
  return done;
}

absl::Status CopyVerifier::CompareUnverified(absl::Span<const std::string> names, Result* result) {
  absl::Status done =
      comparer_.Compare(databases_, names, [&](absl::Span<const ComparedKey> keys, size_t) {
        OnCompared(keys, /*were_due=*/true);
        if (result == nullptr) return;
        for (const ComparedKey& key : keys) {
          if (key.match != KeyMatch::kEqual) result->unequal.push_back(key);
        }
      });
  // The names have left unverified_, so only a scan restores the invariant.
  if (!done.ok()) to_rescan_.slots = slots::SlotSet::All();
  return done;
}

void CopyVerifier::OnCompared(absl::Span<const ComparedKey> keys, bool were_due) {
  const absl::Time now = env_.now();
  for (const ComparedKey& key : keys) {
    unverified_.OnCompared(key, were_due, now);
    if (key.match == KeyMatch::kSameType) by_type_only_.Add(key.database, key.name);
  }
  // A comparison can take long. Its reports must be read meanwhile, and only after the results
  // above, so that a later change overrides them.
  source_->Poll();
  destination_->Poll();
  TakeChanges();
}

}  // namespace slotmesh::admin
