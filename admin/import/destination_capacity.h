// A destination with an eviction policy accepts every write, and makes room by deleting other keys.
// DestinationCapacity adds up what a copy would write to each part of the destination, and predicts
// those evictions before the first write (admin/planning/copy_forecast.h).
//
// Blocking and thread-compatible. It writes nothing. A server that denies INFO, or does not answer,
// counts as one without a limit.
#ifndef SLOTMESH_ADMIN_IMPORT_DESTINATION_CAPACITY_H_
#define SLOTMESH_ADMIN_IMPORT_DESTINATION_CAPACITY_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "admin/import/copy_side.h"
#include "admin/planning/copy_forecast.h"
#include "admin/resp/resp_client.h"
#include "admin/writer/writer.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {

// The server's INFO after selecting `database`. Empty on any error.
InfoFields InfoOrEmpty(const OpenConnection& open, const HostPort& server, int database = 0);

class DestinationCapacity {
 public:
  // Borrows `destination`.
  explicit DestinationCapacity(const ClusterWriter::Environment& destination);

  // These two return the tally for a key, which lives as long as this object. It is null if no
  // limit can cause evictions there.
  Arrival* ArrivalAt(int database, slots::Slot hash_slot);
  // For a cluster's ordinary port. Without an `owner`, only the database's own limit counts.
  Arrival* ArrivalAt(const slots::WholeDatabase& database, const std::optional<HostPort>& owner);

  bool MayEvict(const std::set<int>& databases);
  // True if a part that was asked for is a full cache already.
  bool EvictsAnyway() const;
  // As DescribeEvictedKeys().
  std::string Forecast() const;
  // For a finished copy whose forecast had no evictions. Fails if `evicted` exceeds 1% of `copied`.
  absl::Status CheckOutcome(uint64_t copied, uint64_t evicted) const;

 private:
  CopyReceiver& ReceiverOf(const CopySide::Part& part);

  const ClusterWriter::Environment& destination_;
  bool single_port_ = false;
  std::map<std::string, CopyReceiver> receivers_;  // By name.
  std::vector<CopyReceiver*> by_hash_slot_;
  std::map<int, CopyReceiver*> by_database_;  // Behind a single port.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_DESTINATION_CAPACITY_H_
