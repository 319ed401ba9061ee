#include "admin/planning/primary_balance.h"

#include <algorithm>
#include <deque>
#include <map>

namespace slotmesh::admin {
namespace {

struct MachineRoles {
  // The numbers of primaries a node at which the machine would lose one, and gain one.
  double surplus() const { return (static_cast<double>(led.size()) - 0.5) / nodes; }
  double room() const { return (static_cast<double>(led.size()) + 0.5) / nodes; }

  int nodes = 0;
  std::vector<size_t> led;  // The shards whose primary it has.
  // The state of the search.
  bool visited = false;
  const MachineRoles* reached_from = nullptr;
  HandOverTo reached_by;
};

using RolesByMachine = std::map<slots::MachineId, MachineRoles>;

// A lone primary without slots has no role yet, and does not count.
RolesByMachine CountRoles(const RoleLayout& layout) {
  RolesByMachine machines;
  for (size_t i = 0; i < layout.shards.size(); ++i) {
    const ShardMembers& shard = layout.shards[i];
    if (!shard.has_slots && shard.members.size() < 2) continue;
    for (const size_t member : shard.members) ++machines[layout.places[member].machine].nodes;
    machines[layout.places[shard.members.front()].machine].led.push_back(i);
  }
  return machines;
}

// Searches breadth first, and returns the emptiest machine that `start` reaches. It skips machines
// that a fuller start has reached in vain.
const MachineRoles* EmptiestReachable(const RoleLayout& layout, RolesByMachine& machines,
                                      MachineRoles& start) {
  const MachineRoles* emptiest = &start;
  start.visited = true;
  for (std::deque<const MachineRoles*> queue = {&start}; !queue.empty(); queue.pop_front()) {
    const MachineRoles* const from = queue.front();
    if (from->room() < emptiest->room()) emptiest = from;
    for (const size_t shard : from->led) {
      if (layout.shards[shard].keeps_primary) continue;
      for (const size_t member : layout.shards[shard].members) {
        MachineRoles& next = machines[layout.places[member].machine];
        if (next.visited || layout.places[member].standby) continue;
        next.visited = true;
        next.reached_from = from;
        next.reached_by = {shard, member};
        queue.push_back(&next);
      }
    }
  }
  return emptiest;
}

}  // namespace

std::vector<HandOverTo> FindEveningChain(const RoleLayout& layout) {
  RolesByMachine machines = CountRoles(layout);
  std::vector<MachineRoles*> fullest_first;
  for (auto& [id, machine] : machines) fullest_first.push_back(&machine);
  std::ranges::stable_sort(fullest_first, std::greater<>(), &MachineRoles::surplus);
  for (MachineRoles* const start : fullest_first) {
    if (start->visited) continue;
    const MachineRoles* end = EmptiestReachable(layout, machines, *start);
    if (end->room() >= start->surplus()) continue;
    std::vector<HandOverTo> chain;
    for (; end != start; end = end->reached_from) chain.push_back(end->reached_by);
    return chain;
  }
  return {};
}

}  // namespace slotmesh::admin
