// Keeps the HNSW graphs of a node that starts from its append-only file.
//
// A base would rarely have them, because it is written while the vectors arrive, long before they
// are linked. So they have an RDB file without keys in the same folder, which is written whenever
// they have changed enough. A failure to read or write it is only logged.
//
// Engine thread only. Borrows the constructor's arguments.
#ifndef SLOTMESH_NODE_PERSIST_GRAPH_FILE_H_
#define SLOTMESH_NODE_PERSIST_GRAPH_FILE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "node/persist/background_save.h"
#include "node/persist/file_remover.h"
#include "node/persist/vector_graphs.h"
#include "slots/base/log.h"

namespace slotmesh::node {

class GraphFile {
 public:
  // A save is due after so many changes, and after one for every kNodesPerChange nodes. Encoding
  // then adds a few percent to the time of linking.
  static constexpr uint64_t kChangesMin = 1000;
  static constexpr uint64_t kNodesPerChange = 50;
  static constexpr int64_t kCheckMillis = 5000;

  GraphFile(BackgroundSave::Environment environment, VectorGraphs& graphs, FileRemover& remover,
            Log& log);
  ~GraphFile();
  GraphFile(const GraphFile&) = delete;
  GraphFile& operator=(const GraphFile&) = delete;

  void BeginLoading();
  // Reads about so many bytes. Returns true once nothing is left to read.
  bool StepLoading(size_t bytes);
  // Passes on what was read. REQUIRES: all keys are loaded.
  void EndLoading();

  // From a timer.
  void Tick();
  // The process ends. Saves any change, and waits for the disk.
  void Close();

 private:
  struct Loading;

  std::string PathWith(std::string_view prefix) const;
  std::unique_ptr<OutputFile> CreateFile() const;
  // Counts the changes, and removes the file if no graph is left. Returns the number of nodes.
  uint64_t FollowGraphs();
  void SaveInBackground();
  void OnSaved(const absl::Status& status, uint64_t changes);
  void WarnOfLoad(const absl::Status& status);

  const BackgroundSave::Environment env_;
  VectorGraphs& graphs_;
  FileRemover& remover_;
  Log& log_;
  std::unique_ptr<Loading> loading_;
  std::vector<std::string> loaded_pieces_;
  std::unique_ptr<BackgroundSave> save_;
  bool exists_ = false;
  bool has_failed_ = false;       // The last save has, which is in the log.
  uint64_t counted_changes_ = 0;  // The last value of VectorGraphs::Counts::changes.
  uint64_t unsaved_changes_ = 0;
  int64_t next_check_ms_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_GRAPH_FILE_H_
