#include "node/member/lasting_faults.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>

#include "node/cluster/driver/node_folders.h"
#include "node/cluster/link/rotated_secret.h"
#include "node/engine/memory_limit.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

using admin::Symptom;

constexpr int64_t kFileCheckMillis = 1000;
// A replica acknowledges once a second, at the next tick of a timer that may be as slow as that.
constexpr int64_t kAckOverdueMillis = 2200;

bool IsPathGone(const std::string& path) {
  struct stat status {};
  return stat(path.c_str(), &status) != 0 && errno == ENOENT;
}

bool HasFullDatabase(const Engine& engine) {
  if (engine.memory_limit == nullptr) return false;
  for (const int index : engine.keyspace.whole_indexes()) {
    if (engine.memory_limit->DatabaseState(index) == MemoryLimit::State::kFull) return true;
  }
  return false;
}

// A replica of an older release does not say who it is, so it may be any of them.
bool IsHeardBy(const std::vector<Replica*>& connected, const slots::NodeId& id, int64_t now_ms) {
  return std::ranges::any_of(connected, [&](const Replica* replica) {
    const slots::NodeId& named = replica->options().node;
    return (named == id || named.is_zero()) &&
           (replica->state() != Replica::State::kOnline ||
            now_ms - replica->last_ack_ms() < kAckOverdueMillis);
  });
}

}  // namespace

LastingFaults::LastingFaults(const HealthSources& sources)
    : sources_(sources),
      ledger_folder_(FindNodeFolders(sources.engine.config.cluster_config_file).ledger) {}

void LastingFaults::Note(Symptom symptom, bool present) {
  if (present) {
    present_since_ms_.try_emplace(symptom, now_ms_);
  } else {
    present_since_ms_.erase(symptom);
  }
}

bool LastingFaults::HasLasted(int64_t since_ms) const {
  return now_ms_ - since_ms >= sources_.engine.config.cluster_node_timeout;
}

void LastingFaults::Tick() {
  const Engine& engine = sources_.engine;
  const ClusterState& state = sources_.state;
  const ClusterPicture& picture = state.picture();
  const int64_t now_ns = engine.clock.MonotonicNanos();
  now_ms_ = now_ns / kNanosPerMilli;
  const bool loaded = !engine.loading.active;
  const bool leads_shard = engine.role->ServesSlots() && engine.role->GivesCopies();
  // A busy engine takes up no picture, so its lease may be of a tenure that it does not know.
  const bool current = engine.script == nullptr;
  Note(Symptom::kNoLease, loaded && current && leads_shard && !state.HasLease(now_ns));
  Note(Symptom::kNoMajority, !picture.has_majority);
  Note(Symptom::kConfigBehind, picture.config.behind);
  Note(Symptom::kSecretRotating,
       !RotatedSecret::For(picture.config, engine.config.cluster_secret).other().empty());
  Note(Symptom::kSlotsFenced, !state.fenced().empty());
  const slots::ShardInfo* const shard = picture.Shown().ShardOf(state.self_id());
  const bool is_replica = shard != nullptr && shard->primary != state.self_id();
  Note(Symptom::kLinkDown, loaded && is_replica && sources_.replication.link() == nullptr);
  Note(Symptom::kDatabaseFull, leads_shard && HasFullDatabase(engine));
  InspectClients();
  InspectFiles();
  InspectReplicas();
}

// Clients come and go, so a node that refuses some of them is not at its limit at every tick.
void LastingFaults::InspectClients() {
  const Engine& engine = sources_.engine;
  const uint64_t rejected = engine.stats.connections_rejected;
  if (std::exchange(rejected_connections_, rejected) < rejected) {
    refuses_until_ms_ = now_ms_ + engine.config.cluster_node_timeout / 2;
  }
  const bool at_limit = sources_.clients.size() >= static_cast<size_t>(engine.config.maxclients);
  const bool refuses = now_ms_ < refuses_until_ms_ && IsNearClientLimit(engine, sources_.clients);
  Note(Symptom::kClientsFull, at_limit || refuses);
  const Pause::Kind pause = ClientPauseOf(engine);
  Note(Symptom::kWritesPaused, pause != Pause::Kind::kNone);
  Note(Symptom::kAllPaused, pause == Pause::Kind::kAll);
}

void LastingFaults::InspectFiles() {
  if (now_ms_ < next_file_check_ms_ || sources_.engine.loading.active) return;
  next_file_check_ms_ = now_ms_ + kFileCheckMillis;
  const Config& config = sources_.engine.config;
  const AofStatus aof = sources_.files.StatusOfAof();
  Note(Symptom::kAofGone,
       aof.on && !aof.beginning &&
           IsPathGone(StrCat(config.appenddirname, "/", config.appendfilename, ".manifest")));
  const PersistenceStatus rdb = sources_.files.Status();
  const bool has_rdb = !aof.on && sources_.files.has_save_points() && rdb.last_background_ok &&
                       !rdb.saving && rdb.saves + rdb.keys_loaded > 0;
  Note(Symptom::kRdbGone, has_rdb && IsPathGone(config.dbfilename));
  Note(Symptom::kClusterFilesGone,
       IsPathGone(ledger_folder_) || IsPathGone(StrCat(config.cluster_config_file, ".record")));
}

void LastingFaults::InspectReplicas() {
  const ClusterState& state = sources_.state;
  const std::map<Process, int64_t> before = std::exchange(silent_since_ms_, {});
  if (!state.IsPrimary() || state.self_shard()->replicas.empty()) return;
  const std::vector<Replica*> connected = sources_.replication.replicas().List();
  for (const slots::NodeId& id : state.self_shard()->replicas) {
    if (!state.IsUp(id) || IsHeardBy(connected, id, sources_.engine.now_ms)) continue;
    const Process process(id, state.picture().decided->BootOf(id));
    const auto known = before.find(process);
    silent_since_ms_[process] = known == before.end() ? now_ms_ : known->second;
  }
}

void LastingFaults::AddTo(admin::HealthReport* report) const {
  for (const auto& [symptom, since_ms] : present_since_ms_) {
    report->Set(symptom, HasLasted(since_ms));
  }
  for (const auto& [process, since_ms] : silent_since_ms_) {
    if (report->silent_replicas.size() == admin::HealthReport::kSilentReplicasMax) return;
    if (HasLasted(since_ms)) report->silent_replicas.push_back(process.first);
  }
}

}  // namespace slotmesh::node
