// Gives keys what they are to hold, wherever in a cluster they are.
//
// Used by one thread. Blocks until every key has it: a key's owner that moved, is replaced or is
// away for a while is asked for again. That can be done twice without harm, so a connection that
// breaks costs nothing but time. This class routes and retries. An OwnerLink talks to each owner.
// A value that is too large for a batch goes through a LargeWrite.
#ifndef SLOTMESH_ADMIN_WRITER_WRITER_H_
#define SLOTMESH_ADMIN_WRITER_WRITER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "absl/types/span.h"
#include "admin/resp/layout.h"
#include "admin/writer/encoded_value.h"
#include "admin/writer/key_state.h"
#include "admin/writer/large_write.h"
#include "admin/writer/owner_link.h"

namespace slotmesh::admin {

class ClusterWriter {
 public:
  struct Environment {
    HostPort member;  // Any of the cluster, or a server alone.
    OpenConnection open;
    std::function<absl::Time()> now;
    std::function<void(absl::Duration)> sleep;
    std::string name = "the cluster";  // Of the destination, for errors.
    bool one_server = false;  // `open` finds the server that takes all keys, whatever the address.
    // Gets a sentence about a key that is written, but will not work as it did. May be null.
    std::function<void(const std::string&)> warn = nullptr;
  };
  explicit ClusterWriter(Environment environment) : env_(std::move(environment)) {}

  // UNAVAILABLE with the last reason if no owner took a key for kWritePatience; what a server
  // refuses for good is an error with the key. REQUIRES: all states are of one database, and
  // no text is longer than RequestLimit::kBytesMin.
  absl::Status Write(std::vector<KeyState> states, const WriteOptions& options);
  // Write in two halves, between which the owners work while the caller does. Borrows `states`
  // until Finish returns. REQUIRES: Finish is the next call after a successful Start.
  absl::Status Start(absl::Span<KeyState> states, const WriteOptions& options);
  absl::Status Finish();

  // As Write for one key, with `value` in place of the state's payload.
  absl::Status WriteLarge(const KeyState& state, const EncodedValue& value,
                          const WriteOptions& options);
  // FAILED_PRECONDITION if the value is too large for its owner. Changes nothing.
  absl::Status CheckLarge(const KeyState& state, const EncodedValue& value);
  // The limit of the key's owner.
  absl::StatusOr<RequestLimit> LimitFor(const KeyState& state);

  // False for a standalone server and for a single port.
  absl::StatusOr<bool> IsClustered();
  absl::StatusOr<std::vector<HostPort>> Primaries();
  // FAILED_PRECONDITION if the destination lacks one of the databases. ALREADY_EXISTS if it has
  // keys in them and `replace` is false.
  absl::Status CheckRoom(const std::set<int>& databases, bool replace);
  // False if the destination has a key in the database, or does not say. FAILED_PRECONDITION if it
  // lacks the database.
  absl::StatusOr<bool> IsEmpty(int database);
  // Names of all keys of the database, some at a time. Those that come or go meanwhile may be left
  // out. So are the temporary keys of large values.
  absl::Status ForEachKey(int database,
                          const std::function<void(absl::Span<const node::ReplyValue>)>& visit);

 private:
  // The keys between Start and the end of Finish.
  struct Batch {
    WriteOptions options;
    std::vector<PendingKey> keys = {};
    // The rest is about the present attempt. `shares` has the keys that each owner has got.
    std::map<int, std::vector<PendingKey*>> shares = {};
    // Why some keys are not done. OK if they only need another form of request.
    absl::Status why = {};
    absl::Status refused = {};
  };

  WriteTarget target() const { return {env_.name, routes_->clustered}; }
  absl::Status Find();
  // Sets *denied if a primary refuses to count.
  absl::StatusOr<uint64_t> CountKeys(const std::set<int>& databases, bool* denied);
  absl::Status ScanAll(int database,
                       const std::function<void(absl::Span<const node::ReplyValue>)>& visit);
  // Adds the primary with this index in routes_ to owners_, unless it is there.
  absl::Status Connect(int owner);
  slots::Slot SlotOf(const KeyState& state) const;
  // The index in routes_ of the key's next server. Adds an importer that has no slots yet.
  int ServerOf(const PendingKey& key);
  // Writes the state at once if it is too large for a batch, and then returns true.
  absl::StatusOr<bool> WriteIfLarge(const KeyState& state, const WriteOptions& options);
  void WarnIfRuleBreaks(const KeyState& state) const;
  // These two make one attempt for each key of the batch.
  void SendBatch();
  void ReceiveBatch();
  void DropIfFailed(int owner, const absl::Status& status);
  // Prepares the next attempt after a transient error. Fails kWritePatience after `begin`.
  absl::Status Recover(const absl::Status& why, absl::Time begin);
  // Repeats `use` with the key's owner until it returns OK, FAILED_PRECONDITION or CANCELLED.
  absl::Status WithOwner(const KeyState& state, WriteAction action,
                         absl::FunctionRef<absl::Status(OwnerLink&)> use);
  absl::StatusOr<node::ReplyValue> Call(const KeyState& state, OwnerCall& call);
  absl::StatusOr<LargeWrite> PrepareLarge(const KeyState& state, const EncodedValue& value,
                                          const WriteOptions& options);
  // Adds the key's name to an error of a LargeWrite.
  absl::Status NameKey(const KeyState& state, const absl::Status& status) const;

  const Environment env_;
  LayoutFinder finder_{env_.member, env_.open, LayoutRights::kApplication};
  std::optional<Routes> routes_;
  std::map<int, OwnerLink> owners_;  // By their index in routes_.
  Batch batch_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_WRITER_H_
