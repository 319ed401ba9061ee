#include "admin/import/shard_copies.h"

#include <algorithm>
#include <iterator>

#include "admin/import/key_match.h"
#include "admin/import/side_reader.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kFinishPoll = absl::Milliseconds(200);

// Within this distance, the verifier accepts two deadlines as equal.
bool ClocksAgree(std::optional<absl::Duration> a, std::optional<absl::Duration> b) {
  return a.has_value() && b.has_value() &&
         absl::AbsDuration(*a - *b) <= absl::Milliseconds(kDeadlineSlackMillis);
}

class ClusterDestination final : public CopyDestination {
 public:
  explicit ClusterDestination(const ClusterWriter::Environment& cluster) : writer_(cluster) {}

  absl::Status Write(std::vector<KeyState> states, const WriteOptions& options) override {
    return writer_.Write(std::move(states), options);
  }
  absl::Status ForEachKey(int database, const KeyVisitor& visit) override {
    return writer_.ForEachKey(database, visit);
  }

 private:
  ClusterWriter writer_;
};

}  // namespace

ShardCopies::ShardCopies(const ImportOptions& options, CopySide& source, ReadRate& rate)
    : options_(options),
      source_(source),
      context_{.rate = rate,
               .environment = {options.destination.now, options.destination.sleep},
               .source_kind = source.kind()} {
  context_.connect = [this](const HostPort& server, std::optional<int> whole_database) {
    return OpenSource(server, whole_database);
  };
  context_.forward_keys = [this](const HostPort& server, std::vector<std::string> keys) {
    ForwardKeys(server, std::move(keys));
  };
  context_.slots_of = [this](const ShardCopy& copy) {
    absl::MutexLock lock(&mutex_);
    return SlotsOf(copy);
  };
}

absl::StatusOr<std::unique_ptr<Source>> ShardCopies::OpenSource(const HostPort& server,
                                                                std::optional<int> whole_database) {
  const Source::Options options{.open = options_.open_source,
                                .now = options_.destination.now,
                                .keeps_waiting = [this, server] { return IsNeeded(server); },
                                .tracking = options_.tracking(),
                                .only = whole_database,
                                .warn = options_.destination.warn};
  ASSIGN_OR_RETURN(std::unique_ptr<Source> source, Source::Open(server, options));
  if (!source->tracks()) tracks_ = false;
  const auto agrees = [&](std::optional<absl::Duration> clock) {
    return ClocksAgree(clock, source->clock_ahead());
  };
  // A remaining time grows by the delay of the copy. A deadline arrives exactly, but would expire
  // the key too early or too late on a server with another clock.
  if (std::ranges::all_of(destination_clocks_, agrees)) RETURN_IF_ERROR(source->PreferDeadlines());
  return source;
}

bool ShardCopies::IsNeeded(const HostPort& server) {
  absl::MutexLock lock(&mutex_);
  return !context_.stopping &&
         std::ranges::any_of(workers_, [&](const std::unique_ptr<Worker>& worker) {
           return ToText(worker->copy->address()) == ToText(server) && !worker->slots.empty();
         });
}

absl::StatusOr<uint64_t> ShardCopies::Begin(const CopySide& destination,
                                            const std::set<int>& databases, CopyRules rules) {
  context_.rules = std::move(rules);
  for (const HostPort& primary : destination.Primaries()) {
    const auto server =
        Source::Open(primary, {destination.open(), options_.destination.now, [] { return false; }});
    if (server.ok()) destination_clocks_.push_back((*server)->clock_ahead());
  }
  // Tracking on a single port covers only the shard of the selected database, so each database gets
  // its own copy.
  const bool by_database = source_.kind() == CopySide::Kind::kWholeDatabases;
  for (const int database : databases) {
    AddDatabase(database);
    if (by_database)
      connected_.emplace_back(CopySide::Part{source_.seed(), database, slots::SlotSet::All()},
                              nullptr);
  }
  for (const CopySide::Part& part : source_.parts()) {
    if (!by_database && !part.slots.empty()) connected_.emplace_back(part, nullptr);
  }
  uint64_t keys = 0;
  for (auto& [part, source] : connected_) {
    ASSIGN_OR_RETURN(source, OpenSource(part.server, part.whole_database));
    ASSIGN_OR_RETURN(const uint64_t count, source->CountKeys());
    keys += count;
  }
  return keys;
}

void ShardCopies::Run() {
  absl::MutexLock lock(&mutex_);
  for (auto& [part, source] : connected_) Add(part, std::move(source));
  connected_.clear();
}

ShardCopies::Worker& ShardCopies::Add(const CopySide::Part& part, std::unique_ptr<Source> source) {
  Worker& worker = *workers_.emplace_back(std::make_unique<Worker>());
  worker.slots = part.slots;
  worker.copy = std::make_unique<ShardCopy>(
      part.server, part.whole_database, std::move(source),
      std::make_unique<ClusterDestination>(options_.destination), context_);
  worker.thread = std::thread([this, copy = worker.copy.get()] { Drive(*copy); });
  return worker;
}

void ShardCopies::Drive(ShardCopy& copy) {
  absl::Status status;
  while (status.ok() && !copy.ended()) status = copy.Step();
  if (status.ok()) return;
  // The import cannot succeed without this server's keys, so all copies stop.
  absl::MutexLock lock(&mutex_);
  failure_.Update(status);
  context_.stopping = true;
}

slots::SlotSet ShardCopies::SlotsOf(const ShardCopy& copy) const {
  for (const std::unique_ptr<Worker>& worker : workers_) {
    if (worker->copy.get() == &copy) return worker->slots | worker->importing;
  }
  return {};
}

// A copy ends when its server loses its slots. The server needs a new one if it gets slots again.
ShardCopies::Worker& ShardCopies::WorkerFor(const HostPort& server) {
  for (const std::unique_ptr<Worker>& worker : workers_) {
    if (!worker->copy->ended() && ToText(worker->copy->address()) == ToText(server)) return *worker;
  }
  return Add({.server = server}, nullptr);
}

void ShardCopies::ForwardKeys(const HostPort& server, std::vector<std::string> keys) {
  absl::MutexLock lock(&mutex_);
  if (context_.stopping) return;  // Stop() would not join the thread of a new worker.
  ++forwards_;
  WorkerFor(server).copy->AddForwardedKeys(std::move(keys));
}

bool ShardCopies::AssignSlots(const CopySide::Part& shard) {
  Worker& owner = WorkerFor(shard.server);
  const slots::SlotSet gained = shard.slots - owner.slots;
  const slots::SlotSet newly_importing = shard.importing - owner.importing;
  owner.importing = shard.importing;
  // Some keys of an importing slot may have arrived before the server was tracked.
  owner.copy->RescanSlots(newly_importing, nullptr);
  if (gained.empty()) return !newly_importing.empty();
  slots::SlotSet without_previous_owner = gained;
  for (const std::unique_ptr<Worker>& previous : workers_) {
    const slots::SlotSet moved = previous->slots & gained;
    if (previous.get() == &owner || moved.empty()) continue;
    owner.copy->RescanSlots(moved, previous->copy.get());
    previous->slots -= moved;
    without_previous_owner -= moved;
    // A failover takes all slots, and leaves the server a replica.
    if (previous->slots.empty()) previous->copy->CheckRole();
  }
  owner.copy->RescanSlots(without_previous_owner, nullptr);
  owner.slots |= gained;
  return true;
}

absl::StatusOr<bool> ShardCopies::FollowLayout() {
  if (source_.kind() == CopySide::Kind::kServer) return false;
  const absl::Time now = options_.destination.now();
  // The cut-over must not overlook a whole database whose owner does not answer.
  const bool probes = context_.cutover_round > 0;
  if (absl::Status refreshed = source_.Refresh(probes); !refreshed.ok()) {
    if (!layout_unknown_since_.has_value()) layout_unknown_since_ = now;
    if (now - *layout_unknown_since_ > kOutageTimeout) return refreshed;
    return false;
  }
  layout_unknown_since_.reset();
  bool moved = false;
  absl::MutexLock lock(&mutex_);
  for (const CopySide::Part& part : source_.parts()) {
    if (!part.whole_database.has_value()) {
      if (AssignSlots(part)) moved = true;
    } else if (AddDatabase(*part.whole_database)) {
      Add(part, nullptr);
      moved = true;
    }
  }
  return moved;
}

bool ShardCopies::AddDatabase(int database) {
  absl::MutexLock lock(&context_.mutex);
  return context_.databases.insert(database).second;
}

std::set<int> ShardCopies::databases() {
  absl::MutexLock lock(&context_.mutex);
  return context_.databases;
}

std::vector<std::string> ShardCopies::late_keys() {
  std::vector<std::string> names;
  absl::MutexLock lock(&mutex_);
  for (const std::unique_ptr<Worker>& worker : workers_)
    std::ranges::move(worker->copy->LateKeys(), std::back_inserter(names));
  return names;
}

void ShardCopies::FollowEvictions(KeyHashSet* evicted) {
  std::vector<ShardCopy*> copies;
  {
    absl::MutexLock lock(&mutex_);
    for (const std::unique_ptr<Worker>& worker : workers_) copies.push_back(worker->copy.get());
  }
  // A copy may call back into this object, so mutex_ is not held.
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
    // The copies work in parallel, so the slowest one decides.
    all.time_to_end = std::max(all.time_to_end, one.time_to_end);
    all.time_per_key = std::max(all.time_per_key, one.time_per_key);
  }
  progress->copied = context_.copied;
  progress->changed = context_.changed;
  progress->behind = all.keys;
  progress->lag = all.keys == 0 ? absl::ZeroDuration() : now - all.copied.large_keys;
  // Finish() sleeps once before it looks at the copies.
  progress->time_to_end = all.time_to_end + kFinishPoll;
  absl::MutexLock context_lock(&context_.mutex);
  progress->busy_keys = context_.busy_keys;
  return all;
}

bool ShardCopies::AllFinished(int round) {
  absl::MutexLock lock(&mutex_);
  return std::all_of(workers_.begin(), workers_.end(), [&](const std::unique_ptr<Worker>& worker) {
    return worker->copy->finished(round);
  });
}

// A copy that has finished can get more work: a key that another copy forwards, or a slot that
// moves. So the rounds repeat until one passes without either.
absl::Status ShardCopies::Finish(absl::FunctionRef<void()> report) {
  uint64_t earlier_forwards = 0;
  while (true) {
    const int round = ++context_.cutover_round;
    context_.rate.Lift();  // The source's clients wait for the cut-over.
    bool moved = false;
    bool finished = false;
    while (!finished) {
      options_.destination.sleep(kFinishPoll);
      report();
      if (context_.stopping) return failure();
      finished = AllFinished(round);
      // The layout is read after that check, so it shows each move before the copies finished. It
      // is also read while they work, because the copy of a dead server ends only when its slots
      // have a new owner.
      ASSIGN_OR_RETURN(const bool has_changed, FollowLayout());
      moved = moved || has_changed;
    }
    absl::MutexLock lock(&mutex_);
    if (!moved && forwards_ == earlier_forwards && !layout_unknown_since_.has_value())
      return absl::OkStatus();
    earlier_forwards = forwards_;
  }
}

void ShardCopies::Stop() {
  std::vector<std::thread> threads;
  {
    absl::MutexLock lock(&mutex_);
    context_.stopping = true;
    for (const std::unique_ptr<Worker>& worker : workers_) {
      if (worker->thread.joinable()) threads.push_back(std::move(worker->thread));
    }
  }
  // The threads take mutex_, so they are joined without it.
  for (std::thread& thread : threads) thread.join();
}

}  // namespace slotmesh::admin
