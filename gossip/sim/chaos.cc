#include "gossip/sim/chaos.h"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include "slots/base/check.h"

namespace slotmesh::sim {

ChaosOptions ChaosOptions::For(absl::Duration node_timeout) {
  ChaosOptions options;
  options.duration_mean = node_timeout;
  options.duration_max = 5 * node_timeout;
  options.slow_sync_max = node_timeout / 2;
  options.bad_links.slow_delay = 2 * node_timeout;
  return options;
}

Chaos::Chaos(Hosts& hosts, Links& links, const ChaosOptions& options)
    : hosts_(hosts),
      links_(links),
      options_(options),
      usual_links_(links.faults()),
      random_(hosts.scheduler().random().Fork(0xca05)) {}

void Chaos::AddDisk(HostIndex host, SimDisk& disk) {
  disks_.push_back({host, &disk, disk.faults()});
}

absl::Duration Chaos::DrawTime(absl::Duration mean, absl::Duration most) {
  const double ns =
      -std::log1p(-random_.Fraction()) * static_cast<double>(absl::ToInt64Nanoseconds(mean));
  return std::min(most, absl::Nanoseconds(static_cast<int64_t>(ns)));
}

void Chaos::Begin() {
  ++round_;
  ScheduleNext();
}

void Chaos::ScheduleNext() {
  const absl::Duration wait = DrawTime(options_.interval_mean, options_.interval_mean * 10);
  hosts_.scheduler().After(wait, [this, round = round_] {
    if (round != round_) return;
    Inject(Draw());
    ScheduleNext();
  });
}

Chaos::Fault Chaos::Draw() {
  const std::pair<Fault, int> weights[] = {
      {Fault::kCrash, options_.crash_weight},
      {Fault::kPause, options_.pause_weight},
      {Fault::kPartition, options_.partition_weight},
      {Fault::kOneWay, options_.one_way_partition_weight},
      {Fault::kBridge, options_.bridge_weight},
      {Fault::kIsolate, options_.isolate_weight},
      {Fault::kBadLinks, options_.bad_links_weight},
      {Fault::kDrift, options_.drift_weight},
      {Fault::kFullDisk, disks_.empty() ? 0 : options_.full_disk_weight},
      {Fault::kSlowDisk, disks_.empty() ? 0 : options_.slow_disk_weight},
  };
  int sum = 0;
  for (const auto& [fault, weight] : weights) sum += weight;
  CHECK_GT(sum, 0);
  int drawn = static_cast<int>(random_.Below(sum));
  for (const auto& [fault, weight] : weights) {
    if (drawn < weight) return fault;
    drawn -= weight;
  }
  return Fault::kCrash;
}

int Chaos::DownCount() const {
  int count = 0;
  for (HostIndex i = 0; i < hosts_.size(); ++i) count += !hosts_.IsRunning(i);
  return count;
}

void Chaos::EndLater(Scheduler::Action end) {
  const absl::Duration time = DrawTime(options_.duration_mean, options_.duration_max);
  hosts_.scheduler().After(time, [this, round = round_, end = std::move(end)]() mutable {
    if (round == round_) end();
  });
}

void Chaos::HealCutLater() {
  EndLater([this, cut = ++cut_] {
    if (cut == cut_) links_.HealAll();
  });
}

void Chaos::Inject(Fault fault) {
  ++faults_;
  const HostIndex host = static_cast<HostIndex>(random_.Below(hosts_.size()));
  hosts_.scheduler().Trace(static_cast<uint64_t>(fault), host);
  switch (fault) {
    case Fault::kCrash:
    case Fault::kPause:
      return Stop(fault, host);
    case Fault::kPartition:
    case Fault::kOneWay:
    case Fault::kBridge:
      return Partition(fault);
    case Fault::kIsolate:
      links_.Isolate(host, hosts_.size());
      return HealCutLater();
    case Fault::kBadLinks:
      return WorsenLinks();
    case Fault::kDrift: {
      const int64_t most = options_.drift_ppm_max;
      hosts_.clock(host).SetDrift(hosts_.scheduler().now(),
                                  static_cast<int64_t>(random_.Below(2 * most + 1)) - most);
      return;
    }
    case Fault::kFullDisk:
    case Fault::kSlowDisk:
      return WorsenDisks(fault, host);
  }
}

void Chaos::Stop(Fault fault, HostIndex host) {
  if (!hosts_.IsRunning(host) || DownCount() >= options_.down_max) return;
  if (fault == Fault::kPause) {
    hosts_.Pause(host);
    return EndLater([this, host] { hosts_.Resume(host); });
  }
  if (!options_.may_crash(host)) return;
  hosts_.Crash(host);
  if (random_.Percent(options_.clock_jump_percent)) {
    const absl::Duration by = UpTo(options_.clock_jump_max);
    hosts_.clock(host).Jump(hosts_.scheduler().now(), random_.Percent(50) ? by : -by);
  }
  EndLater([this, host] { hosts_.Start(host); });
}

void Chaos::Partition(Fault fault) {
  std::vector<HostIndex> sides[2];
  const auto bridge = static_cast<HostIndex>(random_.Below(hosts_.size()));
  for (HostIndex i = 0; i < hosts_.size(); ++i) {
    if (fault != Fault::kBridge || i != bridge) sides[random_.Below(2)].push_back(i);
  }
  if (fault == Fault::kOneWay) {
    links_.PartitionOneWay(sides[0], sides[1]);
  } else {
    links_.Partition(sides[0], sides[1]);
  }
  HealCutLater();
}

void Chaos::WorsenLinks() {
  LinkFaults faults = options_.bad_links;
  faults.ordered = usual_links_.ordered;
  faults.loss_percent *= random_.Fraction();
  faults.duplicate_percent *= random_.Fraction();
  faults.slow_percent *= random_.Fraction();
  faults.slow_delay = UpTo(faults.slow_delay);
  links_.SetFaults(faults);
  EndLater([this] { links_.SetFaults(usual_links_); });
}

void Chaos::WorsenDisks(Fault fault, HostIndex host) {
  for (const Disk& disk : disks_) {
    if (disk.host != host) continue;
    DiskFaults faults = disk.usual;
    if (fault == Fault::kFullDisk) {
      faults.capacity_bytes = disk.disk->used_bytes() + random_.Below(2000);
    } else {
      faults.sync_delay_max = UpTo(options_.slow_sync_max);
    }
    disk.disk->SetFaults(faults);
    EndLater([disk] { disk.disk->SetFaults(disk.usual); });
  }
}

void Chaos::HealLinks() {
  ++round_;
  links_.HealAll();
  links_.SetFaults(usual_links_);
  for (const Disk& disk : disks_) disk.disk->SetFaults(disk.usual);
  for (HostIndex i = 0; i < hosts_.size(); ++i) hosts_.Resume(i);
}

void Chaos::Heal() {
  HealLinks();
  for (HostIndex i = 0; i < hosts_.size(); ++i) hosts_.Start(i);
}

}  // namespace slotmesh::sim
