// The keys that a restore chooses from RDB files: ordinary files, or those of a backup.
//
// Files may overlap, because shards are saved at different moments while slots move. A backup says
// which slots each of its files supplies. An *overlay* is a file with the keys that had already
// moved out of another file's slots. Its keys win.
//
// Thread-compatible. A pass holds one value in memory, and the names of the keys of overlays. A
// large value of a backup stays in its file, and its entry has a LargeValue.
#ifndef SLOTMESH_ADMIN_RESTORE_SAVED_KEYS_H_
#define SLOTMESH_ADMIN_RESTORE_SAVED_KEYS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "admin/repository/records.h"
#include "admin/restore/rdb_source.h"
#include "node/keyspace/entry.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

struct SavedFile {
  // A backup knows these facts about its files.
  struct Origin {
    backup::ShardState state;
    slots::SlotSet slots;  // Only the keys of these count, if `state` is of a cluster.
    bool overlay = false;  // See backup::FullPart.
    int64_t ms = 0;        // The Unix time of the data.
  };

  std::string path;
  std::optional<Origin> origin = {};
};

struct SavedData {
  std::vector<SavedFile> files;
  backup::ClusterRecord record = {};
};

// The RDB files among `paths`, and those named *.rdb in the folders among them.
absl::StatusOr<SavedData> FindRdbFiles(const std::vector<std::string>& paths);

struct KeyChoice {
  bool chooses_keys() const { return !patterns.empty() || hash_slots.has_value(); }
  bool is_partial() const { return chooses_keys() || database.has_value() || !user.empty(); }
  bool Includes(const slots::DatabaseName& name, bool is_whole = true) const;

  std::vector<std::string> patterns;         // A key must match one of them, if there are any.
  std::optional<slots::SlotSet> hash_slots;  // With these, no whole database is chosen.
  std::optional<int> database;               // An ordinary or a whole one.
  std::string user;      // Only this user's whole databases. Without it, `database` is nobody's.
  bool ordinary = true;  // The kinds of database.
  bool whole = true;
  bool shifts_expiries = false;
};

// Moves the deadlines of a key and its fields, so that each has the time that it had left when its
// file was saved.
class ExpiryShift {
 public:
  // Equal times keep all deadlines.
  ExpiryShift(int64_t saved_ms, int64_t now_ms) : saved_ms_(saved_ms), by_ms_(now_ms - saved_ms) {}

  // True if the key is dead even with its new deadline.
  bool IsExpired(const node::Entry& entry) const { return entry.IsExpired(saved_ms_); }
  void Apply(node::Entry& entry) const;

 private:
  node::UnixMillis Shifted(node::UnixMillis deadline) const;

  int64_t saved_ms_;
  int64_t by_ms_;
};

struct SavedDatabase : slots::WholeDatabase {
  size_t file = 0;  // The databases of one file were on one shard.
};

class SavedKeys {
 public:
  struct File {
    bool is_overlay() const { return origin.has_value() && origin->overlay; }

    std::optional<SavedFile::Origin> origin;
    RdbSource source;
    RdbNotes notes;  // Its `module_records` are complete after a pass.
    ExpiryShift shift;
    slots::SlotSet slots = {};  // Of the keys that a pass has visited.
  };
  // Valid during the visit.
  struct Key {
    const File& file;
    int database = 0;                             // Its number.
    const slots::WholeDatabase* whole = nullptr;  // Null for an ordinary database.
    const node::Entry& entry;                     // With its shifted deadlines.
    std::optional<slots::Slot> hash_slot;         // Absent in a whole database.
  };
  struct Index {
    node::StoredIndex stored;                     // With the number of its database.
    const slots::WholeDatabase* whole = nullptr;  // As in Key.
  };
  using Visit = absl::FunctionRef<absl::Status(const Key&)>;

  static absl::StatusOr<SavedKeys> Open(const SavedData& data, const KeyChoice& choice,
                                        int64_t now_ms);

  // Visits each chosen key that has not expired, file by file. Stops at the first error.
  absl::Status ForEach(Visit visit);

  const std::vector<File>& files() const { return files_; }  // Overlays come first.
  uint64_t expired() const { return expired_; }              // In the last pass.
  // These two are about whole databases. If keys are chosen, the second has those in which a pass
  // has found a key.
  bool HasChosenDatabase() const;
  std::vector<SavedDatabase> ChosenDatabases() const;
  // For each user with databases of its own, whether they are chosen or not.
  const std::vector<slots::UserNamespace>& namespaces() const { return namespaces_; }
  LibraryTexts ChosenLibraries() const;
  // Those of the chosen databases, unless keys are chosen. The first file with a name counts.
  std::vector<Index> ChosenIndexes() const;

 private:
  explicit SavedKeys(KeyChoice choice) : choice_(std::move(choice)) {}

  absl::Status Add(const SavedFile& file, const backup::ClusterRecord& record, int64_t now_ms);
  void AddNamespaces(const backup::ClusterRecord& record);
  bool Matches(std::string_view key) const;
  // Absent if the key is not chosen.
  std::optional<Key> Choose(File& file, int database, const node::Entry& entry) const;
  absl::Status CheckApart(const File& file) const;

  KeyChoice choice_;
  std::vector<File> files_;
  std::vector<slots::UserNamespace> namespaces_;
  uint64_t expired_ = 0;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_SAVED_KEYS_H_
