// SideReader reads any key of a source or a destination, for a comparison. It follows redirections,
// and retries through failovers.
//
// Blocking and thread-compatible. Holds one connection to each server that it has read.
#ifndef SLOTMESH_ADMIN_IMPORT_SIDE_READER_H_
#define SLOTMESH_ADMIN_IMPORT_SIDE_READER_H_

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "absl/types/span.h"
#include "admin/import/copy_side.h"
#include "admin/import/key_match.h"
#include "admin/import/source.h"

namespace slotmesh::admin {

// A side may fail to answer for some of its keys for this long, as during a failover.
inline constexpr absl::Duration kOutageTimeout = absl::Minutes(1);

// All functions are thread-safe.
struct ReadEnvironment {
  std::function<absl::Time()> now;
  std::function<void(absl::Duration)> sleep;
  std::function<bool()> cancelled = [] { return false; };
};

// True for the errors that a failover, a move or a restart can cause.
bool IsTransientFailure(const absl::Status& status);

// The options of a connection that waits for `server` until it is replaced. They borrow `side` and
// `environment`.
Source::Options OptionsToRead(const CopySide& side, const HostPort& server,
                              const ReadEnvironment& environment);

class SideReader {
 public:
  // Borrows `environment`.
  SideReader(CopySide side, const ReadEnvironment& environment)
      : side_(std::move(side)), env_(environment) {}
  SideReader(const SideReader&) = delete;
  SideReader& operator=(const SideReader&) = delete;

  void set_side(const CopySide& side) { side_ = side; }

  // Returns one reading for each name, in order. UNAVAILABLE after kOutageTimeout.
  absl::StatusOr<std::vector<KeyReading>> Read(int database, absl::Span<const std::string> names);
  // As Source::Scan(). It does not retry, because a cursor is valid for one process only.
  absl::StatusOr<std::vector<std::string>> Scan(const HostPort& server, int database,
                                                std::string* cursor);

 private:
  struct Request {
    int database = 0;
    absl::Span<const std::string> names;
    std::vector<KeyReading> readings;
    std::vector<bool> done;
  };

  absl::StatusOr<Source*> Connect(const HostPort& server);
  // Tries each key that is not done. Succeeds if all are done then.
  absl::Status TryOnce(Request& request);
  // `indexes` select keys of the request. REQUIRES with `asking`: there is only one.
  absl::Status ReadFrom(const HostPort& server, absl::Span<const size_t> indexes, bool asking,
                        Request& request);

  CopySide side_;
  const ReadEnvironment& env_;
  std::map<std::string, std::unique_ptr<Source>> servers_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SIDE_READER_H_
