// The replies to TS.INFO that still apply to a server's time series.
//
// RedisTimeSeries reports each TS.INFO through tracking, as if it had changed the key. A copy that
// asked again after each such report would never end. So a reply is reused while the key's payload
// is the same, and the server has run no command that can change a link without changing a payload.
// Thread-compatible.
#ifndef SLOTMESH_ADMIN_IMPORT_KNOWN_LINKS_H_
#define SLOTMESH_ADMIN_IMPORT_KNOWN_LINKS_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "absl/container/flat_hash_map.h"
#include "admin/writer/series_payload.h"

namespace slotmesh::admin {

class KnownLinks {
 public:
  // Takes the server's INFO commandstats. Call it after reading payloads, and before Find().
  void NoteStatistics(std::string_view command_stats);
  // Null if the server must be asked.
  const SeriesLinks* Find(int database, std::string_view key, std::string_view payload) const;
  void Remember(int database, std::string_view key, std::string_view payload, SeriesLinks links);
  // Call it for a key that has no series, because the links to it have ended too.
  void Forget(int database, std::string_view key);

 private:
  struct Known {
    size_t payload_hash;
    std::unique_ptr<SeriesLinks> links;  // Null without any, as for most series.
  };

  absl::flat_hash_map<size_t, Known> known_;  // By the hash of the database and the key.
  uint64_t link_commands_ = 0;
  SeriesLinks no_links_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_KNOWN_LINKS_H_
