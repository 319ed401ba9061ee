// Stores and lists the objects of one shard's continuous backup.
//
// An object is stored after those that it refers to, and is deleted before them. A reader can
// therefore tell a lost object from one that is being uploaded or pruned. Calls block.
#ifndef SLOTMESH_ADMIN_REPOSITORY_SHARD_OBJECTS_H_
#define SLOTMESH_ADMIN_REPOSITORY_SHARD_OBJECTS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/marks.h"
#include "admin/repository/names.h"
#include "admin/repository/records.h"
#include "admin/repository/repository.h"

namespace slotmesh::backup {

struct Base {
  std::string ManifestName() const {
    return ShardFolders(manifest.state.shard).bases + "/" + name.Name();
  }
  // The name under which its pieces are to be stored.
  std::string FileName() const {
    return ShardFolders(manifest.state.shard).pieces + "/" + name.Name();
  }

  BaseName name;
  BaseManifest manifest;
};

// Segments may overlap, because several copies of a shard may upload the same bytes.
struct ShardObjects {
  struct States {
    RunId run;
    std::vector<StateChange> changes;
  };

  std::string shard;
  std::vector<Segment> segments = {};
  std::vector<Base> bases = {};
  std::vector<States> states = {};
  std::vector<RunClaim> claims = {};
  // The errors of the bases and segments that are left out, because a part is damaged or missing.
  std::vector<absl::Status> faults = {};
  int64_t damaged_ms = 0;  // The last mark of those segments, in Unix milliseconds.
  uint64_t names = 0;      // The entries of all listings.
};

absl::StatusOr<ShardObjects> ReadShardObjects(Repository& repository, const std::string& shard);
// For the nodes. It has only the first states of each run, which tell how the runs are linked. It
// fails if the repository is away or replaced meanwhile, because that would look like lost objects.
absl::StatusOr<ShardObjects> ReadShardOutline(Repository& repository, const std::string& shard);

absl::Status StoreSegment(Repository& repository, const SegmentContent& content);
// REQUIRES: the base's pieces are stored.
absl::Status StoreManifest(Repository& repository, const Base& base);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_SHARD_OBJECTS_H_
