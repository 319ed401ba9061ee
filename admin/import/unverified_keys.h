// While a copy runs, a key that differs may only be waiting for its next copy. UnverifiedKeys holds
// the names of the keys that are not known to be equal, and decides when to compare them.
//
// A key is due once the copy has caught up with its last change. So a difference that remains is no
// lag, and a key that changes all the time is read only at the end. Pure and thread-compatible.
// Holds at most one entry for each name.
#ifndef SLOTMESH_ADMIN_IMPORT_UNVERIFIED_KEYS_H_
#define SLOTMESH_ADMIN_IMPORT_UNVERIFIED_KEYS_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/time/time.h"
#include "admin/import/differences.h"

namespace slotmesh::admin {

// The destination has every change that the source made before these times.
struct CopiedUntil {
  absl::Time small_keys = absl::InfinitePast();
  absl::Time large_keys = absl::InfinitePast();
};

class UnverifiedKeys {
 public:
  struct Summary {
    size_t all = 0;
    size_t undecided = 0;  // They have differed, but the copy may only have been behind.
    size_t differing = 0;
    std::string example;  // One of those that differ.
  };

  void OnSourceChange(const std::string& name, absl::Time now);
  void OnDestinationChange(const std::string& name, absl::Time now);
  // `was_due`: the last TakeDue() has returned the name. An equal key needs a call only if it is
  // large or a stream. Report the changes up to the comparison before calling Summarise().
  void OnCompared(const ComparedKey& key, bool was_due, absl::Time now);

  // The caller compares the returned keys in all databases. They count as equal unless it reports
  // otherwise.
  std::vector<std::string> TakeDue(const CopiedUntil& copied);
  std::vector<std::string> TakeAll();
  // Call when the copy has ended. All streams become unverified, and their groups count from then
  // on.
  void OnCopyEnded(absl::Time now);

  // Linear in the number of entries.
  Summary Summarise() const;

 private:
  enum class State : uint8_t {
    kChanged,    // A side has reported a change, and the key has not been compared since.
    kUndecided,  // It has differed, but the copy may have been behind.
    kDiffers,    // It has differed after the copy caught up. Only a change makes it due again.
  };
  struct Entry {
    absl::Time since;  // The key is due when the copy has passed this time.
    State state = State::kChanged;
  };

  absl::flat_hash_map<std::string, Entry> entries_;
  absl::flat_hash_set<std::string> large_;         // The copy paces them, so they are due later.
  absl::flat_hash_set<std::string> due_as_large_;  // In the last TakeDue().
  absl::flat_hash_set<std::string> streams_;
  bool copy_ended_ = false;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_UNVERIFIED_KEYS_H_
