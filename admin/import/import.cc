#include "admin/import/import.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"
#include "admin/import/identity.h"
#include "admin/import/library_copy.h"
#include "admin/import/shard_copy.h"
#include "admin/import/source.h"
#include "admin/import/source_map.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kLookInterval = absl::Milliseconds(200);  // At the copies.
constexpr absl::Duration kMapInterval = absl::Seconds(1);
constexpr absl::Duration kLibraryInterval = absl::Seconds(5);  // Each look reads all their code.
// How long no server of the source may answer.
constexpr absl::Duration kPatience = absl::Minutes(1);

// All copies, each with its thread, and which slots are whose to copy.
class Copies {
 public:
  explicit Copies(const ImportOptions& options)
      : options_(options), map_(options.source, options.open_source) {
    shared_.replace = options.replace;
    shared_.hand_over = [this](const HostPort& server, std::vector<std::string> keys) {
      return HandOver(server, std::move(keys));
    };
    shared_.slots_of = [this](const ShardCopy& copy) {
      absl::MutexLock lock(&mutex_);
      return SlotsOf(copy);
    };
  }
  ~Copies() { Stop(); }

  // Notes changes of every primary from now on, and says how many keys there are.
  absl::StatusOr<uint64_t> Begin(bool clustered);
  // Begins to copy.
  void Run();
  // Follows the source's map. *moved: some slots have new owners, who copy them. For a single
  // port: another database has keys now, and its copy has started.
  absl::Status FollowMap(bool* moved);
  void Report(ImportProgress* progress);
  // Of a copy; the first.
  absl::Status failure() {
    absl::MutexLock lock(&mutex_);
    return failure_;
  }
  // What has changed until now is copied, and what moves meanwhile.
  absl::Status Finish(absl::FunctionRef<void()> report);
  void Stop();
  // The primaries of the source. The server that the user has named is first, if it is one.
  std::vector<HostPort> Primaries() const;
  // The databases that are copied so far.
  const std::set<int>& databases() const { return databases_; }

 private:
  struct Worker {
    std::unique_ptr<ShardCopy> copy;
    slots::SlotSet slots;     // That the copy is to have.
    slots::SlotSet arriving;  // Key by key.
    std::thread thread;
  };

  // A server of the source, or one database of a single port.
  struct Part {
    HostPort server;
    slots::SlotSet slots;
    std::optional<int> only;
    std::unique_ptr<Source> source;  // Null: the copy opens it.
  };

  absl::Status FindParts();
  // `probes`: fails if a database does not answer, instead of leaving it out.
  absl::StatusOr<std::vector<int>> WholeDatabases(bool probes) const;
  Worker& Add(Part part, bool scans) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  slots::SlotSet SlotsOf(const ShardCopy& copy) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Worker& WorkerFor(const HostPort& server) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Start(Worker& worker, bool scans) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  absl::Status HandOver(const HostPort& server, std::vector<std::string> keys);
  bool Take(const SourceMap::Shard& shard) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool AllFinished(int round);

  const ImportOptions& options_;
  SourceMap map_;
  ImportShared shared_;
  std::vector<Part> parts_;  // Until Run().
  std::set<int> databases_;
  std::optional<absl::Time> silent_since_;  // No server tells the map.

  absl::Mutex mutex_;
  std::vector<std::unique_ptr<Worker>> workers_ ABSL_GUARDED_BY(mutex_);
  uint64_t handed_ ABSL_GUARDED_BY(mutex_) = 0;  // How often keys were.
  absl::Status failure_ ABSL_GUARDED_BY(mutex_);
};

absl::StatusOr<std::vector<int>> Copies::WholeDatabases(bool probes) const {
  absl::StatusOr<RespClient> client = options_.open_source(options_.source);
  if (!client.ok()) return client.status();
  return probes ? ProbeDatabases(*client) : ListDatabases(*client);
}

absl::Status Copies::FindParts() {
  if (options_.from_single_port) {
    const absl::StatusOr<std::vector<int>> databases = WholeDatabases(/*probes=*/true);
    if (!databases.ok()) return databases.status();
    for (const int database : *databases) {
      parts_.push_back({options_.source, slots::SlotSet::All(), database});
    }
    return absl::OkStatus();
  }
  databases_.insert(0);
  if (!shared_.clustered) {
    parts_.push_back({.server = options_.source});
    return absl::OkStatus();
  }
  if (absl::Status refreshed = map_.Refresh(); !refreshed.ok()) return refreshed;
  for (const auto& [name, shard] : map_.shards()) {
    if (!shard.slots.empty()) parts_.push_back({.server = shard.server, .slots = shard.slots});
  }
  return absl::OkStatus();
}

absl::StatusOr<uint64_t> Copies::Begin(bool clustered) {
  shared_.clustered = clustered;
  if (const absl::Status found = FindParts(); !found.ok()) return found;
  uint64_t keys = 0;
  for (Part& part : parts_) {
    absl::StatusOr<std::unique_ptr<Source>> source =
        Source::Open(part.server, options_.open_source, part.only);
    if (!source.ok()) return source.status();
    const absl::StatusOr<uint64_t> count = (*source)->CountKeys();
    if (!count.ok()) return count.status();
    keys += *count;
    const absl::StatusOr<std::vector<int>> databases = (*source)->Databases();
    if (!databases.ok()) return databases.status();
    databases_.insert(databases->begin(), databases->end());
    part.source = *std::move(source);
  }
  return keys;
}

std::vector<HostPort> Copies::Primaries() const {
  if (!shared_.clustered) return {options_.source};
  std::vector<HostPort> primaries;
  for (const auto& [name, shard] : map_.shards()) {
    if (shard.slots.empty()) continue;
    const bool named = name == ToText(options_.source);
    primaries.insert(named ? primaries.begin() : primaries.end(), shard.server);
  }
  return primaries;
}

void Copies::Run() {
  absl::MutexLock lock(&mutex_);
  for (Part& part : std::exchange(parts_, {})) Add(std::move(part), /*scans=*/true);
}

Copies::Worker& Copies::Add(Part part, bool scans) {
  Worker& worker = *workers_.emplace_back(std::make_unique<Worker>());
  worker.slots = part.slots;
  worker.copy = std::make_unique<ShardCopy>(part.server, part.only, std::move(part.source),
                                            options_.open_source, options_.cluster, shared_);
  Start(worker, scans);
  return worker;
}

void Copies::Start(Worker& worker, bool scans) {
  worker.thread = std::thread([this, scans, copy = worker.copy.get()] {
    const absl::Status status = copy->Run(scans);
    if (status.ok()) return;
    absl::MutexLock lock(&mutex_);
    if (failure_.ok()) failure_ = status;
    shared_.ends = true;
  });
}

slots::SlotSet Copies::SlotsOf(const ShardCopy& copy) const {
  for (const std::unique_ptr<Worker>& worker : workers_) {
    if (worker->copy.get() == &copy) return worker->slots | worker->arriving;
  }
  return {};
}

// One that has ended was of a server that had lost its slots.
Copies::Worker& Copies::WorkerFor(const HostPort& server) {
  for (const std::unique_ptr<Worker>& worker : workers_) {
    if (!worker->copy->ended() && ToText(worker->copy->address()) == ToText(server)) return *worker;
  }
  return Add({.server = server}, /*scans=*/false);
}

absl::Status Copies::HandOver(const HostPort& server, std::vector<std::string> keys) {
  absl::MutexLock lock(&mutex_);
  if (shared_.ends) return absl::OkStatus();
  ++handed_;
  WorkerFor(server).copy->Hand(std::move(keys));
  return absl::OkStatus();
}

// What is new of this server's slots is copied by its copy, behind that of the owner before.
bool Copies::Take(const SourceMap::Shard& shard) {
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

absl::Status Copies::FollowMap(bool* moved) {
  *moved = false;
  if (!shared_.clustered && !options_.from_single_port) return absl::OkStatus();
  const absl::Time now = options_.cluster.now();
  absl::StatusOr<std::vector<int>> whole = std::vector<int>();
  if (options_.from_single_port) whole = WholeDatabases(/*probes=*/shared_.round > 0);
  if (const absl::Status refreshed = shared_.clustered ? map_.Refresh() : whole.status();
      !refreshed.ok()) {
    if (!silent_since_.has_value()) silent_since_ = now;
    return now - *silent_since_ > kPatience ? refreshed : absl::OkStatus();
  }
  silent_since_.reset();
  absl::MutexLock lock(&mutex_);
  for (const auto& [name, shard] : map_.shards()) *moved = Take(shard) || *moved;
  for (const int database : *whole) {
    if (!databases_.insert(database).second) continue;
    Add({options_.source, slots::SlotSet::All(), database}, /*scans=*/false);
    *moved = true;
  }
  return absl::OkStatus();
}

void Copies::Report(ImportProgress* progress) {
  absl::MutexLock lock(&mutex_);
  progress->copied = shared_.copied;
  progress->changed = shared_.changed;
  progress->copied_plainly = shared_.copied_plainly;
  progress->copying = 0;
  progress->behind = 0;
  for (const std::unique_ptr<Worker>& worker : workers_) {
    if (worker->copy->copying()) ++progress->copying;
    progress->behind += worker->copy->behind();
  }
}

bool Copies::AllFinished(int round) {
  absl::MutexLock lock(&mutex_);
  return std::all_of(workers_.begin(), workers_.end(), [&](const std::unique_ptr<Worker>& worker) {
    return worker->copy->finished(round);
  });
}

absl::Status Copies::Finish(absl::FunctionRef<void()> report) {
  bool settled = false;
  uint64_t handed = 0;
  while (!settled) {
    const int round = ++shared_.round;
    bool moved = false;
    // A copy whose server is gone ends when the map has given its slots to another one.
    for (bool finished = false; !finished;) {
      options_.cluster.sleep(kLookInterval);
      report();
      if (shared_.ends) return failure();
      finished = AllFinished(round);
      bool some = false;
      if (const absl::Status followed = FollowMap(&some); !followed.ok()) return followed;
      moved = moved || some;
    }
    absl::MutexLock lock(&mutex_);
    settled = !moved && handed_ == handed && !silent_since_.has_value();
    handed = handed_;
  }
  return absl::OkStatus();
}

void Copies::Stop() {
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

// Adds the databases in which the target of an export has keys. The source may create any of them
// later, and its copy would then remove these keys.
absl::Status AddTargetDatabases(const ImportOptions& options,
                                const std::vector<HostPort>& primaries, std::set<int>* databases) {
  for (const HostPort& primary : primaries) {
    absl::StatusOr<RespClient> client = options.cluster.open(primary);
    if (!client.ok()) return client.status();
    const absl::StatusOr<std::vector<int>> listed = ListDatabases(*client);
    if (!listed.ok()) return About(primary, listed.status());
    databases->insert(listed->begin(), listed->end());
  }
  return absl::OkStatus();
}

absl::Status Prepare(const ImportOptions& options, const Routes& routes, RespClient& source,
                     std::set<int> databases) {
  ClusterWriter writer(options.cluster);
  const absl::StatusOr<std::vector<HostPort>> primaries = writer.Primaries();
  if (!primaries.ok()) return primaries.status();
  if (options.from_single_port) {
    absl::Status checked = CheckOtherCluster(source, options.cluster.member, options.cluster.open,
                                             options.cluster.now());
    if (checked.ok()) checked = AddTargetDatabases(options, *primaries, &databases);
    if (!checked.ok()) return checked;
  }
  std::vector<HostPort> sources = routes.primaries;
  sources.push_back(options.source);
  std::vector<HostPort> targets = *primaries;
  targets.push_back(options.cluster.member);
  const absl::Status apart =
      CheckApart(sources, options.open_source, targets, options.cluster.open);
  if (!apart.ok()) return apart;
  return writer.CheckRoom(databases, options.replace);
}

absl::Status SyncLibraries(const ImportOptions& options, const Copies& copies,
                           LibraryCopy& libraries, ImportProgress* progress) {
  if (progress->skips_libraries) return absl::OkStatus();
  const std::vector<HostPort> primaries = copies.Primaries();
  if (primaries.empty()) return absl::UnavailableError("no server of the source has slots");
  absl::StatusOr<SourceLibraries> source = ReadSourceLibraries(primaries, options.open_source);
  if (!source.ok()) return source.status();
  progress->disputed_libraries = std::move(source->disputed);
  return libraries.Sync(source->texts);
}

// Retries for kPatience, because a primary of either side may be failing over.
absl::Status FinishLibraries(const ImportOptions& options, Copies& copies, LibraryCopy& libraries,
                             ImportProgress* progress) {
  const absl::Time end = options.cluster.now() + kPatience;
  while (copies.failure().ok()) {
    absl::Status synced = SyncLibraries(options, copies, libraries, progress);
    if (synced.ok() || absl::IsFailedPrecondition(synced) || options.cluster.now() > end) {
      return synced;
    }
    options.cluster.sleep(kLookInterval);
    bool moved = false;
    if (absl::Status followed = copies.FollowMap(&moved); !followed.ok()) return followed;
  }
  return copies.failure();
}

}  // namespace

absl::Status Import(const ImportOptions& options,
                    absl::FunctionRef<bool(const ImportProgress&)> go_on) {
  absl::StatusOr<RespClient> client = options.open_source(options.source);
  if (!client.ok()) return client.status();
  const absl::StatusOr<Routes> routes = ReadRoutes(*client, options.source);
  if (!routes.ok()) return routes.status();
  if (options.from_single_port && routes->clustered) {
    return absl::InvalidArgumentError(absl::StrCat(
        ToText(options.source), " is not a single port: give a node's single port as --node"));
  }
  Copies copies(options);
  ImportProgress progress;
  const absl::StatusOr<uint64_t> keys = copies.Begin(routes->clustered);
  if (!keys.ok()) return keys.status();
  LibraryCopy libraries(options.cluster, options.replace);
  progress.skips_libraries = DeniesLibraries(*client);
  absl::Status ready = Prepare(options, *routes, *client, copies.databases());
  if (ready.ok()) ready = SyncLibraries(options, copies, libraries, &progress);
  if (!ready.ok()) return ready;
  progress.keys = *keys;
  progress.copying = 1;
  bool goes_on = go_on(progress);
  copies.Run();
  absl::Time map_at = options.cluster.now();
  absl::Time libraries_at = map_at;
  while (goes_on && copies.failure().ok()) {
    options.cluster.sleep(kLookInterval);
    if (const absl::Time now = options.cluster.now(); now - map_at >= kMapInterval) {
      bool moved = false;
      if (const absl::Status followed = copies.FollowMap(&moved); !followed.ok()) return followed;
      map_at = now;
    }
    if (options.cluster.now() - libraries_at >= kLibraryInterval) {
      // The next look, or FinishLibraries(), makes up for any other error.
      absl::Status synced = SyncLibraries(options, copies, libraries, &progress);
      if (absl::IsFailedPrecondition(synced)) return synced;
      libraries_at = options.cluster.now();
    }
    copies.Report(&progress);
    goes_on = go_on(progress);
  }
  // The keys get their last changes even if a library cannot be copied.
  const absl::Status synced = FinishLibraries(options, copies, libraries, &progress);
  absl::Status done = copies.Finish([&] {
    copies.Report(&progress);
    (void)go_on(progress);
  });
  done.Update(synced);
  copies.Stop();
  copies.Report(&progress);
  (void)go_on(progress);
  return copies.failure().ok() ? done : copies.failure();
}

}  // namespace slotmesh::admin
