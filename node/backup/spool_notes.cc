#include "node/backup/spool_notes.h"

#include <sys/stat.h>
#include <unistd.h>

#include "node/persist/output_file.h"
#include "slots/base/text_file.h"

namespace slotmesh::node {

std::string SpoolNotes::PathOf(Note note) const {
  switch (note) {
    case Note::kTarget:
      return folder_ + "/target";
    case Note::kSource:
      return folder_ + "/source";
    case Note::kIntact:
      return folder_ + "/intact";
    case Note::kUploaded:
      return folder_ + "/uploaded";
  }
  return "";
}

std::string SpoolNotes::Read(Note note) const { return ReadSmallFile(PathOf(note)).value_or(""); }

void SpoolNotes::Write(Note note, const std::string& text) const {
  const std::string path = PathOf(note);
  if (text.empty()) return (void)unlink(path.c_str());
  if (text == Read(note)) return;
  mkdir(folder_.c_str(), S_IRWXU);
  const auto file = CreateOutputFile(path, path + ".new", /*sync_as_it_grows=*/false);
  if (file.ok() && (*file)->Write(text).ok()) (*file)->Commit().IgnoreError();
}

}  // namespace slotmesh::node
