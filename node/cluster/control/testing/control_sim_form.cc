// A simulated cluster that is there from the start: its nodes find on their disks what a cluster
// that was stopped has left. To form one of a thousand nodes by MEETs takes longer than what is to
// be seen of it.
#include <algorithm>

#include "node/cluster/control/testing/control_sim.h"
#include "slots/ledger/state.h"

namespace slotmesh::node {

ledger::View ControlSim::FormedView(const std::vector<slots::NodeId>& ids, const slots::LogId& log,
                                    sim::Random& random) const {
  const int shards = (members() + options_.shard_size - 1) / options_.shard_size;
  ledger::View view;
  view.map.version = {log, 1, 1};
  view.map.current_epoch = static_cast<slots::Epoch>(shards);
  view.created = absl::UnixEpoch() + absl::Hours(1);
  for (int number = 0; number < shards; ++number) {
    slots::ShardInfo shard;
    shard.id = slots::ShardId::Random(random);
    shard.epoch = static_cast<slots::Epoch>(number) + 1;
    shard.in_sync_version = 1;
    const int first = number * slots::kSlotCount / shards;
    const int end = (number + 1) * slots::kSlotCount / shards;
    shard.slots =
        slots::SlotSet::Of(static_cast<slots::Slot>(first), static_cast<slots::Slot>(end - 1));
    ledger::InSyncSet set{shard.id, {}};
    const int last = std::min(members(), (number + 1) * options_.shard_size);
    for (int host = number * options_.shard_size; host < last; ++host) {
      slots::NodeInfo info = InfoOf(host);
      info.id = ids[host];
      info.shard = shard.id;
      info.voter = host < options_.voters;
      const ledger::NodeBoot process{info.id, static_cast<slots::BootId>(host) + 1};
      if (host % options_.shard_size == 0) {
        shard.primary = process.node;
        shard.primary_boot = process.boot;
      } else {
        shard.replicas.push_back(process.node);
      }
      if (info.voter) view.voters.push_back(info.id);
      set.members.push_back(process);
      view.members.push_back(process);
      view.map.nodes.push_back(std::move(info));
    }
    std::sort(set.members.begin(), set.members.end());
    for (const ledger::NodeBoot& member : set.members) shard.in_sync.push_back(member.node);
    view.in_sync.push_back(std::move(set));
    view.map.shards.push_back(std::move(shard));
  }
  const auto by_id = [](const auto& a, const auto& b) { return a.id < b.id; };
  std::sort(view.map.nodes.begin(), view.map.nodes.end(), by_id);
  std::sort(view.map.shards.begin(), view.map.shards.end(), by_id);
  std::sort(view.members.begin(), view.members.end());
  std::sort(view.voters.begin(), view.voters.end());
  std::sort(
      view.in_sync.begin(), view.in_sync.end(),
      [](const ledger::InSyncSet& a, const ledger::InSyncSet& b) { return a.shard < b.shard; });
  return view;
}

void ControlSim::Form() {
  sim::Random random = scheduler_.random().Fork(0xf0);
  const slots::LogId log = slots::LogId::Random(random);
  std::vector<slots::NodeId> ids;
  for (int host = 0; host < members(); ++host) ids.push_back(slots::NodeId::Random(random));
  auto snapshot = std::make_shared<ledger::Snapshot>();
  snapshot->index = snapshot->term = 1;
  snapshot->data =
      ledger::State::Of(std::make_shared<ledger::View>(FormedView(ids, log, random))).Serialize();
  NodeRecord record;
  record.log = log;
  record.begun = true;
  record.member_since = 1;
  for (int host = 0; host < options_.voters; ++host) {
    record.peers.push_back({ids[host], AddressOf(host)});
    snapshot->configuration.voters.push_back({static_cast<ledger::ServerId>(host) + 1, ids[host]});
  }
  for (int host = 0; host < members(); ++host) {
    record.id = ids[host];
    FormHost(host, record, static_cast<ledger::ServerId>(host) + 1,
             host < options_.voters ? snapshot : nullptr);
  }
}

void ControlSim::FormHost(int host, const NodeRecord& record, ledger::ServerId server,
                          const ledger::SnapshotPtr& snapshot) {
  ledger::SimLogDisk file_disk(*file_disks_[host]);
  ledger::SimLogDisk ledger_disk(*ledger_disks_[host]);
  ledger::FileStorage storage(ledger_disk);
  absl::Status status = MakeNodeFile(file_disk, "nodes.conf")->Save(record);
  if (status.ok()) status = storage.Load().status();
  if (status.ok()) status = storage.Initialize(server, record.log);
  if (status.ok() && snapshot != nullptr) {
    ledger::Persist persist;
    persist.id = 1;
    persist.hard.term = snapshot->term;
    persist.snapshot = snapshot;
    status = storage.Write(persist);
  }
  if (!status.ok()) Finding(host, status.ToString());
}

}  // namespace slotmesh::node
