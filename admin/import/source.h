// Source reads one server as any client could, while others write to it: SCAN lists its keys, DUMP
// reads them, and CLIENT TRACKING reports which have changed.
//
// Blocking and thread-compatible. A database that the server lacks reads as an empty one.
#ifndef SLOTMESH_ADMIN_IMPORT_SOURCE_H_
#define SLOTMESH_ADMIN_IMPORT_SOURCE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/time/time.h"
#include "absl/types/span.h"
#include "admin/import/change_feed.h"
#include "admin/import/patient_client.h"
#include "admin/resp/layout.h"
#include "admin/view/info_fields.h"
#include "admin/writer/key_state.h"

namespace slotmesh::admin {

// Returns the databases that INFO lists with keys.
absl::StatusOr<std::vector<int>> ListDatabases(RespClient& client);
// The same for a single port, whose INFO leaves out the nodes that do not answer. Also asks each
// database below the directive `databases` for its size, and fails if one does not answer.
absl::StatusOr<std::vector<int>> ProbeDatabases(RespClient& client);

// OwnerProcess tells the processes apart that own a whole database one after the other.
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

class Source {
 public:
  // A key that the server does not answer for.
  struct Elsewhere {
    std::string key;
    std::optional<HostPort> server;  // Of the cluster, that does; absent if nobody does now.
    std::string error;               // The server's words.
  };
  struct Taken {
    std::vector<KeyState> states;
    std::vector<Elsewhere> elsewhere;
  };
  // The numbers of keys that the server has removed by itself.
  struct Drops {
    uint64_t evicted = 0;
    uint64_t expired = 0;

    bool operator==(const Drops&) const = default;
  };
  enum class Tracking : uint8_t { kNone, kIfAllowed, kRequired };
  struct Options {
    OpenConnection open;
    std::function<absl::Time()> now;
    std::function<bool()> keeps_waiting;  // As for a PatientClient.
    Tracking tracking = Tracking::kNone;
    std::optional<int> only;  // The source is this one database of a single port.
  };

  // FAILED_PRECONDITION with the server's words if it refuses tracking that is required.
  static absl::StatusOr<std::unique_ptr<Source>> Open(const HostPort& address,
                                                      const Options& options);

  // The id of the server's process. Empty if it does not say.
  const std::string& run_id() const { return run_id_; }
  // How far the server's clock is ahead of the tool's. Absent if it does not say.
  std::optional<absl::Duration> clock_ahead() const { return clock_ahead_; }
  bool tracks() const { return feed_.has_value(); }
  // Makes later states carry deadlines instead of remaining times, if the server has PEXPIRETIME.
  absl::Status PreferDeadlines();

  // Those that have keys now.
  absl::StatusOr<std::vector<int>> Databases();
  // In all of them.
  absl::StatusOr<uint64_t> CountKeys();
  // Zero if the server hides its statistics.
  absl::StatusOr<Drops> CountDrops();
  absl::StatusOr<bool> IsReplica();
  // REQUIRES: the source is a whole database, and CountKeys() has selected it.
  absl::StatusOr<OwnerProcess> Owner();

  // Some keys of the database. *cursor is "0" to begin with, and is so again at the end.
  absl::StatusOr<std::vector<std::string>> Scan(int database, std::string* cursor);
  // Reads the keys in one pipeline. Without `asks`, the results keep their order.
  // `asks`: a key of a slot that is on its way here is here or gone. REQUIRES then: the server
  // before has said so, or this one has told that the key was changed.
  absl::StatusOr<Taken> Take(int database, absl::Span<const std::string> keys, bool asks);
  // As Take, but reads each key with ordinary commands instead of DUMP.
  // FAILED_PRECONDITION names the first key of a type that cannot be read in this way.
  absl::StatusOr<Taken> TakePlainly(int database, absl::Span<const std::string> keys, bool asks);
  // The changes that have arrived. Waits up to `wait` for the first. Regular calls keep the server
  // from closing the connections as idle.
  absl::StatusOr<KeyChanges> Changed(absl::Duration wait);
  // All changes before this call that were not returned yet.
  absl::StatusOr<KeyChanges> ChangedUntilNow();

  // True if a connection has failed. Changes may have gone unnoticed.
  bool broken() const { return data_.broken() || (feed_.has_value() && feed_->broken()); }

 private:
  Source(const HostPort& address, const Options& options, RespClient data)
      : address_(address),
        options_(options),
        data_(address, std::move(data), options.keeps_waiting) {}
  absl::Status Identify();
  absl::Status Track();
  absl::Status OpenFeed(bool redirected);
  // True if the server has run SWAPDB since the last call.
  absl::StatusOr<bool> HasSwapped();
  // False if the server lacks the database.
  absl::StatusOr<bool> Select(int database);
  // `asks`: also for keys of slots that are on their way here.
  absl::Status TakeSome(int database, absl::Span<const std::string> keys, bool asks, Taken* taken);
  // An error reply becomes a RefusalOf() it.
  absl::StatusOr<KeyState> ReadPlainly(int database, const std::string& key, bool asks);
  const char* ttl_command() const { return reads_deadlines_ ? "PEXPIRETIME" : "PTTL"; }
  // `ttl` is the reply to ttl_command().
  KeyState StateOf(int database, const std::string& key, std::string payload, int64_t ttl) const;

  const HostPort address_;
  const Options options_;
  PatientClient data_;
  std::optional<ChangeFeed> feed_;
  std::string run_id_;
  std::optional<absl::Duration> clock_ahead_;
  bool reads_deadlines_ = false;
  int database_ = 0;    // That data_ is in.
  uint64_t swaps_ = 0;  // The server's count of SWAPDB, when last asked.
  absl::Time caught_up_at_ = absl::InfinitePast();
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SOURCE_H_
