// Gathers the keys of one database at a time, and hands them to a ClusterWriter in batches.
//
// Thread-compatible. A call blocks while the cluster takes a batch.
#ifndef SLOTMESH_ADMIN_RESTORE_KEY_BATCHES_H_
#define SLOTMESH_ADMIN_RESTORE_KEY_BATCHES_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "admin/import/import.h"
#include "admin/import/writer.h"
#include "node/keyspace/entry.h"

namespace slotmesh::admin {

class KeyBatches {
 public:
  using GoOn = absl::FunctionRef<bool(const ImportProgress&)>;

  // A batch ends at whichever of these it reaches first.
  static constexpr size_t kKeysMax = 1000;
  static constexpr size_t kBytesMax = 8 << 20;

  // Borrows `writer` and `go_on`, which it calls after each batch. `keys` is the expected total.
  KeyBatches(ClusterWriter& writer, ClusterWriter::Action action, uint64_t keys, GoOn go_on)
      : writer_(writer), action_(action), go_on_(go_on), progress_{.keys = keys, .copying = 1} {}

  // Both return the writer's errors, or CANCELLED if `go_on` is false before the last key. The key
  // gets `expiry` in place of the entry's.
  absl::Status Add(int database, const node::Entry& entry, node::UnixMillis expiry);
  absl::Status Flush();

  // The keys that the cluster had already, and the first of them. kReplace does not find out.
  uint64_t existing() const { return existing_; }
  const std::string& first_existing() const { return first_existing_; }

 private:
  ClusterWriter& writer_;
  const ClusterWriter::Action action_;
  const GoOn go_on_;
  ImportProgress progress_;
  std::vector<KeyState> states_;
  size_t bytes_ = 0;  // Of states_.
  uint64_t existing_ = 0;
  std::string first_existing_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_KEY_BATCHES_H_
