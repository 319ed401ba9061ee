// The small files in the spool's folder that tell a restarted node what its spool is about.
//
// Each note has one writing thread. A note that cannot be written counts as missing, which is the
// safe side.
#ifndef SLOTMESH_NODE_BACKUP_SPOOL_NOTES_H_
#define SLOTMESH_NODE_BACKUP_SPOOL_NOTES_H_

#include <string>
#include <utility>

namespace slotmesh::node {

class SpoolNotes {
 public:
  enum class Note {
    kTarget,    // The backup-target for which the spool is meant.
    kSource,    // See ShardState.
    kIntact,    // The node spools its stream. See RecordingMachine::PreviousProcess.
    kUploaded,  // The name of the last segment that has left the spool.
  };

  explicit SpoolNotes(std::string folder) : folder_(std::move(folder)) {}

  const std::string& folder() const { return folder_; }
  // Empty if the note is missing.
  std::string Read(Note note) const;
  // An empty `text` removes the note. Creates the folder if need be.
  void Write(Note note, const std::string& text) const;

 private:
  std::string PathOf(Note note) const;

  std::string folder_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_SPOOL_NOTES_H_
