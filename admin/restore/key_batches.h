// KeyBatches gathers the keys of one database at a time, and hands each batch to a ClusterWriter.
//
// Thread-compatible. The destination writes one batch while the caller gathers the next.
#ifndef SLOTMESH_ADMIN_RESTORE_KEY_BATCHES_H_
#define SLOTMESH_ADMIN_RESTORE_KEY_BATCHES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/functional/function_ref.h"
#include "admin/import/import.h"
#include "admin/planning/copy_forecast.h"
#include "admin/writer/writer.h"
#include "node/keyspace/entry.h"

namespace slotmesh::admin {

// FAILED_PRECONDITION if the entry's value is too large for the destination. Changes nothing.
absl::Status CheckValueSize(ClusterWriter& writer, int database, const node::Entry& entry);

// The entry as a pool of one key.
KeyPool PoolOfEntry(const node::Entry& entry);

class KeyBatches {
 public:
  using GoOn = absl::FunctionRef<bool(const ImportProgress&)>;

  // A batch ends at whichever of these it reaches first.
  static constexpr size_t kKeysMax = 4000;
  static constexpr size_t kBytesMax = 4 << 20;

  // Borrows `writer` and `go_on`, which it calls after each batch. `keys` is the expected total.
  KeyBatches(ClusterWriter& writer, WriteAction action, uint64_t keys, GoOn go_on)
      : writer_(&writer), action_(action), go_on_(go_on), progress_{.keys = keys, .copying = 1} {}

  // Short strings go by SET, which the destination must allow besides RESTORE, or by MSET if it
  // allows that.
  void set_sends_text() { sends_text_ = true; }

  // Both return the writer's errors, or CANCELLED if `go_on` is false before the last key.
  absl::Status Add(int database, const node::Entry& entry,
                   std::optional<slots::Slot> hash_slot = std::nullopt);
  absl::Status Flush();  // Returns when the cluster has all keys so far.
  // As Add. If the key turns out to exist, adds the entry's size to the replaced bytes of
  // `arrival`, which may be null. REQUIRES: the action is kLookUp.
  absl::Status LookUp(int database, const node::Entry& entry, std::optional<slots::Slot> hash_slot,
                      Arrival* arrival);
  // Hands the next keys to `writer`, which it borrows instead. Flushes if that is another one.
  absl::Status SwitchTo(ClusterWriter& writer);

  // The keys that the cluster had already, and the first of them. kReplace does not find out.
  uint64_t existing() const { return existing_; }
  const std::string& first_existing() const { return first_existing_; }

 private:
  // Waits for the batch that is under way.
  absl::Status Await();
  // Waits for the last batch, and starts the next.
  absl::Status Send();
  absl::Status AddLarge(int database, const node::Entry& entry);
  WriteOptions Options();
  // Counts the `keys` of a write that has ended, or adds the progress to its error.
  absl::Status Account(const absl::Status& written, size_t keys);

  ClusterWriter* writer_;
  const WriteAction action_;
  const GoOn go_on_;
  bool sends_text_ = false;
  ImportProgress progress_;
  // The two vectors of states take turns and keep their strings, so a small key allocates nothing.
  std::vector<KeyState> states_;
  size_t gathered_ = 0;  // The number of states_ in use, and their size.
  size_t bytes_ = 0;
  uint64_t existing_ = 0;
  std::string first_existing_;
  // The states of the batch that is under way, their number, and the keys that it finds.
  std::vector<KeyState> sent_states_;
  size_t sent_ = 0;
  std::vector<std::string> found_;
  // The tally and the size of each key that LookUp has added to the batch.
  absl::flat_hash_map<std::string, std::pair<Arrival*, uint64_t>> measured_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_KEY_BATCHES_H_
