// Replaces a file so that a crash leaves either its old or its new content. Blocking.
#ifndef SLOTMESH_SLOTS_LEDGER_REPLACE_WHOLE_H_
#define SLOTMESH_SLOTS_LEDGER_REPLACE_WHOLE_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "slots/ledger/log_disk.h"

namespace slotmesh::ledger {

// Durable when it returns OK. It uses the name with the suffix ".new" meanwhile.
inline absl::Status ReplaceWhole(LogDisk& folder, const std::string& name, std::string_view bytes) {
  const std::string fresh = name + ".new";
  absl::Status status = folder.Remove(fresh);  // A crash may have left it.
  if (!status.ok() && !absl::IsNotFound(status)) return status;
  status = folder.Append(fresh, bytes);
  if (status.ok()) status = folder.Fsync(fresh);
  if (status.ok()) status = folder.Rename(fresh, name);
  if (status.ok()) status = folder.SyncDir();
  return status;
}

}  // namespace slotmesh::ledger

#endif  // SLOTMESH_SLOTS_LEDGER_REPLACE_WHOLE_H_
