// The receiver of a snapshot's entries (snapshots.h). Engine thread only.
#ifndef SLOTMESH_NODE_SNAPSHOT_SNAPSHOT_CONSUMER_H_
#define SLOTMESH_NODE_SNAPSHOT_SNAPSHOT_CONSUMER_H_

#include <cstdint>
#include <functional>

#include "node/keyspace/entry.h"
#include "node/snapshot/child_encoder.h"

namespace slotmesh::node {

// One key of a snapshot.
struct SnapshotItem {
  int database;  // Its number when the walk began.
  int slot;
  // As it was at the cut, expiry included. A key whose expiry has passed is handed out too. Valid
  // during the call.
  const Entry& entry;
};

// The methods may run within a command, and must not change the keyspace.
class SnapshotConsumer {
 public:
  virtual ~SnapshotConsumer() = default;

  // Cannot refuse or block, because a write may be waiting for it.
  virtual void OnEntry(const SnapshotItem& item) = 0;
  // If true, the walk calls OnPart until that returns true. Other entries, also big ones, may reach
  // OnEntry in between.
  virtual bool TakesInParts(const Entry& /*entry*/) const { return false; }
  virtual bool OnPart(const SnapshotItem& item) { return OnEntry(item), true; }
  // False pauses the walk's steps. Writes still hand out the entries that they change.
  virtual bool WantsMore() const { return true; }
  // If true, the key that is being read is handed out first, as if it were about to change.
  virtual bool NeedsReadKey() const { return false; }
  // The buffered bytes that writes have forced on the consumer.
  virtual uint64_t surplus_bytes() const { return 0; }

  // --- Children. A consumer must override these if its walk can fork. ---

  // Runs in the child of a handover, which has no other thread. Encodes the entries of
  // SnapshotWalk::ForEachUnsaved.
  virtual void EncodeRest(ChildEncoder::Send /*send*/) {}
  // Runs in the parent after that fork. From now on, only OnEncoded brings entries.
  virtual void OnHandedOver() {}
  // The output of a child. Before a handover, whole entries may reach OnEntry between any pieces.
  virtual void OnEncoded(EncodedPiece&& /*piece*/) {}
  // Returns a function, for any thread, that makes the owner call SnapshotWalk::Step soon.
  virtual std::function<void()> MakeWaker() {
    return [] {};
  }
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SNAPSHOT_SNAPSHOT_CONSUMER_H_
