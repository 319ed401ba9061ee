#include "admin/import/shard_copies.h"

#include <algorithm>
#include <iterator>

#include "admin/import/key_match.h"
#include "admin/import/side_reader.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kFinishPoll = absl::Milliseconds(200);

bool ClocksAgree(std::optional<absl::Duration> a, std::optional<absl::Duration> b) {
  return a.has_value() && b.has_value() &&
         absl::AbsDuration(*a - *b) <= absl::Milliseconds(kDeadlineSlackMillis);
}

}  // namespace

ShardCopies::ShardCopies(const ImportOptions& options, CopySide& source, ReadRate& rate)
    : options_(options), source_(source), shared_{.rate = rate, .kind = source.kind()} {
  shared_.open = [this](const HostPort& server, std::optional<int> only) {
    return OpenSource(server, only);
  };
  shared_.hand_over = [this](const HostPort& server, std::vector<std::string> keys) {
    return HandOver(server, std::move(keys));
  };
  shared_.slots_of = [this](const ShardCopy& copy) {
    absl::MutexLock lock(&mutex_);
    return SlotsOf(copy);
  };
}

absl::StatusOr<std::unique_ptr<Source>> ShardCopies::OpenSource(const HostPort& server,
                                                                std::optional<int> only) {
  auto source = Source::Open(server, {.open = options_.open_source,
                                      .now = options_.destination.now,
                                      .keeps_waiting = [this, server] { return Needs(server); },
                                      .tracking = options_.tracking(),
                                      .only = only});
  if (!source.ok()) return source;
  if (!(*source)->tracks()) tracks_ = false;
  const auto agrees = [&](std::optional<absl::Duration> clock) {
    return ClocksAgree(clock, (*source)->clock_ahead());
  };
  if (!std::ranges::all_of(destination_clocks_, agrees)) return source;
  if (absl::Status probed = (*source)->PreferDeadlines(); !probed.ok()) return probed;
  return source;
}

bool ShardCopies::Needs(const HostPort& server) {
  absl::MutexLock lock(&mutex_);
  return !shared_.ends && std::ranges::any_of(workers_, [&](const std::unique_ptr<Worker>& worker) {
    return ToText(worker->copy->address()) == ToText(server) && !worker->slots.empty();
  });
}

absl::StatusOr<uint64_t> ShardCopies::Begin(const CopySide& destination,
                                            const std::set<int>& databases, CopyRules rules) {
  shared_.rules = std::move(rules);
  for (const HostPort& primary : destination.Primaries()) {
    const auto server =
        Source::Open(primary, {destination.open(), options_.destination.now, [] { return false; }});
    if (server.ok()) destination_clocks_.push_back((*server)->clock_ahead());
  }
  const bool by_database = source_.kind() == CopySide::Kind::kWholeDatabases;
  for (const int database : databases) {
    AddDatabase(database);
    if (by_database)
      begun_.emplace_back(CopySide::Part{source_.seed(), database, slots::SlotSet::All()}, nullptr);
  }
  for (const CopySide::Part& part : source_.parts()) {
    if (!by_database && !part.slots.empty()) begun_.emplace_back(part, nullptr);
  }
  uint64_t keys = 0;
  for (auto& [part, source] : begun_) {
    absl::StatusOr<std::unique_ptr<Source>> opened = OpenSource(part.server, part.only);
    if (!opened.ok()) return opened.status();
    source = *std::move(opened);
    const absl::StatusOr<uint64_t> count = source->CountKeys();
    if (!count.ok()) return count.status();
    keys += *count;
  }
  return keys;
}

void ShardCopies::Run() {
  absl::MutexLock lock(&mutex_);
  for (auto& [part, source] : begun_) Add(part, std::move(source), /*scans=*/true);
  begun_.clear();
}

ShardCopies::Worker& ShardCopies::Add(const CopySide::Part& part, std::unique_ptr<Source> source,
                                      bool scans) {
  Worker& worker = *workers_.emplace_back(std::make_unique<Worker>());
  worker.slots = part.slots;
  worker.copy = std::make_unique<ShardCopy>(part.server, part.only, std::move(source),
                                            options_.destination, shared_);
  Start(worker, scans);
  return worker;
}

void ShardCopies::Start(Worker& worker, bool scans) {
  worker.thread = std::thread([this, scans, copy = worker.copy.get()] {
    const absl::Status status = copy->Run(scans);
    if (status.ok()) return;
    absl::MutexLock lock(&mutex_);
    if (failure_.ok()) failure_ = status;
    shared_.ends = true;
  });
}

slots::SlotSet ShardCopies::SlotsOf(const ShardCopy& copy) const {
  for (const std::unique_ptr<Worker>& worker : workers_) {
    if (worker->copy.get() == &copy) return worker->slots | worker->arriving;
  }
  return {};
}

// One that has ended was of a server that had lost its slots.
ShardCopies::Worker& ShardCopies::WorkerFor(const HostPort& server) {
  for (const std::unique_ptr<Worker>& worker : workers_) {
    if (!worker->copy->ended() && ToText(worker->copy->address()) == ToText(server)) return *worker;
  }
  return Add({.server = server}, nullptr, /*scans=*/false);
}

absl::Status ShardCopies::HandOver(const HostPort& server, std::vector<std::string> keys) {
  absl::MutexLock lock(&mutex_);
  if (shared_.ends) return absl::OkStatus();
  ++handed_;
  WorkerFor(server).copy->Hand(std::move(keys));
  return absl::OkStatus();
}

// A server's copy takes its new slots once the previous owner's copy has written what it read.
bool ShardCopies::Take(const CopySide::Part& shard) {
  Worker& own = WorkerFor(shard.server);
  const slots::SlotSet come = shard.slots - own.slots;
  const slots::SlotSet arriving = shard.arriving - own.arriving;
  own.arriving = shard.arriving;
  own.copy->CopySlots(arriving, nullptr);
  if (come.empty()) return !arriving.empty();
  slots::SlotSet from_nobody = come;
  for (const std::unique_ptr<Worker>& worker : workers_) {
    const slots::SlotSet from_it = worker->slots & come;
    if (worker.get() == &own || from_it.empty()) continue;
    own.copy->CopySlots(from_it, worker->copy.get());
    worker->slots -= from_it;
    from_nobody -= from_it;
    if (worker->slots.empty()) worker->copy->CheckRole();
  }
  own.copy->CopySlots(from_nobody, nullptr);
  own.slots |= come;
  return true;
}

absl::StatusOr<bool> ShardCopies::FollowLayout() {
  if (source_.kind() == CopySide::Kind::kServer) return false;
  const absl::Time now = options_.destination.now();
  if (absl::Status refreshed = source_.Refresh(/*probes=*/shared_.round > 0); !refreshed.ok()) {
    if (!silent_since_.has_value()) silent_since_ = now;
    if (now - *silent_since_ > kSidePatience) return refreshed;
    return false;
  }
  silent_since_.reset();
  bool moved = false;
  absl::MutexLock lock(&mutex_);
  for (const CopySide::Part& part : source_.parts()) {
    if (!part.only.has_value()) {
      moved = Take(part) || moved;
    } else if (AddDatabase(*part.only)) {
      Add(part, nullptr, /*scans=*/false);
      moved = true;
    }
  }
  return moved;
}

bool ShardCopies::AddDatabase(int database) {
  absl::MutexLock lock(&shared_.mutex);
  return shared_.databases.insert(database).second;
}

std::set<int> ShardCopies::databases() {
  absl::MutexLock lock(&shared_.mutex);
  return shared_.databases;
}

std::vector<std::string> ShardCopies::late_keys() {
  std::vector<std::string> names;
  absl::MutexLock lock(&mutex_);
  for (const std::unique_ptr<Worker>& worker : workers_)
    std::ranges::move(worker->copy->LateKeys(), std::back_inserter(names));
  return names;
}

void ShardCopies::FollowEvictions(KeyNames* evicted) {
  std::vector<ShardCopy*> copies;
  {
    absl::MutexLock lock(&mutex_);
    for (const std::unique_ptr<Worker>& worker : workers_) copies.push_back(worker->copy.get());
  }
  for (ShardCopy* copy : copies) copy->FollowEvictions(evicted).IgnoreError();
}

absl::Status ShardCopies::failure() {
  absl::MutexLock lock(&mutex_);
  return failure_;
}

CopyBacklog ShardCopies::Report(ImportProgress* progress) {
  const absl::Time now = options_.destination.now();
  CopyBacklog all{.copied = {now, now}};
  progress->copying = 0;
  absl::MutexLock lock(&mutex_);
  for (const std::unique_ptr<Worker>& worker : workers_) {
    if (worker->copy->ended()) continue;
    if (worker->copy->copying()) ++progress->copying;
    const CopyBacklog one = worker->copy->backlog();
    all.keys += one.keys;
    all.copied.small_keys = std::min(all.copied.small_keys, one.copied.small_keys);
    all.copied.large_keys = std::min(all.copied.large_keys, one.copied.large_keys);
    all.time_to_end = std::max(all.time_to_end, one.time_to_end);
    all.time_per_key = std::max(all.time_per_key, one.time_per_key);
  }
  progress->copied = shared_.copied;
  progress->changed = shared_.changed;
  progress->behind = all.keys;
  progress->lag = all.keys == 0 ? absl::ZeroDuration() : now - all.copied.large_keys;
  progress->time_to_end = all.time_to_end + kFinishPoll;
  absl::MutexLock shared_lock(&shared_.mutex);
  progress->busy_keys = shared_.busy_keys;
  return all;
}

bool ShardCopies::AllFinished(int round) {
  absl::MutexLock lock(&mutex_);
  return std::all_of(workers_.begin(), workers_.end(), [&](const std::unique_ptr<Worker>& worker) {
    return worker->copy->finished(round);
  });
}

absl::Status ShardCopies::Finish(absl::FunctionRef<void()> report) {
  bool settled = false;
  uint64_t handed = 0;
  while (!settled) {
    const int round = ++shared_.round;
    shared_.rate.Lift();
    bool moved = false;
    // A copy whose server is gone ends when the map has given its slots to another one.
    for (bool finished = false; !finished;) {
      options_.destination.sleep(kFinishPoll);
      report();
      if (shared_.ends) return failure();
      finished = AllFinished(round);
      const absl::StatusOr<bool> some = FollowLayout();
      if (!some.ok()) return some.status();
      moved = moved || *some;
    }
    absl::MutexLock lock(&mutex_);
    settled = !moved && handed_ == handed && !silent_since_.has_value();
    handed = handed_;
  }
  return absl::OkStatus();
}

void ShardCopies::Stop() {
  std::vector<std::thread> threads;
  {
    absl::MutexLock lock(&mutex_);
    shared_.ends = true;
    for (const std::unique_ptr<Worker>& worker : workers_) {
      if (worker->thread.joinable()) threads.push_back(std::move(worker->thread));
    }
  }
  for (std::thread& thread : threads) thread.join();
}

}  // namespace slotmesh::admin
