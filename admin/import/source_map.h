// Who has which slot of the source, by the word of those who have them: a server that has given a
// slot away says so before all others know.
//
// Thread-compatible. Blocks for as long as the servers take.
#ifndef SLOTMESH_ADMIN_IMPORT_SOURCE_MAP_H_
#define SLOTMESH_ADMIN_IMPORT_SOURCE_MAP_H_

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "admin/resp/layout.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

class SourceMap {
 public:
  struct Shard {
    HostPort server;
    slots::SlotSet slots;
    slots::SlotSet arriving;  // Key by key (CLUSTER SETSLOT): some of their keys are here.
  };

  // `seed`: any server of the cluster.
  SourceMap(HostPort seed, OpenConnection open) : seed_(std::move(seed)), open_(std::move(open)) {}

  // Asks all primaries except those in `silent`. UNAVAILABLE if no server that is known answers.
  absl::Status Refresh(std::set<std::string> silent = {});
  // By their addresses as text.
  const std::map<std::string, Shard>& shards() const { return shards_; }

 private:
  // What one server says.
  struct Word {
    Routes routes;
    std::vector<std::string> primaries;  // Of the routes, as text.
    std::map<slots::Slot, HostPort> leaving;
  };
  absl::StatusOr<Word> Ask(const HostPort& server) const;
  // Adds the servers that do not answer to *silent.
  absl::Status Survey(std::set<std::string>* silent);

  HostPort seed_;
  HostPort responder_ = seed_;  // The first server that has answered the last time.
  OpenConnection open_;
  std::map<std::string, Shard> shards_;
  std::vector<HostPort> replicas_;  // They are asked if no primary answers.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SOURCE_MAP_H_
