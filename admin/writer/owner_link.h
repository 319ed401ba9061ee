// OwnerLink writes a batch's keys to one primary. It drives a BatchEncoder and a Confirmation.
//
// Blocking and thread-compatible. FAILED_PRECONDITION means that a retry cannot help. After any
// error, replies may be outstanding, so the caller discards the link.
#ifndef SLOTMESH_ADMIN_WRITER_OWNER_LINK_H_
#define SLOTMESH_ADMIN_WRITER_OWNER_LINK_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/resp/locate.h"
#include "admin/resp/resp_client.h"
#include "admin/writer/batch_encoder.h"
#include "admin/writer/confirmation.h"
#include "admin/writer/large_write.h"
#include "admin/writer/owner_call.h"

namespace slotmesh::admin {

struct WriteOptions {
  WriteAction action = WriteAction::kReplace;
  // If given, it gets the keys whose payload the owner cannot load, which are then no error.
  std::vector<std::string>* unreadable = nullptr;
  // Gets the keys that kAdd and kLookUp find. REQUIRES for those: it is given.
  std::vector<std::string>* existing = nullptr;
  // If given, it is asked between the parts of a large value. False cancels the write.
  std::function<bool()> go_on = nullptr;
};

// The words with which error messages name the destination.
struct WriteTarget {
  std::string name;
  bool clustered = false;
};

// How long the destination may refuse writes for a passing reason.
inline constexpr absl::Duration kWritePatience = absl::Minutes(1);

// FAILED_PRECONDITION if the destination lacks the database, or denies it to the user.
absl::Status SelectOnTarget(RespClient& client, int database, const WriteTarget& target);

class OwnerLink {
 public:
  // `client` and `probe` are two new connections to `address`.
  OwnerLink(WriteTarget target, HostPort address, RespClient client, RespClient probe,
            std::function<absl::Time()> now);

  // Prepares the connections for the database of `state`.
  absl::Status Enter(const KeyState& state, WriteAction action);
  // Borrows `keys` until Receive returns.
  absl::Status Send(BatchEncoder::Keys keys, WriteAction action);
  // Reads the replies, and marks the keys that are done. Sets *why to the last transient error.
  absl::Status Receive(const WriteOptions& options, absl::Status* why);

  // Makes one attempt of a call about `key`. Returns the first error reply, which may be transient,
  // or else the last reply.
  absl::StatusOr<node::ReplyValue> Call(const OwnerCall& call, const std::string& key);
  // Asks once. A server that hides its settings is assumed to have the defaults.
  absl::StatusOr<RequestLimit> Limit();

 private:
  absl::Status AwaitCopies(const std::string& key);
  // True if a write to `key` that changes nothing gets NOREPLICAS. Waits up to kWritePatience.
  absl::StatusOr<bool> LacksCopies(const std::string& key);
  // True if the reply to the key's own request says that it is written. Marks a key that needs no
  // write as done.
  absl::StatusOr<bool> Judge(const node::ReplyValue& reply, PendingKey& key,
                             const WriteOptions& options) const;
  // `key` is any that the batch has written. `asks`: it needs ASKING.
  absl::Status Confirm(const std::string& key, bool asks = false);

  const WriteTarget target_;
  const HostPort address_;
  const std::function<absl::Time()> now_;
  std::unique_ptr<RespClient> client_;
  std::unique_ptr<RespClient> probe_;
  int database_ = 0;           // Both connections have selected it.
  bool prepared_ = false;      // Enter has prepared this client_ for writes to database_.
  bool lacks_copies_ = false;  // The last batch got NOREPLICAS.
  std::vector<BatchEncoder::Keys> unanswered_;
  Confirmation confirmation_;
  std::optional<RequestLimit> limit_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_OWNER_LINK_H_
