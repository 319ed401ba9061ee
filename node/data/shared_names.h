// The lists of field names that hashes share, so that records with equal fields store only their
// values.
//
// The lists form a tree: each is its parent with one more name. A hash walks down the tree as it
// gets its fields. A list is created only after several hashes have asked for it, so ids and other
// names that differ from hash to hash cost nothing. The more memory the lists take, the more
// requests a new one needs. Rare kinds of hashes therefore leave room for the common ones.
//
// Only one thread at a time may use SharedNames and follow the tree. Any thread may release a list.
// The names of a list never change, and nothing here locks, so a forked child can read them. A list
// may outlive its SharedNames.
#ifndef SLOTMESH_NODE_DATA_SHARED_NAMES_H_
#define SLOTMESH_NODE_DATA_SHARED_NAMES_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "node/data/element_pack.h"

namespace slotmesh::node {

// Distinct names in an order. Its hashes, its children and its SharedNames each hold a reference.
class NameList {
 public:
  static constexpr uint32_t kNamesMax = 128;

  NameList(const NameList&) = delete;
  NameList& operator=(const NameList&) = delete;

  // Only short strings.
  const ElementPack& names() const { return names_; }
  // The child that was last asked for, if it adds this name. Otherwise null.
  NameList* RecentChild(std::string_view name) const {
    return recent_child_ != nullptr && recent_child_->EndsWith(name) ? recent_child_ : nullptr;
  }

  void Retain() { references_.fetch_add(1, std::memory_order_relaxed); }
  void Release();

 private:
  friend class SharedNames;

  NameList() = default;
  NameList(NameList& parent, std::string_view name, uint64_t fingerprint);
  ~NameList() = default;

  // Two overlapping words compare the usual name in less time than a call of memcmp takes.
  template <typename Word>
  static bool HaveEqualEnds(std::string_view a, std::string_view b) {
    const size_t last = a.size() - sizeof(Word);
    return std::memcmp(a.data(), b.data(), sizeof(Word)) == 0 &&
           std::memcmp(a.data() + last, b.data() + last, sizeof(Word)) == 0;
  }
  bool EndsWith(std::string_view name) const {
    if (name.size() != last_name_.size()) return false;
    if (name.size() < 4 || name.size() > 16) return name == last_name_;
    return name.size() < 8 ? HaveEqualEnds<uint32_t>(name, last_name_)
                           : HaveEqualEnds<uint64_t>(name, last_name_);
  }
  size_t MemoryUsage() const;

  std::atomic<uint64_t> references_ = 1;
  uint8_t sweeps_to_stay_ = 0;  // See SharedNames::kSweepsWhileGrowing.
  ElementPack names_;
  std::string_view last_name_;  // Within `names_`.
  NameList* recent_child_ = nullptr;
  NameList* parent_ = nullptr;
  uint64_t fingerprint_ = 0;  // A seeded hash of all names.
};

class SharedNames {
 public:
  // The request that creates the first lists. The hashes that asked before keep their own names.
  static constexpr uint32_t kRequestsToCreate = 4;
  // One more request is needed for each time that the lists have this many bytes.
  static constexpr size_t kBytesPerFurtherRequest = 4096;
  // No hash holds a list while its next name is not shared yet. The list must outlast this many
  // calls of FreeUnused(), or hashes that arrive slowly would never share all their names.
  static constexpr uint8_t kSweepsWhileGrowing = 60;
  // No list is created beyond this.
  static constexpr size_t kListBytesMax = size_t{4} << 20;

  explicit SharedNames(uint64_t hash_seed);
  ~SharedNames();
  SharedNames(const SharedNames&) = delete;
  SharedNames& operator=(const SharedNames&) = delete;

  // The list without names.
  NameList& root() { return *root_; }
  // The list that has the names of `parent` and then `name`. Null if it is not shared. That is
  // always so for an integer, a long name and a repeated name. Without a reference, the result is
  // valid until FreeUnused().
  NameList* Extend(NameList& parent, std::string_view name) {
    NameList* const recent = parent.RecentChild(name);
    return recent != nullptr ? recent : FindOrCreate(parent, name);
  }
  // The list without the name at `index`. Otherwise like Extend().
  NameList* Without(NameList& list, uint32_t index);

  // Frees the lists that no hash needs. Call it once a second. O(lists).
  void FreeUnused();
  // Bytes allocated. O(1).
  size_t MemoryUsage() const;

 private:
  // Counts the requests for a list that does not exist. A request adds two points, and one for
  // another list in the same place takes one. So the more frequent list gets the place.
  struct Candidate {
    uint16_t tag = 0;
    uint16_t points = 0;
  };
  static constexpr size_t kCandidates = 4096;

  NameList* FindOrCreate(NameList& parent, std::string_view name);
  // Returns true if the list has now been requested often enough.
  bool CountRequest(uint64_t fingerprint);

  NameList* root_;
  std::vector<NameList*> lists_;  // The oldest first, so each parent precedes its children.
  absl::flat_hash_map<uint64_t, NameList*> by_fingerprint_;
  size_t list_bytes_ = 0;
  std::vector<Candidate> candidates_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_SHARED_NAMES_H_
