// A cluster in memory, for the tests of administration and of the command line.
//
// Thread-safe. Nodes of `reachable` can be met; a move takes `polls_per_move` looks at it.
#ifndef SLOTMESH_ADMIN_VIEW_TESTING_FAKE_CONTROL_H_
#define SLOTMESH_ADMIN_VIEW_TESTING_FAKE_CONTROL_H_

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "admin/view/cluster_control.h"
#include "admin/view/testing/test_maps.h"
#include "slots/ledger/voter_placement.h"
#include "slots/ledger/voter_policy.h"

namespace slotmesh::admin {

class FakeControl : public ClusterControl {
 public:
  explicit FakeControl(slots::SlotMapData data) : data_(std::move(data)) {}

  absl::StatusOr<ClusterView> View() override {
    absl::MutexLock lock(&mu_);
    if (!view_error_.ok()) return view_error_;
    ClusterView view{.myself = TestNode(1), .map = TestMap(data_)};
    view.ok = view.map->assigned_slots() == slots::kSlotCount;
    if (!view.ok) view.reason = "not all slots are assigned";
    for (const slots::NodeInfo& node : data_.nodes) {
      NodeState state{.id = node.id, .map_sequence = data_.version.sequence};
      const uint64_t number = node.port - 6999;
      state.report = {.version = "0.2.0",
                      .keys = 1000 * number,
                      .memory_bytes = 1'500'000 * number,
                      .clients = 5,
                      .commands_per_second = 1234};
      if (node.id == view.myself) state.report->leader_term = 3;
      state.report->Set(Symptom::kNewLeader, new_leader_views_ > 0);
      state.measured = true;
      state.heard_ago = absl::Milliseconds(350);
      if (std::count(copied_.begin(), copied_.end(), node.id) > 0) state.replication_offset = 100;
      if (const auto health = health_.find(node.id); health != health_.end())
        state.health = health->second;
      view.nodes.push_back(state);
    }
    std::sort(view.nodes.begin(), view.nodes.end(),
              [](const NodeState& a, const NodeState& b) { return a.id < b.id; });
    for (auto& [id, move] : moves_) {
      if (move.stage == MoveStage::kCopying) view.moves.push_back(move);
    }
    view.databases = databases_;
    view.namespaces = namespaces_;
    new_leader_views_ = std::max(0, new_leader_views_ - 1);
    view.ledger = {.leader = TestNode(1), .term = 3, .index = 42};
    return view;
  }

  absl::Status Failover(bool force, bool, absl::Duration) override {
    absl::MutexLock lock(&mu_);
    for (slots::ShardInfo& shard : data_.shards) {
      const auto self = std::find(shard.replicas.begin(), shard.replicas.end(), TestNode(1));
      if (self == shard.replicas.end()) continue;
      if (health_.contains(shard.primary) && !force) {
        return absl::FailedPreconditionError("Master is down or failed");
      }
      if (new_leader_views_ > 0 && !force) return absl::InternalError("writes would pause");
      if (keeps_primary_) return absl::OkStatus();
      std::swap(*self, shard.primary);
      shard.in_sync = {TestNode(1)};
      ++data_.version.sequence;
    }
    return absl::OkStatus();
  }

  absl::StatusOr<slots::NodeId> AcceptEmpty(bool, absl::Duration) override {
    return slots::NodeId();
  }

  absl::Status GiveUpShard(const slots::NodeId& primary, absl::Duration) override {
    absl::MutexLock lock(&mu_);
    for (slots::ShardInfo& shard : data_.shards) {
      if (shard.primary != primary) continue;
      std::erase_if(data_.nodes, [&](const slots::NodeInfo& node) {
        return node.shard == shard.id && node.id != primary;
      });
      shard.replicas.clear();
      const slots::SlotSet databases = std::exchange(shard.slots, {}).WholeSlots();
      Shard(TestShard(1)).slots |= databases;
    }
    return absl::OkStatus();
  }

  absl::StatusOr<Holdings> HoldingsOf(const slots::NodeId& node) override {
    absl::MutexLock lock(&mu_);
    if (std::ranges::count(silent_, node) > 0) return absl::UnavailableError("connection refused");
    return holdings_[node.is_zero() ? TestNode(1) : node];
  }

  absl::StatusOr<MoveTotals> TotalsOf(const std::string& id, const slots::NodeId& source) override {
    absl::MutexLock lock(&mu_);
    const MoveState& move = moves_[id];
    if (source != Shard(move.from).primary) return absl::NotFoundError("no such move");
    const auto count = static_cast<uint64_t>(move.slots.count());
    return MoveTotals{10 * count, 1000 * count};
  }

  // The first shard counts as the one with the least load.
  absl::Status CreateDatabase(const slots::DatabaseName& name, const slots::DatabaseLimit& limit,
                              const slots::ShardId& shard, absl::Duration) override {
    absl::MutexLock lock(&mu_);
    databases_.push_back({next_whole_slot_, name, limit});
    Shard(shard.is_zero() ? data_.shards[0].id : shard).slots.Add(next_whole_slot_++);
    return absl::OkStatus();
  }
  absl::Status LimitDatabase(const slots::WholeDatabase& database, absl::Duration) override {
    absl::MutexLock lock(&mu_);
    *std::ranges::find(databases_, database.slot, &slots::WholeDatabase::slot) = database;
    return absl::OkStatus();
  }
  absl::Status DeleteDatabase(const slots::WholeDatabase& database, absl::Duration) override {
    absl::MutexLock lock(&mu_);
    std::erase(databases_, database);
    for (slots::ShardInfo& shard : data_.shards) shard.slots.Remove(database.slot);
    return absl::OkStatus();
  }
  absl::Status ChangeNamespace(const slots::UserNamespace& record, bool remove,
                               absl::Duration) override {
    absl::MutexLock lock(&mu_);
    std::erase_if(namespaces_,
                  [&](const slots::UserNamespace& old) { return old.user == record.user; });
    if (!remove) namespaces_.push_back(record);
    return absl::OkStatus();
  }
  absl::StatusOr<bool> HasUser(const std::string& name) override { return name != "misspelt"; }
  // Each key of a database has 1000 bytes.
  absl::StatusOr<DataSizes> SizesOf(const slots::NodeId& node) override {
    absl::MutexLock lock(&mu_);
    DataSizes sizes;
    for (const slots::ShardInfo& shard : data_.shards) {
      if (shard.primary != (node.is_zero() ? TestNode(1) : node)) continue;
      sizes.hash_slot_bytes = bytes_per_hash_slot_ * shard.slots.HashSlots().count();
      for (const slots::WholeDatabase& database : databases_) {
        const uint64_t bytes = database_bytes_[database.name.number];
        if (bytes == 0 || !shard.slots.Contains(database.slot)) continue;
        sizes.databases.push_back({database.slot, bytes / 1000, bytes});
      }
    }
    return sizes;
  }

  // Each primary reports its slots among `slot_loads_`, and all of `notable_keys_`.
  absl::StatusOr<MemberAnswers> AskAboutLoad(const LoadQuestion& question) override {
    absl::MutexLock lock(&mu_);
    MemberAnswers answers;
    for (const slots::ShardInfo& shard : data_.shards) {
      if (shard.primary == silent_about_load_) continue;
      SlotLoads loads{.samples_requests = true, .maxmemory_bytes = maxmemory_[shard.primary]};
      for (const auto& [slot, load] : slot_loads_) {
        if (!shard.slots.Contains(slot)) continue;
        loads.slots.emplace_back(load).slot = slot;
        loads.memory_bytes += load.bytes;
      }
      const bool names_keys = question.kind == LoadQuestion::Kind::kNotableKeys;
      answers.push_back({shard.primary.ToHex(), names_keys ? EncodeReport(KeyReport{notable_keys_})
                                                           : EncodeReport(loads)});
    }
    return answers;
  }

  absl::StatusOr<LibrariesState> Libraries() override {
    absl::MutexLock lock(&mu_);
    return libraries_;
  }
  absl::StatusOr<std::vector<ModuleState>> Modules() override {
    return std::vector<ModuleState>{{"bloom", 20604, "/lib/bloom.so"}, {"search", 21005, "/s.so"}};
  }
  // A text's first line is the library's name.
  absl::StatusOr<std::string> LoadLibrary(const std::string& whole, bool replace,
                                          absl::Duration) override {
    absl::MutexLock lock(&mu_);
    const std::string text = whole.substr(0, whole.find('\n'));
    const auto found = FindLibrary(text);
    if (found != libraries_.libraries.end() && !replace) {
      return absl::FailedPreconditionError("Library '" + text + "' already exists");
    }
    if (found != libraries_.libraries.end()) libraries_.libraries.erase(found);
    LibraryState library{.name = text, .version = ++libraries_.version, .bytes = text.size()};
    library.digest = library.here = std::string(40, static_cast<char>('0' + library.version % 10));
    library.functions = {"f"};
    libraries_.libraries.push_back(library);
    return text;
  }
  absl::Status DeleteLibrary(const std::string& name, absl::Duration) override {
    absl::MutexLock lock(&mu_);
    const auto found = FindLibrary(name);
    if (found == libraries_.libraries.end()) return absl::NotFoundError("Library not found");
    libraries_.libraries.erase(found);
    ++libraries_.version;
    return absl::OkStatus();
  }

  absl::Status Meet(const std::string& host, uint16_t port, uint16_t bus_port,
                    absl::Duration) override {
    absl::MutexLock lock(&mu_);
    if (unavailable_ > 0) {
      --unavailable_;
      return absl::UnavailableError("connection refused");
    }
    const auto node = std::find_if(reachable_.begin(), reachable_.end(),
                                   [&](const slots::NodeInfo& each) { return each.port == port; });
    if (node == reachable_.end() || bus_port != node->bus_port)
      return absl::FailedPreconditionError("it owns keys");
    const auto known =
        std::find_if(data_.nodes.begin(), data_.nodes.end(),
                     [&](const slots::NodeInfo& each) { return each.id == node->id; });
    if (known != data_.nodes.end()) return absl::OkStatus();
    data_.nodes.push_back(*node);
    data_.shards.push_back({.id = node->shard, .primary = node->id, .in_sync = {node->id}});
    data_.shards.back().slots = joining_slots_[node->id];
    ++data_.version.sequence;
    return absl::OkStatus();
  }

  absl::Status CloseBus(absl::Duration) override {
    absl::MutexLock lock(&mu_);
    closed_members_ = data_.nodes.size();
    return closing_;
  }

  absl::Status Forget(const slots::NodeId& id, absl::Duration) override {
    absl::MutexLock lock(&mu_);
    std::erase_if(data_.nodes, [&](const slots::NodeInfo& node) { return node.id == id; });
    std::erase_if(data_.shards, [&](const slots::ShardInfo& shard) { return shard.primary == id; });
    for (slots::ShardInfo& shard : data_.shards) std::erase(shard.replicas, id);
    return absl::OkStatus();
  }

  absl::Status AssignSlots(
      const std::vector<std::pair<slots::ShardId, slots::SlotSet>>& assignments,
      absl::Duration) override {
    absl::MutexLock lock(&mu_);
    if (std::exchange(fail_assignment_, false)) return absl::UnavailableError("no leader");
    for (const auto& [id, slots] : assignments) Shard(id).slots |= slots;
    ChooseVoters();
    return absl::OkStatus();
  }

  absl::Status AssignReplicas(
      const std::vector<std::pair<slots::NodeId, slots::ShardId>>& assignments,
      absl::Duration) override {
    absl::MutexLock lock(&mu_);
    for (const auto& assignment : assignments) {
      const slots::NodeId& node = assignment.first;
      const slots::ShardId& shard = assignment.second;
      std::erase_if(data_.shards, [&](const slots::ShardInfo& own) { return own.primary == node; });
      for (slots::ShardInfo& old : data_.shards) std::erase(old.replicas, node);
      for (slots::NodeInfo& info : data_.nodes) {
        if (info.id == node) info.shard = shard;
      }
      Shard(shard).replicas.push_back(node);
      copied_.push_back(node);
      ++data_.version.sequence;
    }
    return absl::OkStatus();
  }

  absl::StatusOr<std::string> StartMove(const slots::ShardId& from, const slots::ShardId& to,
                                        const slots::SlotSet& slots, absl::Duration) override {
    absl::MutexLock lock(&mu_);
    if (unavailable_ > 0) {
      --unavailable_;
      return absl::UnavailableError("no leader");
    }
    if (restarting_ > 0) {
      --restarting_;
      return absl::AbortedError("the primary does not lead its shard yet");
    }
    const std::string id = std::to_string(moves_.size() + 1);
    moves_[id] = {.id = id, .from = from, .to = to, .slots = slots, .stage = MoveStage::kCopying};
    polls_left_[id] = polls_per_move_;
    return id;
  }

  absl::StatusOr<MoveState> FindMove(const std::string& id) override {
    absl::MutexLock lock(&mu_);
    if (forget_moves_ && polls_left_[id] == 0) return absl::NotFoundError("no such move");
    MoveState& move = moves_[id];
    move.keys = 10 * move.slots.count();
    move.bytes = 1000 * move.slots.count();
    if (move.stage != MoveStage::kCopying || polls_left_[id]-- > 0) return move;
    polls_left_[id] = 0;
    if (static_cast<int>(moves_.size()) == abort_move_) {
      move.stage = MoveStage::kAborted;
      move.error = "FLUSHALL during the move";
      return move;
    }
    move.stage = MoveStage::kCommitted;
    Shard(move.from).slots -= move.slots;
    Shard(move.to).slots |= move.slots;
    ++data_.version.sequence;
    return move;
  }

  absl::Status CancelMove(const std::string& id, absl::Duration) override {
    absl::MutexLock lock(&mu_);
    moves_[id].stage = MoveStage::kAborted;
    moves_[id].error = "cancelled";
    return absl::OkStatus();
  }

  std::vector<LogEntry> Logs(uint64_t after, size_t limit) override {
    absl::MutexLock lock(&mu_);
    std::vector<LogEntry> entries;
    for (const LogEntry& entry : logs_) {
      if (entry.number > after) entries.push_back(entry);
    }
    if (entries.size() > limit)
      entries.erase(entries.begin(), entries.end() - static_cast<int64_t>(limit));
    return entries;
  }

  // What the tests set and look at; not while calls are running.
  slots::ShardInfo& Shard(const slots::ShardId& id) {
    return *std::find_if(data_.shards.begin(), data_.shards.end(),
                         [&](const slots::ShardInfo& shard) { return shard.id == id; });
  }
  slots::SlotMapData data_;
  LibrariesState libraries_{.clustered = true};
  std::vector<slots::NodeInfo> reachable_;
  std::map<slots::NodeId, slots::SlotSet> joining_slots_;  // That nodes bring along.
  std::map<slots::NodeId, NodeHealth> health_;
  std::map<slots::NodeId, Holdings> holdings_;
  std::vector<slots::NodeId> silent_;  // HoldingsOf() fails for these, whatever their health.
  std::vector<slots::WholeDatabase> databases_;
  std::vector<slots::UserNamespace> namespaces_;
  std::map<uint32_t, uint64_t> database_bytes_;  // By number.
  uint64_t bytes_per_hash_slot_ = 0;
  std::map<slots::Slot, SlotLoad> slot_loads_;
  std::vector<KeyLoad> notable_keys_;
  std::map<slots::NodeId, uint64_t> maxmemory_;
  slots::NodeId silent_about_load_;
  std::map<std::string, MoveState> moves_;
  std::map<std::string, int> polls_left_;
  std::vector<LogEntry> logs_;
  std::vector<slots::NodeId> copied_;  // Replicas that have their primary's data.
  absl::Status closing_;               // The outcome of CloseBus.
  size_t closed_members_ = 0;          // The number of members at the last CloseBus.
  int polls_per_move_ = 2;
  int abort_move_ = 0;  // The move of this number is aborted.
  absl::Status view_error_;
  int unavailable_ = 0;       // So many calls fail first.
  int restarting_ = 0;        // So many moves cannot begin, behind those.
  int new_leader_views_ = 0;  // So many views show a leader that is new.
  bool forget_moves_ = false;
  bool fail_assignment_ = false;  // The next assignment of slots fails.
  bool keeps_primary_ = false;    // A primary that is asked to make way does not.

 private:
  // As the ledger's leader does once the shards have their slots.
  void ChooseVoters() {
    ledger::VoterPlacement::Nodes members;
    for (const slots::NodeInfo& node : data_.nodes) members.insert(node.id);
    const size_t wanted = ledger::WantedVoters(data_, members.size(), /*fixed_voters=*/0);
    const ledger::VoterPlacement placement(data_, /*machines=*/{}, members, wanted);
    ledger::VoterPlacement::Nodes voters;
    while (voters.size() < wanted) voters.insert(*placement.BestAddition(voters));
    for (slots::NodeInfo& node : data_.nodes) node.voter = voters.contains(node.id);
  }

  std::vector<LibraryState>::iterator FindLibrary(const std::string& name) {
    return std::find_if(libraries_.libraries.begin(), libraries_.libraries.end(),
                        [&](const LibraryState& library) { return library.name == name; });
  }

  absl::Mutex mu_;
  slots::Slot next_whole_slot_ = slots::kSlotCount;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_TESTING_FAKE_CONTROL_H_
