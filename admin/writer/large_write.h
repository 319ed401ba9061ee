// LargeWrite gives one key a value of any size. Clients see the old value or the whole new one.
//
// It has three methods, and tries the next one if the destination refuses:
// - One RESTORE is the fastest, but the payload must fit into a request.
// - Ordinary commands fill a PartialKey. They never stall the server, but some types have none.
// - The payload goes into a PartialKey in pieces, which SERVERBACKUP JOIN loads. Only slotmesh has
//   that command.
//
// Thread-compatible, and pure apart from its environment.
#ifndef SLOTMESH_ADMIN_WRITER_LARGE_WRITE_H_
#define SLOTMESH_ADMIN_WRITER_LARGE_WRITE_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/writer/encoded_value.h"
#include "admin/writer/owner_call.h"
#include "admin/writer/partial_key.h"

namespace slotmesh::admin {

// The size of the longest argument that a server takes.
struct RequestLimit {
  // No setting makes the limit lower.
  static constexpr uint64_t kBytesMin = 512 << 10;

  uint64_t bytes = 512 << 20;
  const char* directive = "proto-max-bulk-len";
  bool assumed = false;  // The server hides its settings, so the real limit may be lower.
};

class LargeWrite {
 public:
  struct Environment {
    CallOwner call;
    RequestLimit limit;
    std::function<absl::Time()> now;
    std::function<bool()> go_on = nullptr;  // Is asked between parts, if it is given.
  };

  // A PartialKey is started at most this often for each method.
  static constexpr int kStartsMax = 5;

  // Borrows `value` and the key of `publication`.
  LargeWrite(Environment environment, const EncodedValue& value,
             const PartialKey::Publication& publication);

  // FAILED_PRECONDITION if no method can work. Changes nothing.
  absl::Status Check() const;
  // Returns false if the key exists and stays. FAILED_PRECONDITION has the first refusal, without
  // the key's name. CANCELLED if `go_on` is false.
  absl::StatusOr<bool> Run();

 private:
  enum class Method : uint8_t { kRestore, kCommands, kJoin };

  // The methods that may work, with the best one first. Never empty.
  absl::StatusOr<std::vector<Method>> Plan() const;
  absl::StatusOr<bool> CanJoin() const;
  absl::StatusOr<bool> Restore();
  absl::Status Fill(Method method, PartialKey& partial) const;
  absl::StatusOr<bool> Build(Method method);
  // The publication with the time that a relative TTL has left.
  PartialKey::Publication PublicationNow() const;
  bool interrupted() const { return env_.go_on && !env_.go_on(); }

  const Environment env_;
  const EncodedValue& value_;
  const PartialKey::Publication publication_;
  const uint64_t payload_bytes_;
  const absl::Time begin_;
  uint64_t nonce_;
  bool may_be_written_ = false;  // A key that exists may be this write's own.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_LARGE_WRITE_H_
