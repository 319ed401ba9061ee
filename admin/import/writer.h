// Gives keys what they are to hold, wherever in a cluster they are.
//
// Used by one thread. Blocks until every key has it: a key's owner that moved, is replaced or is
// away for a while is asked for again. That can be done twice without harm, so a connection that
// breaks costs nothing but time. A key counts as written once a replica has it too, if its owner
// has one that answers. The writer uses WAIT for that, because one synced write would change how
// the shard fails over from then on.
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

  enum class Action : uint8_t {
    kReplace,
    kAdd,     // Leaves an existing key alone. One that it has sent twice counts as added.
    kLookUp,  // Changes nothing.
  };
  struct Wish {
    Action action = Action::kReplace;
    // If given, it gets the keys whose payload the owner cannot load, which are then no error.
    std::vector<std::string>* unreadable = nullptr;
    // Gets the keys that kAdd and kLookUp find. REQUIRES for those: it is given.
    std::vector<std::string>* existing = nullptr;
  };

  // UNAVAILABLE with the last reason if no owner took a key for kPatience; what a server refuses
  // for good is an error with the key. REQUIRES: all states are of one database.
  absl::Status Write(std::vector<KeyState> states, const Wish& wish);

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
  static constexpr absl::Duration kPatience = absl::Minutes(1);
  // Longer than the default node timeout, after which a primary that is cut off refuses writes.
  static constexpr absl::Duration kReplicaPatience = absl::Seconds(5);

  enum class Outcome : uint8_t { kWritten, kNeedsNoWrite, kTryAgain };

  struct Owner {
    HostPort address;
    RespClient client;
    int database = 0;           // That the client is in.
    bool lacks_copies = false;  // It has just said so.
    bool probed = false;        // Enter has asked about the copies of `database`.
    bool has_replica = false;   // One that confirms writes.
    // Sent to it and not answered: the keys by their index, -1 for what sets up the connection.
    std::vector<int> asked;
    std::vector<size_t> run_lengths;  // For each request, its number of elements of `asked`.
    std::string requests;
  };

  absl::Status Find();
  absl::Status Select(RespClient& client, int database) const;
  // Sets *denied if a primary refuses to count.
  absl::StatusOr<uint64_t> CountKeys(const std::set<int>& databases, bool* denied);
  // Makes the connection ready for writes to the database of `state`.
  absl::Status Enter(Owner& owner, const KeyState& state, Action action) const;
  absl::Status AwaitCopies(Owner& owner, const std::string& key) const;
  // True if a write to `key` that changes nothing gets NOREPLICAS. Waits for up to kPatience.
  absl::StatusOr<bool> LacksCopies(Owner& owner, const std::string& key) const;
  absl::Status ScanAll(int database,
                       const std::function<void(absl::Span<const node::ReplyValue>)>& visit);
  absl::StatusOr<Owner*> OwnerOf(const KeyState& state);
  // One try for all. Those that have to be tried again are left in *states; why, if any.
  // A payload that was rewritten for the target needs no reason.
  absl::StatusOr<std::string> TryOnce(std::vector<KeyState>* states, const Wish& wish);
  // The number of keys at the front of `asked` that one request can carry.
  size_t RunLength(absl::Span<const int> asked, const std::vector<KeyState>& states) const;
  absl::Status SendChanges(Owner& owner, const std::vector<KeyState>& states, Action action) const;
  // Judges the reply to a request with one key. An error is a refusal for good.
  absl::StatusOr<Outcome> Judge(const Owner& owner, const node::ReplyValue& reply, KeyState& state,
                                const Wish& wish) const;
  // Clears `again` for the keys that need no write, and lists those that the owner has written.
  absl::Status ReadReplies(Owner& owner, std::vector<KeyState>& states, std::vector<bool>* again,
                           std::vector<size_t>* written, std::string* why, const Wish& wish);
  // OK once a replica has the connection's writes, or if none answers and the owner still serves
  // `key`.
  absl::Status Confirm(Owner& owner, const std::string& key) const;

  const Environment env_;
  std::optional<Routes> routes_;
  std::map<int, Owner> owners_;  // By their index in routes_.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_WRITER_H_
