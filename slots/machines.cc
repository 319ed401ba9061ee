#include "slots/machines.h"

#include <utility>

#include "slots/encoding.h"

namespace slotmesh::slots {

MachineId MachineNamed(std::string_view name) {
  return name.empty() ? 0 : static_cast<uint32_t>(Checksum(name)) | 1;
}

// An address counts as a name, so a container can name the host whose address other members have.
MachineId Machines::Of(const NodeInfo& member) const {
  const MachineId machine = Reported(member.id);
  return machine != 0 ? machine : MachineNamed(member.ip);
}

MachineId Machines::Reported(const NodeId& member) const {
  if (reported_ == nullptr) return 0;
  const auto found = reported_->find(member);
  return found == reported_->end() ? 0 : found->second;
}

void Machines::Set(const NodeId& member, MachineId machine) {
  if (Reported(member) == machine) return;
  ByMember changed = reported_ == nullptr ? ByMember() : *reported_;
  changed.erase(member);
  if (machine != 0) changed.emplace(member, machine);
  reported_ = changed.empty() ? nullptr : std::make_shared<const ByMember>(std::move(changed));
}

}  // namespace slotmesh::slots
