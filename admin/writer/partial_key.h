// PartialKey builds a value in a temporary key of the destination, and then renames that key.
//
// Each part is one transaction, which also renews the key's deadline. So the key expires if the
// tool dies. The deadline is also the key's version: each part sets a new one, and must find that
// of the part before. A part that has run twice, a failover that has lost parts, and an eviction
// all show as another deadline. The key gets a second name once it is complete, and only that name
// is ever renamed to the real one.
//
// Thread-compatible, and pure apart from its calls. ABORTED means that the caller must start again
// with a new name. FAILED_PRECONDITION has the server's error as its message.
#ifndef SLOTMESH_ADMIN_WRITER_PARTIAL_KEY_H_
#define SLOTMESH_ADMIN_WRITER_PARTIAL_KEY_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/writer/owner_call.h"
#include "node/resp/args.h"

namespace slotmesh::admin {

inline constexpr std::string_view kPartialKeyPrefix = "slotmesh-partial:";

// A name in the hash slot of `key`. It differs for each `nonce`.
std::string PartialKeyName(std::string_view key, uint64_t nonce);

class PartialKey {
 public:
  // Longer than the writer waits for a new primary.
  static constexpr absl::Duration kLifetime = absl::Minutes(5);

  struct Publication {
    std::string_view key;
    bool replace = false;
    int64_t ttl_ms = 0;  // As in KeyState.
    bool absolute_ttl = false;
  };

  // Borrows `call`.
  PartialKey(std::string name, const CallOwner& call)
      : name_(std::move(name)), complete_name_(name_ + ":complete"), call_(call) {}

  const std::string& name() const { return name_; }

  bool is_part_full() const { return requests_.size() >= EncodedValue::kPartBytes; }
  // Queues a command that changes name(). Sends the queued part first if that is full.
  absl::Status Add(node::Args words);
  // One of these two follows the last command. For the second, the key is a list of the pieces of
  // a DUMP payload, which the server loads.
  absl::Status Complete();
  absl::Status CompleteByJoining(uint64_t loaded_bytes);
  // Returns false if the key exists and stays.
  absl::StatusOr<bool> Publish(const Publication& publication);
  // True if an attempt of Publish has ended with an unknown outcome.
  bool may_be_published() const { return may_be_published_; }
  // Removes the temporary key, if the owner allows that.
  void Discard();

 private:
  static constexpr int64_t kAbsent = -2;  // As PEXPIRETIME replies.

  void Queue(node::Args words);
  // Runs the queued commands as a transaction, and returns their replies.
  absl::StatusOr<std::vector<node::ReplyValue>> Transact(OwnerCall& call);
  // Queues a command behind the check of the version.
  void QueueInPart(node::Args words);
  // `name` is that of the key after the part.
  absl::Status SendPart(const std::string& name, uint64_t loaded_bytes = 0);

  const std::string name_;
  const std::string complete_name_;
  const CallOwner& call_;
  std::string requests_;
  size_t queued_ = 0;
  int64_t parts_ = 0;
  int64_t deadline_ = kAbsent;
  bool may_be_published_ = false;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_PARTIAL_KEY_H_
