// A copy or a comparison has two sides, the source and the destination. Each can be one server, the
// primaries of a cluster, or the whole databases behind a single port. CopySide finds out which it
// is, and presents all three kinds as a list of parts.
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
#include "admin/resp/locate.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

class CopySide {
 public:
  enum class Kind : uint8_t { kServer, kCluster, kWholeDatabases };

  // The keys that one tracking connection covers: those of a server, or of one whole database.
  struct Part {
    HostPort server;
    std::optional<int> whole_database;
    slots::SlotSet slots;
    // These move here key by key (CLUSTER SETSLOT), so the server has some of their keys.
    slots::SlotSet importing;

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
  // The servers that own slots. The seed comes first if it is one of them.
  std::vector<HostPort> Primaries() const;
  // Asks the servers for the databases that have keys.
  absl::StatusOr<std::set<int>> Databases() const;
  // Asks whether another server has taken all slots of `server`.
  bool HasReplaced(const HostPort& server) const;

 private:
  CopySide(Kind kind, const HostPort& seed, const OpenConnection& open)
      : kind_(kind), seed_(seed), open_(open), last_responder_(seed) {}
  absl::Status FindWholeDatabases(bool probes);
  // Asks all primaries except those in `unreachable`, which has addresses as text. UNAVAILABLE if
  // no known server answers.
  absl::Status FindShards(std::set<std::string> unreachable);
  // One pass of FindShards(). Adds the servers that do not answer to *unreachable.
  absl::Status QueryPrimaries(std::set<std::string>* unreachable);

  Kind kind_;
  HostPort seed_;
  OpenConnection open_;
  std::vector<Part> parts_;
  HostPort last_responder_;         // The next refresh of a cluster asks it first.
  std::vector<HostPort> replicas_;  // They are asked if no primary answers.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_COPY_SIDE_H_
