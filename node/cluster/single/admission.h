// Decides whether a request of the single port runs on this node now.
//
// Every obstacle that a later map or lease may remove gives RefusalCode::kRelay. The relay then
// retries the request, on this node if need be, so clients never see a routing error. Engine thread
// only. A request that passes causes no allocation unless it names further databases.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_ADMISSION_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_ADMISSION_H_

#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/cluster/single/catalog.h"
#include "node/dispatch/request_checks.h"
#include "slots/base/posted_tasks.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class Admission {
 public:
  Admission(ClusterState& state, Engine& engine, const Catalog& catalog)
      : state_(state), engine_(engine), catalog_(catalog) {}

  // Gives the keyspace the records of a new picture, and announces new databases. A database is
  // served only once all live members know it. Otherwise a member could answer a read as if the
  // database were empty, after another member has acknowledged a write to it.
  void OnPicture();

  // True once after a tracking client has read a database that did not exist. No owner knows which
  // keys that client has cached.
  bool TakeTrackedAbsent() { return std::exchange(tracked_absent_, false); }

  // SinglePort documents these methods.
  Verdict Admit(Request& request);
  bool Owns(int index) const;
  bool HasCurrentKeys(int index) const;
  absl::StatusOr<int> FindHere(const Client& client, int number);
  absl::StatusOr<std::vector<int>> FindAllHere(const Client& client);

 private:
  Verdict AdmitAbsent(const Request& request);
  Verdict AdmitSlot(Request& request, slots::Slot slot);
  Verdict AdmitNamed(Request& request);

  ClusterState& state_;
  Engine& engine_;
  const Catalog& catalog_;
  std::vector<slots::WholeDatabase> records_;  // Of the last picture.
  slots::SlotSet announced_;
  bool tracked_absent_ = false;  // A tracking client has read a database that does not exist.
  Lifetime lifetime_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_ADMISSION_H_
