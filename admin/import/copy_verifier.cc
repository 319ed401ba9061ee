#include "admin/import/copy_verifier.h"

#include <utility>
#include <vector>

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kVerifyInterval = absl::Milliseconds(500);
constexpr absl::Duration kVerifyPoll = absl::Milliseconds(20);
// Rounds of the last comparison. Each move or failover during it costs one.
constexpr int kLastRoundsMax = 10;
constexpr size_t kSmallBacklog = 1000;  // So few suspects do not delay the end.

}  // namespace

CopyVerifier::CopyVerifier(const CopySide& source, const CopySide& destination,
                           Source::Tracking tracking, ReadRate& rate, KeyComparer::Options options)
    : options_(Cancellable(std::move(options))),
      source_(source, tracking, env_, unknown_),
      destination_(destination, tracking, env_, unknown_),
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

void CopyVerifier::OnCopyProgress(const CopiedUntil& copied, bool repairs) {
  absl::MutexLock lock(&mutex_);
  copied_ = copied;
  copy_repairs_ = repairs;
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
    if (absl::Status done = Retry([this] { return FollowOnce(); }); !done.ok()) return done;
    const absl::Time next = env_.now() + kVerifyInterval;
    while (env_.now() < next && !copy_ended_ && !cancelled_) env_.sleep(kVerifyPoll);
  }
  if (absl::Status done = Retry([this] { return CatchUp(); }); !done.ok()) return done;
  late_.emplace();
  env_.sleep(kListenTime);
  suspects_.OnCopyEnded(env_.now());
  Result result;
  if (absl::Status done = Retry([&] { return Conclude(&result); }); !done.ok()) return done;
  result.late = *std::move(late_);
  result.by_type_only = by_type_only_.size();
  return result;
}

absl::Status CopyVerifier::Retry(absl::FunctionRef<absl::Status()> step) {
  std::optional<absl::Time> end;
  while (!cancelled_) {
    absl::Status done = step();
    if (!end.has_value()) end = env_.now() + kSidePatience;
    if (!IsPassingFailure(done) || env_.now() > *end) return done;
    {
      absl::MutexLock lock(&mutex_);
      progress_.complete = false;
    }
    env_.sleep(kVerifyInterval);
  }
  return absl::CancelledError("the comparison was cancelled");
}

absl::Status CopyVerifier::FollowOnce() {
  if (absl::Status done = CatchUp(); !done.ok()) return done;
  const Suspects::Summary summary = suspects_.Summarise();
  // The changes during a walk grow with the data, so they must not be left to the end.
  const bool catches_up = summary.all > kSmallBacklog && summary.all < backlog_ - backlog_ / 4;
  backlog_ = catches_up ? summary.all : 0;
  CopiedUntil copied;
  {
    absl::MutexLock lock(&mutex_);
    progress_.suspects = summary;
    progress_.caught_up_at = env_.now();
    progress_.complete = unknown_.empty() && summary.undecided == 0 && !catches_up;
    if (copy_repairs_) return absl::OkStatus();
    copied = copied_;
  }
  return unknown_.empty() ? CompareSuspects(suspects_.TakeDue(copied), nullptr) : CompareUnknown();
}

// A key that differs stays a suspect, so the last round reads it again and yields all differences.
absl::Status CopyVerifier::Conclude(Result* result) {
  for (int round = 0; round < kLastRoundsMax; ++round) {
    absl::Status done = CatchUp();
    const bool is_last = round > 0 && unknown_.empty();
    if (done.ok() && !unknown_.empty()) done = CompareUnknown();
    result->unequal.clear();
    if (done.ok()) done = CompareSuspects(suspects_.TakeAll(), result);
    if (!done.ok() || is_last) return done;
  }
  return absl::UnavailableError("the copy cannot be verified while slots keep moving");
}

absl::Status CopyVerifier::CatchUp() {
  const bool probes = late_.has_value();
  absl::Status done = source_.CatchUp(probes, &databases_);
  done.Update(destination_.CatchUp(probes, &databases_));
  comparer_.SetSides(source_.side(), destination_.side());
  TakeChanges();
  return done;
}

void CopyVerifier::TakeChanges() {
  const absl::Time now = env_.now();
  for (const std::string& name : source_.TakeNames()) {
    suspects_.OnSourceChange(name, now);
    if (late_.has_value()) late_->insert(name);
  }
  for (const std::string& name : destination_.TakeNames()) suspects_.OnDestinationChange(name, now);
}

absl::Status CopyVerifier::CompareUnknown() {
  const KeyComparer::Walk walk{source_.side(), destination_.side(), databases_,
                               std::exchange(unknown_, {})};
  backlog_ = SIZE_MAX;
  uint64_t total = 0;
  absl::Status done =
      comparer_.CompareAll(walk, [&](absl::Span<const ComparedKey> keys, size_t compared) {
        OnCompared(keys, /*were_due=*/false);
        absl::MutexLock lock(&mutex_);
        progress_.compared = total += compared;
      });
  if (!done.ok()) unknown_.slots = slots::SlotSet::All();
  return done;
}

absl::Status CopyVerifier::CompareSuspects(absl::Span<const std::string> names, Result* result) {
  absl::Status done =
      comparer_.Compare(databases_, names, [&](absl::Span<const ComparedKey> keys, size_t) {
        OnCompared(keys, /*were_due=*/true);
        if (result == nullptr) return;
        for (const ComparedKey& key : keys) {
          if (key.match != KeyMatch::kEqual) result->unequal.push_back(key);
        }
      });
  if (!done.ok()) unknown_.slots = slots::SlotSet::All();
  return done;
}

void CopyVerifier::OnCompared(absl::Span<const ComparedKey> keys, bool were_due) {
  const absl::Time now = env_.now();
  for (const ComparedKey& key : keys) {
    suspects_.OnCompared(key, were_due, now);
    if (key.match == KeyMatch::kSameType) by_type_only_.Add(key.database, key.name);
  }
  source_.Poll();
  destination_.Poll();
  TakeChanges();
}

}  // namespace slotmesh::admin
