// The node's data in relation to another node's: how a full copy takes its place, and what files
// say of where they are from.
//
// Engine thread only. Implemented by DataFiles.
#ifndef SLOTMESH_NODE_PERSIST_COPIED_DATA_H_
#define SLOTMESH_NODE_PERSIST_COPIED_DATA_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "node/commands/server/persistence.h"
#include "node/persist/rdb_save.h"

namespace slotmesh::node {

// The notes (AUX fields) of an RDB file.
using FileNotes = std::vector<std::pair<std::string, std::string>>;

// Names the history that the data is from (a replication id).
inline constexpr std::string_view kHistoryNote = "repl-id";

// What becomes of the data while a copy that takes its place is loaded.
enum class OldData : uint8_t {
  kGoes = 0,    // At once.
  kKept = 1,    // Until all is loaded, and if that fails; nobody is served meanwhile.
  kServed = 2,  // The same, and it is served.
};

class CopiedData {
 public:
  virtual ~CopiedData() = default;
  // The data becomes what the RDB file at `path` holds, in steps, with Engine::loading set
  // meanwhile. With `keep` that is the node's own file from now on. After an error all is as it
  // was.
  virtual absl::Status BeginReplacing(const std::string& path, bool keep) = 0;
  // True when all is loaded. After an error there are no further steps.
  virtual absl::StatusOr<bool> StepReplacing() = 0;

  // The same without a file: its bytes arrive, `total` of them (0: nobody knows).
  virtual void BeginArriving(OldData old, uint64_t total) = 0;
  // How many of the bytes are the file's: all of them before its end. They are loaded within the
  // call. Nothing more after an error.
  virtual absl::StatusOr<size_t> TakeArriving(std::string_view bytes) = 0;
  virtual bool arrived() const = 0;

  // All is loaded or has arrived: it is the data. Gives the file's notes.
  virtual absl::StatusOr<FileNotes> EndReplacing() = 0;
  // What has been loaded so far goes; old data that was kept is there again.
  virtual void AbortReplacing() = 0;
  // What a file of the data of this moment holds besides the keys.
  virtual RdbNotes NotesOfNow() const = 0;
  // The journal's offset up to which the append-only file is on disk; 0 if there is none.
  virtual uint64_t synced_offset() const = 0;
  virtual AofStatus StatusOfAof() const = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_COPIED_DATA_H_
