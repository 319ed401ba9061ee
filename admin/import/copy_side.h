// CopySide knows where the keys of a source or a destination are: on one server, on the primaries
// of a cluster, or in the whole databases behind a single port.
//
// Blocking and thread-compatible. It holds no connection, so each thread can have its own copy.
#ifndef SLOTMESH_ADMIN_IMPORT_COPY_SIDE_H_
#define SLOTMESH_ADMIN_IMPORT_COPY_SIDE_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "admin/import/source_map.h"
#include "admin/resp/locate.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

class CopySide {
 public:
  enum class Kind : uint8_t { kServer, kCluster, kWholeDatabases };

  // The keys that one tracking connection covers: those of a server, or of one whole database.
  struct Part {
    HostPort server;
    std::optional<int> only;
    slots::SlotSet slots;
    slots::SlotSet arriving;  // Key by key.

    std::string name() const;
  };

  // `seed` is any server of the side. With `by_database`, a standalone server counts as a single
  // port.
  static absl::StatusOr<CopySide> Open(const HostPort& seed, const OpenConnection& open,
                                       bool by_database = false);

  // Reads the layout again. With `probes`, fails if a whole database does not answer, instead of
  // leaving it out. A whole database stays a part when it becomes empty.
  absl::Status Refresh(bool probes);

  Kind kind() const { return kind_; }
  const HostPort& seed() const { return seed_; }
  const OpenConnection& open() const { return open_; }
  const std::vector<Part>& parts() const { return parts_; }
  // The seed is the first, if it is a primary.
  std::vector<HostPort> Primaries() const;
  // Asks for the databases that have keys.
  absl::StatusOr<std::set<int>> Databases() const;
  // Asks whether another server has taken all slots of `server`.
  bool HasReplaced(const HostPort& server) const;

 private:
  CopySide(Kind kind, const HostPort& seed, const OpenConnection& open)
      : kind_(kind), seed_(seed), open_(open), map_(seed, open) {}
  absl::Status FindWholeDatabases(bool probes);

  Kind kind_;
  HostPort seed_;
  OpenConnection open_;
  SourceMap map_;
  std::vector<Part> parts_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_COPY_SIDE_H_
