// KeyBatches gathers the keys of one database at a time, and hands each batch to a KeySink.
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

// The calls by which keys reach a destination. Those without a comment are ClusterWriter's.
class KeySink {
 public:
  virtual ~KeySink() = default;

  virtual absl::Status Start(absl::Span<KeyState> states, const WriteOptions& options) = 0;
  virtual absl::Status Finish() = 0;
  virtual absl::Status WriteLarge(const KeyState& state, const EncodedValue& value,
                                  const WriteOptions& options) = 0;
  virtual absl::StatusOr<bool> IsEmpty(int database) = 0;
  // FAILED_PRECONDITION if the entry's value is too large for the destination. Changes nothing.
  virtual absl::Status CheckValueSize(int database, const node::Entry& entry) = 0;
};

// The KeySink of a running cluster or server.
class WriterSink final : public KeySink {
 public:
  explicit WriterSink(ClusterWriter::Environment environment) : writer_(std::move(environment)) {}

  ClusterWriter& writer() { return writer_; }

  absl::Status Start(absl::Span<KeyState> states, const WriteOptions& options) override {
    return writer_.Start(states, options);
  }
  absl::Status Finish() override { return writer_.Finish(); }
  absl::Status WriteLarge(const KeyState& state, const EncodedValue& value,
                          const WriteOptions& options) override {
    return writer_.WriteLarge(state, value, options);
  }
  absl::StatusOr<bool> IsEmpty(int database) override { return writer_.IsEmpty(database); }
  absl::Status CheckValueSize(int database, const node::Entry& entry) override;

 private:
  ClusterWriter writer_;
};

// The entry as a pool of one key, which also takes `index_bytes` in search indexes.
KeyPool PoolOfEntry(const node::Entry& entry, uint64_t index_bytes);

class KeyBatches {
 public:
  // Shows the progress. Returns false if the user has interrupted the work.
  using OnProgress = absl::FunctionRef<bool(const ImportProgress&)>;

  // A batch ends at whichever of these it reaches first.
  static constexpr size_t kKeysMax = 4000;
  static constexpr size_t kBytesMax = 4 << 20;

  // Borrows `sink` and `go_on`, which it calls after each batch. `keys` is the expected total.
  KeyBatches(KeySink& sink, WriteAction action, uint64_t keys, OnProgress go_on)
      : sink_(&sink), action_(action), go_on_(go_on), progress_{.keys = keys, .copying = 1} {}

  // Short strings go by SET, which the destination must allow besides RESTORE, or by MSET if it
  // allows that.
  void set_sends_text() { sends_text_ = true; }

  // Both return the sink's errors, or CANCELLED if `go_on` is false before the last key.
  absl::Status Add(int database, const node::Entry& entry,
                   std::optional<slots::Slot> hash_slot = std::nullopt);
  absl::Status Flush();  // Returns when the cluster has all keys so far.
  // As Add. If the key turns out to exist, adds the entry's size and `index_bytes` to the replaced
  // bytes of `arrival`, which may be null. REQUIRES: the action is kLookUp.
  absl::Status LookUp(int database, const node::Entry& entry, std::optional<slots::Slot> hash_slot,
                      Arrival* arrival, uint64_t index_bytes);
  // Hands the next keys to `sink`, which it borrows instead. Flushes if that is another one.
  absl::Status SwitchTo(KeySink& sink);

  // The keys that the cluster had already, and the first of them. kReplace does not find out.
  uint64_t existing() const { return existing_; }
  const std::string& first_existing() const { return first_existing_; }

 private:
  struct Measured {
    Arrival* arrival = nullptr;
    uint64_t bytes = 0;
  };

  // Waits for the batch that is under way.
  absl::Status Await();
  // Waits for the last batch, and starts the next.
  absl::Status Send();
  absl::Status AddLarge(int database, const node::Entry& entry);
  WriteOptions Options();
  // Counts the `keys` of a write that has ended, or adds the progress to its error.
  absl::Status Account(const absl::Status& written, size_t keys);
  absl::Status WithProgress(const absl::Status& error) const;
  absl::Status Interruption() const;

  KeySink* sink_;
  const WriteAction action_;
  const OnProgress go_on_;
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
  absl::flat_hash_map<std::string, Measured> measured_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_KEY_BATCHES_H_
