// Undoes the writes of one script, and keeps them unseen until the script ends.
//
// Before a command writes a key, the log copies the key. Of a large value it saves only the part
// that the command can change, if the row knows that part. Keyspace events and published messages
// wait in the log. Replicas and files need no care, because the journal holds the open unit.
// Waiting clients and search indexes look at a key only after it has been restored.
//
// Keys that expire during the run stay expired, on every copy.
//
// Engine thread only. One log serves many runs, one after the other.
#ifndef SLOTMESH_NODE_ENGINE_UNDO_LOG_H_
#define SLOTMESH_NODE_ENGINE_UNDO_LOG_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/functional/function_ref.h"
#include "node/engine/command_context.h"
#include "node/engine/refusal.h"
#include "node/engine/saved_part.h"

namespace slotmesh::node {

class UndoLog : private NotifyListener {
 public:
  // A value of up to this size is copied even if a part would do. That takes about a microsecond,
  // and covers all later writes to the key.
  static constexpr size_t kSmallValueBytes = 4096;

  // REQUIRES: a unit of the journal is open, and stays open until Commit() or RollBack().
  void Begin(Engine& engine, size_t bytes_max);
  // Saves what the command can change. After a refusal, the command must not run.
  Verdict Prepare(Client& client, const Command& command, Args args, const HashedKey* single_key);
  // Saves a key that the running command is about to change, which its row need not name. After a
  // refusal, the key must not change. `make_part` is as CommandSpec::save_part.
  using MakePart =
      absl::FunctionRef<std::unique_ptr<SavedPart>(const Entry& entry, size_t bytes_max)>;
  Verdict SaveKey(CommandContext& ctx, const HashedKey& key, MakePart make_part);
  // Calls `send` at Commit(), in its order among the keyspace events.
  void Hold(std::function<void()> send) { held_.push_back({std::move(send)}); }

  // Each of these two ends the run.
  void Commit();
  void RollBack();

 private:
  struct FreeEntry {
    void operator()(Entry* entry) const { Entry::Free(entry); }
  };
  using KeyId = std::pair<int, std::string>;  // The database and the key.
  // The state of a key before a command. With neither `copy` nor `part`, the key was absent.
  struct Record {
    KeyId key;
    std::unique_ptr<Entry, FreeEntry> copy;
    std::unique_ptr<SavedPart> part;
    uint32_t access_clock = 0;
  };
  struct SavedKey {
    size_t first_effect = 0;  // Journal::unit_size() when the key was first saved.
    bool whole = false;       // Later writes need no record.
  };
  struct Held {
    std::function<void()> send;
    bool survives_rollback = false;
  };

  void OnEvent(const KeyEvent& event) override;
  Verdict SaveNamedKey(CommandContext& ctx, Args args, size_t word, const HashedKey& key);
  Verdict SaveValue(CommandContext& ctx, const Entry& entry, MakePart make_part, Record* record);
  // False, and counts nothing, if the bytes exceed the limit.
  bool Charge(size_t bytes);
  Verdict TooLarge(const Command& command) const;
  void Restore(Record& record);
  bool SurvivesRollback(size_t position, const Effect& effect) const;
  void End(bool committed);

  Engine* engine_ = nullptr;  // Null between runs.
  size_t bytes_ = 0;
  size_t bytes_max_ = 0;
  size_t first_effect_ = 0;
  uint64_t changes_before_ = 0;
  std::vector<Record> records_;
  absl::flat_hash_map<KeyId, SavedKey> saved_;
  std::vector<Held> held_;
};

// Null unless a script runs that has asked for rollback.
UndoLog* UndoLogOf(const Engine& engine);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_UNDO_LOG_H_
