// KeyComparer reads keys on both sides of a copy and matches them. It writes nothing.
//
// Blocking and thread-compatible. A call runs on up to kThreadsMax threads. Each key is read once,
// so a key that changes meanwhile may seem to differ. A walk holds a KeyHashSet of the source's
// keys.
#ifndef SLOTMESH_ADMIN_IMPORT_KEY_COMPARER_H_
#define SLOTMESH_ADMIN_IMPORT_KEY_COMPARER_H_

#include <cstddef>
#include <deque>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "absl/types/span.h"
#include "admin/import/copy_side.h"
#include "admin/import/differences.h"
#include "admin/import/read_limits.h"
#include "admin/import/side_reader.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

// Selects the keys of `slots` in all databases, and all keys of `databases`.
struct KeyScope {
  slots::SlotSet slots;
  std::set<int> databases;

  bool empty() const { return slots.empty() && databases.empty(); }
};

class KeyComparer {
 public:
  static constexpr size_t kThreadsMax = 8;

  struct Options {
    ReadEnvironment environment;
    // True for a key that the destination may have although the source lacks it. Thread-safe.
    std::function<bool(int database, const std::string& name)> is_spared =
        [](int, const std::string&) { return false; };
  };
  struct Walk {
    const CopySide& source;
    const CopySide& destination;
    const std::set<int>& databases;
    KeyScope scope = {.slots = slots::SlotSet::All()};
    bool extras_only = false;  // Reads only the keys that the source does not list.
  };
  // Gets the size of a batch, and those of its keys that are unequal, large or streams. It also
  // gets empty batches while nothing is compared. Calls do not overlap.
  using Sink = absl::FunctionRef<void(absl::Span<const ComparedKey> notable, size_t compared)>;

  // Borrows `rate`, which limits the reads of the source.
  KeyComparer(const CopySide& source, const CopySide& destination, ReadRate& rate, Options options);

  // Takes newer layouts, so that no read waits for a server that has been replaced.
  void SetSides(const CopySide& source, const CopySide& destination);

  // Compares the keys that either side lists. It may miss the keys of slots that move meanwhile.
  absl::Status CompareAll(const Walk& walk, Sink sink);
  // Compares the keys of these names in each of the databases.
  absl::Status Compare(const std::set<int>& databases, absl::Span<const std::string> names,
                       Sink sink);

 private:
  // One thread's connections to both sides.
  struct Readers {
    Readers(const CopySide& from, const CopySide& to, const ReadEnvironment& environment)
        : source(from, environment), destination(to, environment) {}

    SideReader source;
    SideReader destination;
    ReadBatchSize batch;
  };
  using Selector = absl::FunctionRef<bool(int database, const std::string& name)>;

  // Stops starting jobs at the first error, and returns it.
  absl::Status RunJobs(size_t count, absl::FunctionRef<absl::Status(Readers&, size_t)> job);
  // Lists the keys of `side` through `reader`, and compares those that `selects` accepts.
  absl::Status WalkSide(const Walk& walk, const CopySide& side, SideReader Readers::*reader,
                        Selector selects, Sink sink);
  absl::Status CompareOn(Readers& lane, int database, absl::Span<const std::string> names,
                         Sink sink);
  absl::Status Report(Sink sink, absl::Span<const ComparedKey> notable, size_t compared);
  bool IsSpared(int database, const std::string& name) const;

  const Options options_;
  ReadRate& rate_;
  std::deque<Readers> readers_;
  absl::Mutex sink_mutex_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_KEY_COMPARER_H_
