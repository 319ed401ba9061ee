// ControlSim: the thread that performs a process's writes, on disks that may be slow or full.
#include <algorithm>

#include "node/cluster/control/testing/control_sim.h"

namespace slotmesh::node {
namespace {

constexpr absl::Duration kDiskPoll = absl::Milliseconds(100);

}  // namespace

void ControlSim::FillDisk(int host, bool full) {
  for (sim::SimDisk* disk : DisksOf(host)) {
    disk->SetFaults(full ? sim::DiskFaults{.capacity_bytes = 0} : sim::DiskFaults());
  }
}

void ControlSim::DieOfDisk(int host) {
  DieSoon(host, absl::Milliseconds(random_.Below(3000)));
  Engine& engine = processes_[host]->engine;
  engine.lease.Set(engine.picture->lease_tenure, 0);
  hosts_.Pause(host);
}

void ControlSim::TakeWrites(int host) {
  Process& process = *processes_[host];
  process.backlog.Add(process.queue.Take());
  if (process.writing != nullptr || process.backlog.Next() == nullptr) return;
  process.writing = process.backlog.Next();
  const absl::Duration pause =
      process.writing->is_sync() ? ledger_disks_[host]->DrawSyncDelay() : absl::ZeroDuration();
  hosts_.After(host, pause, [this, host] { Write(host, hosts_.LocalNow(host)); });
}

void ControlSim::Write(int host, absl::Time begun) {
  Process& process = *processes_[host];
  const DiskWrite& write = *process.writing;
  const absl::Duration left = begun + slow_disks_[host] - hosts_.LocalNow(host);
  if (write.is_sync() && left > absl::Milliseconds(1)) {
    hosts_.After(host, std::min(left, kDiskPoll), [this, host, begun] { Write(host, begun); });
    return;
  }
  const absl::Status status = write.Run();
  if (absl::IsAborted(status)) return DieOfDisk(host);  // See CrashAtDiskCall.
  if (absl::IsResourceExhausted(status)) {
    hosts_.After(host, kDiskPoll, [this, host] {
      processes_[host]->backlog.Retry();
      TakeWrites(host);
    });
  } else if (!status.ok()) {
    return Finding(host, status.ToString());
  }
  process.writing = nullptr;
  if (process.backlog.Finish(write, status)) Step(host, process.backlog.written());
  TakeWrites(host);
}

}  // namespace slotmesh::node
