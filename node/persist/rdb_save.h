// A keyspace on its way into an RDB file: the walk, the encoding on the engine thread, the thread
// that writes.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_PERSIST_RDB_SAVE_H_
#define SLOTMESH_NODE_PERSIST_RDB_SAVE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/persist/rdb_file_writer.h"
#include "node/persist/rdb_output_thread.h"
#include "node/persist/snapshot_writer.h"
#include "node/snapshot/snapshots.h"

namespace slotmesh::node {

// As Redis 7.2 names itself: what readers take as the writer's version (redis-ver).
inline constexpr std::string_view kRdbWriter = "7.2.4";

// Of the files that are written.
enum class SnapshotForm : uint8_t {
  kRdb,        // For RdbFileFor::kAnybody.
  kRedisRdb,   // For RdbFileFor::kRedis.
  kValkeyRdb,  // For RdbFileFor::kValkey9.
  kCommands,
};

// For what the keyspace holds now: kRdb becomes kValkeyRdb if fields of hashes expire, whose form
// servers take from such files alone. Key metadata needs kRedisRdb, because Valkey's files use its
// opcode otherwise.
SnapshotForm FittingForm(const Keyspace& keyspace, const ModuleValues* modules, SnapshotForm wanted,
                         const DatabaseNumbers& only = {});

struct SaveOptions {
  SnapshotForm form = SnapshotForm::kRdb;
  bool keys = true;  // False: the notes are all.
  // If not empty, the file has only the keys of these whole databases, and no modules' own data.
  DatabaseNumbers only = {};
  std::optional<slots::SlotSet> slots = {};  // If set, an RdbSave has only the keys of these.
  ModuleValues* modules = nullptr;           // Null if the node has no module support.
  // If set, a child process writes all keys of an RdbSave, and calls this before and after them.
  // The first call's changes reach the file, but clients never see them.
  std::function<void(bool ended)> announce_in_child = nullptr;
  RdbOutputThread::Options output;
  AccessNotes access;  // In RDB only.
  // A value of at least this weight (WeightOf) is written in parts of about `part_bytes`.
  size_t big_weight = kBigWeight;
  // So is a string of at least so many bytes, uncompressed then.
  size_t big_string_bytes = 16 << 20;
  size_t part_bytes = 4096;
};

// In slices, as it is at the start (BGSAVE). Borrows the snapshots, which outlive it. Going away
// before the end gives the file up.
class RdbSave : private SnapshotConsumer {
 public:
  // UNAVAILABLE if a walk over some of the keys is running; the file is left to the caller then.
  // `on_idle`: see RdbOutputThread.
  static absl::StatusOr<std::unique_ptr<RdbSave>> Start(Snapshots& snapshots,
                                                        std::unique_ptr<OutputFile>& file,
                                                        const RdbNotes& notes,
                                                        const SaveOptions& options,
                                                        std::function<void()> on_idle);
  ~RdbSave() override;

  // Encodes until `out_of_time` says so or the thread has enough to do. True when the file is
  // committed or has failed.
  bool Step(absl::FunctionRef<bool()> out_of_time);
  bool WantsMore() const override { return output_->WantsMore(); }
  void set_key_delay(int64_t micros) { output_->set_key_delay(micros); }
  // True if the next Step would make progress without waiting for the thread or the child.
  bool has_work() const {
    return !finished_ && WantsMore() && (walk_ == nullptr || !walk_->awaits_child());
  }
  // REQUIRES: Step said true.
  const absl::Status& status() const { return failure_.ok() ? output_->status() : failure_; }
  uint64_t keys() const { return keys_; }
  // The memory that its children have cost, once the walk is over.
  uint64_t cow_bytes() const { return cow_bytes_; }
  uint64_t bytes_written() const { return output_->bytes_written(); }

 private:
  RdbSave(const SaveOptions& options, const Snapshots& snapshots);
  void OnEntry(const SnapshotItem& item) override;
  bool TakesInParts(const Entry& entry) const override;
  bool OnPart(const SnapshotItem& item) override;
  uint64_t surplus_bytes() const override {
    return output_->surplus_bytes() + aside_memory_.bytes();
  }
  void EncodeRest(ChildEncoder::Send send) override;
  std::function<void()> MakeWaker() override { return on_idle_; }
  void OnEncoded(EncodedPiece&& piece) override;
  absl::Status BeginModules(ModuleValues& modules);
  void EncodeInChild(ModuleValues& modules, ChildEncoder::Send send) const;
  // Appends the entries that came while a value was open.
  void AppendAside();
  // Returns true once all graphs are encoded.
  bool StepGraphs(absl::FunctionRef<bool()> out_of_time);

  const SnapshotHost& host_;
  const BufferCharge fixed_memory_;
  std::unique_ptr<RdbOutputThread> output_;
  const SaveOptions options_;
  const std::unique_ptr<SnapshotWriter> writer_;
  // Of entries that came while a big one is being written: they go behind it.
  std::unique_ptr<SnapshotWriter> aside_;
  BufferCharge aside_memory_;
  std::vector<RdbChunk> aside_chunks_;
  bool in_parts_ = false;          // The output ends within a value, which may be a child's.
  bool writer_in_parts_ = false;   // `writer_` has begun that value.
  std::vector<RdbChunk> trailer_;  // What modules store behind all keys.
  const VectorGraphs* graphs_ = nullptr;
  std::unique_ptr<GraphEncoder> graph_encoder_;  // Null during the walk.
  absl::Status failure_;                         // Of the walk.
  std::function<void()> on_idle_;
  uint64_t keys_ = 0;
  bool finished_ = false;  // All is with the thread.
  uint64_t cow_bytes_ = 0;
  std::unique_ptr<SnapshotWalk> walk_;  // Null once it is over.
};

// At once, waiting for the disk (SAVE). A node must pass its `buffers`: another thread frees the
// chunks, so maxmemory would otherwise count the whole file until the gauge's next reading.
absl::Status SaveRdb(const Keyspace& keyspace, std::unique_ptr<OutputFile> file,
                     const RdbNotes& notes, SaveOptions options, const BufferAccount& buffers = {});

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_RDB_SAVE_H_
