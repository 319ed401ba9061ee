// Gives keys what they are to hold, wherever in a cluster they are.
//
// Used by one thread. Blocks until every key has it: a key's owner that moved, is replaced or is
// away for a while is asked for again. That can be done twice without harm, so a connection that
// breaks costs nothing but time. This class routes and retries. An OwnerLink talks to each owner.
#ifndef SLOTMESH_ADMIN_IMPORT_WRITER_H_
#define SLOTMESH_ADMIN_IMPORT_WRITER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "absl/types/span.h"
#include "admin/import/owner_link.h"
#include "admin/import/routes.h"
#include "admin/import/source.h"

namespace slotmesh::admin {

class ClusterWriter {
 public:
  struct Environment {
    HostPort member;  // Any of the cluster, or a server alone.
    OpenConnection open;
    std::function<absl::Time()> now;
    std::function<void(absl::Duration)> sleep;
    std::string name = "the cluster";  // Of the target, for errors.
    bool one_server = false;  // `open` finds the server that takes all keys, whatever the address.
  };
  explicit ClusterWriter(Environment environment) : env_(std::move(environment)) {}

  // UNAVAILABLE with the last reason if no owner took a key for kWritePatience; what a server
  // refuses for good is an error with the key. REQUIRES: all states are of one database.
  absl::Status Write(std::vector<KeyState> states, const WriteOptions& options);

  // False for a standalone server and for a single port.
  absl::StatusOr<bool> IsClustered();
  absl::StatusOr<std::vector<HostPort>> Primaries();
  // FAILED_PRECONDITION if the target lacks one of the databases, or has keys in them and `replace`
  // is false.
  absl::Status CheckRoom(const std::set<int>& databases, bool replace);
  // False if the target has a key in the database, or does not say. FAILED_PRECONDITION if it lacks
  // the database.
  absl::StatusOr<bool> IsEmpty(int database);
  // Names of all keys of the database, some at a time. Those that come or go meanwhile may be left
  // out.
  absl::Status ForEachKey(int database,
                          const std::function<void(absl::Span<const node::ReplyValue>)>& visit);

 private:
  WriteTarget target() const { return {env_.name, routes_->clustered}; }
  absl::Status Find();
  // Sets *denied if a primary refuses to count.
  absl::StatusOr<uint64_t> CountKeys(const std::set<int>& databases, bool* denied);
  absl::Status ScanAll(int database,
                       const std::function<void(absl::Span<const node::ReplyValue>)>& visit);
  // Adds the primary with this index in routes_ to owners_, unless it is there.
  absl::Status Connect(int owner);
  // Tries each key once, and returns why some are not done. The reason is empty if those keys only
  // need another form of request.
  absl::StatusOr<std::string> TryOnce(std::vector<PendingKey>& keys, const WriteOptions& options);

  const Environment env_;
  std::optional<Routes> routes_;
  std::map<int, OwnerLink> owners_;  // By their index in routes_.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_WRITER_H_
