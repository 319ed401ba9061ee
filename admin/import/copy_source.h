// CopySource is what a ShardCopy needs from one server of the source. Source implements it over
// connections, and unit tests use a fake (testing/fake_source.h).
//
// Implementations block and are thread-compatible. A database that the server lacks reads as an
// empty one.
#ifndef SLOTMESH_ADMIN_IMPORT_COPY_SOURCE_H_
#define SLOTMESH_ADMIN_IMPORT_COPY_SOURCE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/time/time.h"
#include "absl/types/span.h"
#include "admin/view/address.h"
#include "admin/view/info_fields.h"
#include "admin/writer/key_state.h"

namespace slotmesh::admin {

// What CLIENT TRACKING has reported.
struct KeyChanges {
  std::vector<std::string> names;  // Tracking does not say in which database a key has changed.
  // Any key may have changed: a database was flushed or swapped, or whole slots have moved.
  bool all = false;
};

// OwnerProcess distinguishes the successive processes that own a whole database.
// INFO on a single port has the run_id of the client's node, so this uses sections that come from
// the owner. CONFIG RESETSTAT changes none of the fields. Pure.
class OwnerProcess {
 public:
  // `info` has the sections persistence and cpu.
  explicit OwnerProcess(const InfoFields& info)
      : saves_(InfoNumber(info, "rdb_saves")), saved_at_s_(InfoNumber(info, "rdb_last_save_time")) {
    if (!absl::SimpleAtod(InfoField(info, "used_cpu_user"), &cpu_s_)) cpu_s_ = 0;
  }

  // False if one process cannot have given both readings.
  bool Continues(const OwnerProcess& earlier) const {
    return saves_ >= earlier.saves_ && cpu_s_ >= earlier.cpu_s_ &&
           (saves_ > 0 || saved_at_s_ == earlier.saved_at_s_);
  }

 private:
  uint64_t saves_;
  uint64_t saved_at_s_;  // Until the first save, the start of the process.
  double cpu_s_ = 0;
};

class CopySource {
 public:
  // A key that the server does not serve.
  struct Redirect {
    std::string key;
    std::optional<HostPort> server;  // From MOVED or ASK. Absent after an error such as TRYAGAIN.
    std::string error;               // The server's reply.
  };
  struct DumpResult {
    std::vector<KeyState> states;  // A key that does not exist has an empty payload.
    std::vector<Redirect> redirects;
  };
  // The numbers of keys that the server has removed by itself.
  struct RemovalCounts {
    uint64_t evicted = 0;
    uint64_t expired = 0;

    bool operator==(const RemovalCounts&) const = default;
  };

  virtual ~CopySource() = default;

  // The id of the server's process. Empty if the server hides it.
  virtual const std::string& run_id() const = 0;
  // True if a connection has failed. Changes may have gone unnoticed.
  virtual bool broken() const = 0;

  // The databases that have keys.
  virtual absl::StatusOr<std::vector<int>> Databases() = 0;
  // The number of keys in all databases.
  virtual absl::StatusOr<uint64_t> CountKeys() = 0;
  // Zero if the server hides its statistics.
  virtual absl::StatusOr<RemovalCounts> CountRemovals() = 0;
  virtual absl::StatusOr<bool> IsReplica() = 0;
  // REQUIRES: the source is a whole database, and CountKeys() has selected it.
  virtual absl::StatusOr<OwnerProcess> Owner() = 0;

  // One page of SCAN. *cursor is "0" before the first page and after the last.
  virtual absl::StatusOr<std::vector<std::string>> Scan(int database, std::string* cursor) = 0;
  // Reads the keys in one pipeline. Without `asking`, the results keep their order.
  //
  // With `asking`, a key that gets MOVED is read again after ASKING. A server that imports the slot
  // then reports a key as absent although it may still be at the slot's owner. REQUIRES then: the
  // owner has redirected the key, or this server has listed it or reported a change of it.
  virtual absl::StatusOr<DumpResult> Dump(int database, absl::Span<const std::string> keys,
                                          bool asking) = 0;
  // As Dump(), but builds each payload from the replies to ordinary commands.
  // FAILED_PRECONDITION names the first key of a type that cannot be read in this way.
  virtual absl::StatusOr<DumpResult> DumpWithCommands(int database,
                                                      absl::Span<const std::string> keys,
                                                      bool asking) = 0;

  // The changes that have arrived. Waits up to `wait` for the first. Regular calls keep the server
  // from closing the connections as idle.
  virtual absl::StatusOr<KeyChanges> Changed(absl::Duration wait) = 0;
  // All changes before this call that were not returned yet.
  virtual absl::StatusOr<KeyChanges> ChangedUntilNow() = 0;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_COPY_SOURCE_H_
