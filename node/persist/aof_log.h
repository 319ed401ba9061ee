// What the journal says, on its way into the file that grows: the increment of the append-only
// file.
//
// Engine thread only. Flush comes before replies leave: with appendfsync always they may leave only
// if it says so. Memory: what one turn wrote, or what could not be written yet.
//
// After a failed sync the file is spoilt: nothing more is written to it, no later sync makes it
// good, and status() stays what it is until there is another file. A full disk does not spoil it.
#ifndef SLOTMESH_NODE_PERSIST_AOF_LOG_H_
#define SLOTMESH_NODE_PERSIST_AOF_LOG_H_

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "node/config/config.h"
#include "node/journal/journal.h"
#include "node/persist/aof_buffer.h"
#include "node/persist/append_file.h"

namespace slotmesh::node {

class AofLog : public JournalSink {
 public:
  AofLog(Journal& journal, const Config& config, std::function<int64_t()> wall_ms)
      : journal_(journal), config_(config), wall_ms_(std::move(wall_ms)) {}
  ~AofLog() override { Stop(); }

  // From now on into this file; what came before must be flushed, unless the old one is spoilt.
  // REQUIRES: not within a unit.
  void Use(std::shared_ptr<AppendFile> file);
  // Puts an empty sum before the next write, so that even after a crash the loader knows that
  // slotmesh has continued these files. Without a write, they stay as they are.
  void SignNextWrite() { signature_due_ = true; }
  // Writes nothing any more.
  void Stop();
  bool on() const { return file_ != nullptr; }

  // Writes what there is, and syncs as appendfsync says. False if something was promised to be on
  // disk that is not.
  bool Flush(int64_t now_ms);
  // Writes and syncs now; with a sum. The disk takes its time for what is unsynced.
  absl::Status SyncNow();
  // Before SyncNow, again and again: syncs in the background until what is left is little, or is
  // still much after kSyncsAheadMax times. True when it is.
  bool SyncAhead();
  static constexpr uint64_t kLittleBytes = 1 << 20;
  static constexpr int kSyncsAheadMax = 3;

  // Another file, a base, has all up to that offset of the journal on disk.
  void NoteOnDisk(uint64_t offset) { synced_offset_ = std::max(synced_offset_, offset); }

  // While it says that other files are being written, no-appendfsync-on-rewrite leaves the disk to
  // them.
  void set_others_write(std::function<bool()> others) { others_write_ = std::move(others); }
  // For DEBUG: called before each write; may be empty.
  void set_before_write(std::function<void()> before) { before_write_ = std::move(before); }

  // Of the last write or sync.
  const absl::Status& status() const { return status_; }
  // What the file has behind the last good sync may not be on disk.
  bool spoilt() const { return spoilt_; }
  uint64_t size() const { return file_ == nullptr ? 0 : file_->size(); }
  size_t buffered() const { return buffer_.size(); }
  size_t memory_bytes() const { return on() ? buffer_.memory_bytes() : 0; }
  uint64_t syncs_awaited() const { return syncs_awaited_; }
  bool syncing() const { return sync_thread_.busy(); }
  // The journal's offset up to which all is on disk.
  uint64_t synced_offset() const {
    const bool more = sync_begun_ && !sync_thread_.busy() && sync_thread_.status().ok();
    return more ? std::max(syncing_offset_, synced_offset_) : synced_offset_;
  }

  // JournalSink.
  bool wants_resp() const override { return true; }
  Audience audience() const override { return Audience::kFiles; }
  void OnUnit(const JournalUnit& unit) override;

  // `id` returns the history of the journal's offset, or "" if the data belongs to none.
  void set_replication_id(std::function<std::string_view()> id) { replication_id_ = std::move(id); }

 private:
  void NoteTime();
  void NoteOffset();
  // What appendfsync says, or no-appendfsync-on-rewrite instead.
  Fsync policy() const;
  bool MustWait(int64_t now_ms);
  void Write(int64_t now_ms);
  bool SumIsDue(int64_t now_ms) const;
  void WriteSum();
  void WriteAndSync(int64_t now_ms);
  void SyncEverySecond(int64_t now_ms);
  void BeginSync();
  // Notes how the sync in the background has ended, if it has.
  void EndSync();
  void Sync();
  void Spoil(const absl::Status& status);
  uint64_t unsynced_bytes() const { return file_->size() - size_at_sync_ + buffer_.size(); }

  Journal& journal_;
  const Config& config_;
  const std::function<int64_t()> wall_ms_;
  std::shared_ptr<AppendFile> file_;
  AofBuffer buffer_;
  std::function<void()> before_write_;
  std::function<bool()> others_write_;
  std::function<std::string_view()> replication_id_;
  std::optional<std::string> noted_id_;  // The last one that this process has put into the file.
  int64_t noted_s_ = 0;                  // The time that the file says last.
  // The file is new, or commands follow its last offset note.
  bool offset_due_ = false;
  bool signature_due_ = false;
  // What the file has behind its last sum.
  uint64_t sum_ = 0;
  uint64_t summed_bytes_ = 0;
  int64_t summed_since_ms_ = 0;
  bool unsynced_ = false;
  bool spoilt_ = false;
  bool sync_begun_ = false;  // In the background; its end is not noted yet.
  int64_t last_sync_ms_ = 0;
  int64_t waits_since_ms_ = 0;  // For a sync that takes long; 0: it does not.
  uint64_t syncs_awaited_ = 0;
  uint64_t size_at_sync_ = 0;  // Of the file, when it was last begun.
  int syncs_ahead_ = 0;
  bool syncing_ahead_ = false;  // SyncAhead began the last background sync.
  // Of the journal: handed to the system, to the thread for syncing, and on disk.
  uint64_t written_offset_ = 0;
  uint64_t syncing_offset_ = 0;
  uint64_t synced_offset_ = 0;
  absl::Status status_;
  SyncThread sync_thread_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_AOF_LOG_H_
