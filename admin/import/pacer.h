// Pacer delays the copies of large keys that change again and again, because each DUMP stalls the
// server's other clients.
//
// A key whose DUMP took t waits 50 t before its next copy. The busy keys of one server also share
// that budget, so together they get 2% of its time. Tracking names no database, so a name stands
// for the keys of all databases. Pure and thread-compatible. Holds one entry for each large key.
#ifndef SLOTMESH_ADMIN_IMPORT_PACER_H_
#define SLOTMESH_ADMIN_IMPORT_PACER_H_

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/time/time.h"

namespace slotmesh::admin {

// A key is large if its payload has at least this size.
inline constexpr size_t kLargeKeyBytes = 128 << 10;

class Pacer {
 public:
  static constexpr int kWaitFactor = 50;

  struct Cost {
    absl::Duration dump;
    absl::Duration copy;  // Includes the dump.
  };

  // Call after each copy of a key. `bytes` is 0 if the key does not exist.
  void OnCopied(absl::Time now, int database, const std::string& name, size_t bytes, Cost cost);
  // Call for a key that has changed after `since`. True if it is large, and so has been queued.
  bool Defer(const std::string& name, absl::Time since);
  // The time from which TakeDue() returns a key. Infinite if none waits.
  absl::Time NextDue() const;
  std::optional<std::string> TakeDue(absl::Time now);
  // Ignores the pace.
  std::vector<std::string> TakeAll();

  size_t waiting() const { return queue_.size(); }
  // The earliest `since` of the waiting keys. Infinite if none waits. Linear in their number.
  absl::Time OldestChange() const;
  // The time that copying all waiting keys would take. Linear in their number.
  absl::Duration WaitingCost() const;

 private:
  struct LargeKey {
    std::map<int, absl::Duration> copy_times;  // By database.
    absl::Time due = absl::InfinitePast();
    bool busy = false;  // It has changed after a copy.
  };

  absl::flat_hash_map<std::string, LargeKey> large_;
  absl::flat_hash_map<std::string, absl::Time> changed_since_;  // Of the keys in queue_.
  std::set<std::pair<absl::Time, std::string>> queue_;          // By the time at which each is due.
  absl::Time budget_free_at_ = absl::InfinitePast();
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_PACER_H_
