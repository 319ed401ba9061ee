#include "admin/import/destination_capacity.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "admin/import/evictions.h"
#include "admin/resp/backup_calls.h"
#include "slots/database_text.h"

namespace slotmesh::admin {

InfoFields InfoOrEmpty(const OpenConnection& open, const HostPort& server, int database) {
  absl::StatusOr<RespClient> client = open(server);
  if (!client.ok()) return {};
  if (database != 0 && !StatusOfReply(server, client->Ask({"SELECT", absl::StrCat(database)})).ok())
    return {};
  const absl::StatusOr<node::ReplyValue> info = client->Ask({"INFO"});
  return StatusOfReply(server, info).ok() ? ParseInfoFields(info->text) : InfoFields();
}

DestinationCapacity::DestinationCapacity(const ClusterWriter::Environment& destination)
    : destination_(destination), by_hash_slot_(slots::kSlotCount) {
  const absl::StatusOr<CopySide> side = CopySide::Open(destination.member, destination.open);
  if (!side.ok()) return;
  single_port_ = side->kind() == CopySide::Kind::kWholeDatabases;
  if (single_port_) return;
  for (const CopySide::Part& part : side->parts()) {
    CopyReceiver& receiver = ReceiverOf(part);
    part.slots.HashSlots().ForEach([&](slots::Slot slot) { by_hash_slot_[slot] = &receiver; });
  }
}

CopyReceiver& DestinationCapacity::ReceiverOf(const CopySide::Part& part) {
  const auto [known, is_new] = receivers_.try_emplace(part.name());
  if (is_new) {
    known->second = CopyReceiver::OfInfo(
        part.name(), InfoOrEmpty(destination_.open, part.server, part.whole_database.value_or(0)),
        part.whole_database);
  }
  return known->second;
}

Arrival* DestinationCapacity::ArrivalAt(int database, slots::Slot hash_slot) {
  CopyReceiver*& receiver = single_port_ ? by_database_[database] : by_hash_slot_[hash_slot];
  // The databases of a single port are not known in advance, so each is looked up at its first key.
  if (single_port_ && receiver == nullptr)
    receiver = &ReceiverOf({.server = destination_.member, .whole_database = database});
  if (receiver == nullptr || !receiver->may_evict()) return nullptr;
  return &receiver->arrivals[NodeMemory::kHashSlots];
}

Arrival* DestinationCapacity::ArrivalAt(const slots::WholeDatabase& database,
                                        const std::optional<HostPort>& owner) {
  CopyReceiver* receiver = &ReceiverOf({.server = owner.value_or(destination_.member)});
  // The database's node is not chosen yet, so a stand-in without a limit takes its place. It has
  // the eviction policy of the member that was asked.
  if (!owner.has_value()) {
    const CopyReceiver alone{slots::Describe(database.name),
                             {.limit = {0, receiver->memory.limit.policy}}};
    receiver = &receivers_.try_emplace(alone.name, alone).first->second;
  }
  if (!receiver->may_evict() && database.limit == slots::DatabaseLimit()) return nullptr;
  Arrival& arrival = receiver->arrivals[database.slot];
  arrival.pool.limit = database.limit;
  return &arrival;
}

bool DestinationCapacity::MayEvict(const std::set<int>& databases) {
  // On a single port, these calls add the owners of the databases to receivers_.
  for (const int database : databases) ArrivalAt(database, 0);
  return std::ranges::any_of(receivers_, [](const auto& one) { return one.second.may_evict(); });
}

bool DestinationCapacity::EvictsAnyway() const {
  return std::ranges::any_of(receivers_, [](const auto& one) { return one.second.evicts_anyway; });
}

// Behind a single port, the evicted keys may be a neighbour's.
absl::Status DestinationCapacity::CheckOutcome(uint64_t copied, uint64_t evicted) const {
  if (single_port_ || EvictsAnyway() || evicted <= copied / 100) return absl::OkStatus();
  return absl::ResourceExhaustedError("all keys were written, but " + DescribeEvictions(evicted));
}

std::string DestinationCapacity::Forecast() const {
  std::vector<Overflow> overflows;
  overflows.reserve(receivers_.size());
  for (const auto& [name, receiver] : receivers_) overflows.push_back(receiver.Forecast());
  return DescribeEvictedKeys(overflows);
}

}  // namespace slotmesh::admin
