// LargeSet: the members of a set that OBJECT ENCODING calls "hashtable". An IntegerTable holds
// those that are the canonical text of an int64, and a SetTable holds all others. So no new member
// makes a large set convert its old ones.
//
// A member's text is valid until the set changes or, for an integer, until the visit ends.
// Thread-compatible. Cost: O(1). A member of 14 bytes takes 29 to 30.
#ifndef SLOTMESH_NODE_DATA_LARGE_SET_H_
#define SLOTMESH_NODE_DATA_LARGE_SET_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/random/bit_gen_ref.h"
#include "node/data/integer_table.h"
#include "node/data/listpack.h"
#include "node/data/memory_mover.h"
#include "node/data/set_member.h"

namespace slotmesh::node {

class LargeSet {
 public:
  using VisitMember = absl::FunctionRef<void(std::string_view)>;

  explicit LargeSet(uint64_t hash_seed) : texts_(hash_seed) {}
  LargeSet(const LargeSet& other);
  LargeSet& operator=(const LargeSet&) = delete;
  ~LargeSet();

  uint64_t size() const { return texts_.size() + (integers_ != nullptr ? integers_->size() : 0); }
  bool Contains(int64_t member) const {
    return integers_ != nullptr && integers_->Contains(static_cast<uint64_t>(member));
  }
  bool Contains(std::string_view member) const {
    if (const std::optional<int64_t> integer = AsInteger(member)) return Contains(*integer);
    return static_cast<bool>(texts_.Find(HashBytes(member, texts_.seed()), member));
  }

  // The set is about to grow to this size. See HashTable::Reserve.
  void Reserve(uint64_t members) { expected_ = members > size() ? members - size() : 0; }
  // These two return false if the member was there.
  bool Add(std::string_view member);
  bool Add(int64_t member);
  // Adds all at once, which is faster. Adds none and returns false if one is repeated. REQUIRES:
  // the set is empty, and there is a member.
  bool AddFirstIntegers(std::span<const PackedRows<1>::Row> members);
  // False if it was not there.
  bool Remove(std::string_view member);

  // The members lie in buckets, which are numbered until the set changes.
  uint64_t bucket_count() const { return integer_buckets() + texts_.bucket_count(); }
  // Calls one of the two functions for each member of a bucket, and prefetches for later buckets.
  template <typename VisitInteger, typename VisitText>
  void VisitBucket(uint64_t bucket, VisitInteger&& visit_integer, VisitText&& visit_text) const {
    if (bucket < integer_buckets()) {
      const PackedRows<1>& rows = integers_->buckets()[bucket];
      for (uint32_t i = 0; i < rows.size(); ++i) visit_integer(static_cast<int64_t>(rows.At(i)[0]));
      return;
    }
    constexpr uint32_t kAhead = 2;
    const auto index = static_cast<uint32_t>(bucket - integer_buckets());
    texts_.PrefetchElementsAt(index + kAhead);
    texts_.VisitBucket(index, [&](SetTable::Position at) { visit_text(SetTable::At(at)->text()); });
  }
  // One step of a scan, as HashTable::Scan.
  template <typename Visit>
  uint64_t Scan(uint64_t cursor, Visit&& visit) const {
    ListpackText scratch;
    return ScanBothTables(
        cursor, integers_.get(),
        [&](const PackedRows<1>::Row& row) {
          visit(IntegerText(static_cast<int64_t>(row[0]), scratch));
        },
        [&](uint64_t at) {
          return texts_.Scan(at, [&](const SetMember& member) { visit(member.text()); });
        });
  }
  // A member, each equally likely. REQUIRES: the set is not empty.
  ListpackValue Random(absl::BitGenRef random) const;
  // `count` different members, each choice equally likely. REQUIRES: count is far below size().
  void Sample(uint64_t count, absl::BitGenRef random, VisitMember visit) const;

  // Defragmentation of the object itself. Returns where it is now.
  LargeSet* Relocate(MemoryMover& mover);
  // Moves some members from these two buckets on. Returns true after the last.
  bool RelocateSome(uint64_t* next_text, uint64_t* next_integer, MemoryMover& mover);
  // Bytes allocated, with the object itself. O(1).
  size_t MemoryUsage() const;
  // About how many allocations there are.
  uint64_t Allocations() const { return integer_buckets() + texts_.size(); }
  void CheckInvariants() const;

 private:
  uint64_t integer_buckets() const {
    return integers_ != nullptr ? integers_->buckets().size() : 0;
  }

  SetTable texts_;
  std::unique_ptr<IntegerTable<1>> integers_;  // Null if it would be empty.
  // Members that Reserve() has announced. Only a text shows that `texts_` needs room for them.
  uint64_t expected_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_LARGE_SET_H_
