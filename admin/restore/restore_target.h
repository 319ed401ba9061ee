// The cluster or server that a restore fills. It is all that Restore() sees of the outside, so the
// restore's decisions need no socket, thread or sleep. ConnectedTarget is the real one, and the
// unit tests have one in memory. Thread-compatible. Calls block.
//
// A target is one of three kinds:
//
//   a cluster's ordinary port   takes ordinary and whole databases
//   a standalone node           has only one set of numbered databases
//   a single port               looks like a standalone node, but has no layout
#ifndef SLOTMESH_ADMIN_RESTORE_RESTORE_TARGET_H_
#define SLOTMESH_ADMIN_RESTORE_RESTORE_TARGET_H_

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/import/destination_capacity.h"
#include "admin/import/index_copy.h"
#include "admin/import/library_copy.h"
#include "admin/resp/fan_out.h"
#include "admin/resp/layout.h"
#include "admin/restore/key_batches.h"
#include "admin/rpc/client.h"
#include "slots/base/status_macros.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {

class RestoreTarget {
 public:
  // Sends a command on one connection, as RespClient::Ask() does.
  using Connection =
      std::function<absl::StatusOr<node::ReplyValue>(const std::vector<std::string>&)>;
  struct Description {
    std::string name;  // For errors.
    HostPort member;   // The one that the user has named.
    bool clustered = false;
    // The reply to SERVERBACKUP LAYOUT. It is an error for a single port, an older release, another
    // server, and a user without that right.
    absl::StatusOr<Layout> layout = absl::UnknownError("");
    // Only for a single port. This user's databases get the keys.
    std::optional<std::string> login = {};
  };

  virtual ~RestoreTarget() = default;

  // Call before the other methods.
  absl::Status Inspect() {
    ASSIGN_OR_RETURN(description_, Describe());
    return absl::OkStatus();
  }

  // --- As of Inspect(). ---
  const std::string& name() const { return description_.name; }
  const HostPort& member() const { return description_.member; }
  bool clustered() const { return description_.clustered; }
  const absl::StatusOr<Layout>& layout() const { return description_.layout; }
  const std::optional<std::string>& login() const { return description_.login; }
  bool takes_whole_databases() const { return layout().ok() && layout()->clustered; }
  bool HasDatabase(const slots::DatabaseName& database) const {
    return layout().ok() &&
           std::ranges::contains(layout()->databases, database, &slots::WholeDatabase::name);
  }

  // --- Keys. ---
  // The numbered databases of the target's port.
  virtual KeySink& port() = 0;
  // The whole database is the sink's database 0. The two last results stay valid.
  virtual KeySink& SinkOf(const slots::DatabaseName& database) = 0;
  // The result borrows this object.
  virtual DestinationCapacity ReadCapacity() = 0;
  // The number of keys that each primary has evicted so far. Lacks those that do not say.
  virtual std::map<std::string, uint64_t> CountEvictions() = 0;
  // Returns a sentence for each shard with a replica that does not acknowledge the writes so far.
  virtual std::vector<std::string> AwaitReplicas(const std::set<int>& databases) = 0;

  // --- Everything else. ---
  // As LibraryCopy::Check() without `replace`, and LibraryCopy::Sync().
  virtual absl::Status CheckSharedLibraries(const LibraryTexts& libraries) = 0;
  virtual absl::Status LoadSharedLibraries(const LibraryTexts& libraries, bool replace) = 0;
  // As ReadIndexesOf(). With `whole`, it reads that database instead of a numbered one.
  virtual std::vector<node::IndexRecord> IndexesOf(int database,
                                                   const slots::DatabaseName* whole) = 0;
  // As CopyIndex(). With `whole`, the index goes to that database instead of a numbered one.
  virtual void CreateIndex(const node::StoredIndex& index, const slots::DatabaseName* whole,
                           IndexCopyOptions options, IndexReport* report) = 0;
  // The present ones, also after a failover.
  virtual absl::StatusOr<std::vector<HostPort>> Primaries() = 0;
  virtual absl::StatusOr<Connection> Connect(const HostPort& server) = 0;
  // As AskServers().
  virtual std::vector<ServerReply> AskEach(const std::vector<HostPort>& servers,
                                           const std::vector<std::string>& words) = 0;
  // The first call connects, so a restore of only keys needs no access to the Admin service.
  virtual absl::StatusOr<AdminClient*> Admin() = 0;

 private:
  virtual absl::StatusOr<Description> Describe() = 0;

  Description description_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_RESTORE_TARGET_H_
