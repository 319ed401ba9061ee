// Zset: the value of a sorted set: members with scores, in order of (score, member).
//
// A small set has up to zset-max-listpack-entries members of at most zset-max-listpack-value bytes.
// It reports itself as "listpack", and files hold it as one (member, score, member, score... in
// order). In memory it is such a listpack too, or IntegerScores while its members are integers and
// those take less room. A larger set is a LargeZset, which reports itself as "skiplist". It never
// becomes small again.
//
// Every range is an interval of ranks: by score or by name it is found first (Within), then visited
// or removed. Engine thread only. Owns its members; a Spot and all views are valid until the next
// change. Invariants: at least one member once the first was inserted, else the key is deleted (the
// caller's task); no NaN. Cost: in the small form O(n) with small n; in the big one Find O(1), all
// else O(log n), and O(1) for each member visited.
#ifndef SLOTMESH_NODE_TYPES_ZSET_H_
#define SLOTMESH_NODE_TYPES_ZSET_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "node/codec/rdb_format.h"
#include "node/codec/rdb_reader.h"
#include "node/data/integer_scores.h"
#include "node/data/large_zset.h"
#include "node/data/listpack.h"
#include "node/types/compact_object.h"
#include "node/types/type_settings.h"
#include "node/types/value_loader.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

struct ScoreRange {
  double min = 0;
  double max = 0;
  bool min_exclusive = false;
  bool max_exclusive = false;
};

// An end of a range of names. kLowest is before and kHighest behind all names.
struct LexBound {
  enum class Kind : uint8_t { kLowest, kInclusive, kExclusive, kHighest };
  Kind kind = Kind::kLowest;
  std::string_view name;
};
// Meant for members that have all the same score.
struct LexRange {
  LexBound min;
  LexBound max;
};

// Ranks from `begin` up to, but not including, `end`.
struct RankInterval {
  uint64_t begin = 0;
  uint64_t end = 0;

  uint64_t size() const { return end > begin ? end - begin : 0; }
  bool empty() const { return size() == 0; }
};

class Zset final : public CompactObject {
 public:
  static constexpr ValueKind kKind = ValueKind::kZset;
  using VisitMember = absl::FunctionRef<void(std::string_view member, double score)>;

  // A member that was looked for.
  class Spot {
   public:
    bool found() const { return large_.score.has_value(); }
    // REQUIRES: found().
    double score() const { return *large_.score; }

   private:
    friend class Zset;
    std::string_view name_;
    LargeZset::Spot large_;  // The small forms use only its score and its integer.
    ListpackPos at_ = nullptr;
    uint32_t rank_ = 0;  // Among IntegerScores.
  };

  // Empty, in the form for `members` members of at most `longest` bytes.
  Zset(const TypeSettings& settings, uint64_t members, size_t longest);
  // A small form, as it is. REQUIRES: the members ascend, and none is repeated.
  explicit Zset(Listpack members);
  explicit Zset(IntegerScores members);
  ~Zset() { Release(); }
  // The score at this place of a listpack. Absent if the element is no number.
  static std::optional<double> ScoreIn(ListpackPos at);
  // Absent unless a valid listpack is a sorted set of integers, and larger than the result.
  static std::optional<IntegerScores> AsIntegerScores(const ListpackView& pairs);
  static Zset& Of(Object& object) { return static_cast<Zset&>(object); }
  static const Zset& Of(const Object& object) { return static_cast<const Zset&>(object); }

  uint64_t size() const;
  bool is_small() const { return form() != Form::kLarge; }

  // `name` stays where it is as long as the spot is used.
  Spot Find(std::string_view name) const;
  // REQUIRES: found(); no NaN.
  void SetScore(const Spot& spot, double score);
  // REQUIRES: !found(); no NaN.
  void Insert(const Spot& spot, double score, const TypeSettings& settings);
  // Both at once.
  void Put(std::string_view name, double score, const TypeSettings& settings);
  // Adds a member without searching for its name. REQUIRES: the name is absent; the member sorts
  // after all others; the constructor was given the final number of members and the longest name.
  void Append(std::string_view name, double score, const TypeSettings& settings);
  // See LargeZset::AddFirstIntegers. REQUIRES: !is_small().
  bool AddFirstIntegers(std::span<IntegerScore::Row> members) {
    return large().AddFirstIntegers(members);
  }
  // False if it is absent.
  bool Remove(std::string_view name);

  // How many come before. REQUIRES: found().
  uint64_t Rank(const Spot& spot) const;
  RankInterval Within(const ScoreRange& range) const;
  RankInterval Within(const LexRange& range) const;
  RankInterval All() const { return {0, size()}; }

  // The members of an interval (cut at the end of the set) in order, or from last to first. `visit`
  // must not change the set.
  void Visit(RankInterval interval, bool reverse, VisitMember visit) const;
  // Removes them.
  void Remove(RankInterval interval);

  // As HashTable::Scan, for ZSCAN: a small set is visited as a whole.
  uint64_t Scan(uint64_t cursor, VisitMember visit) const;
  // True if the text that a visit gets for this member stays valid until the set changes.
  bool StoresText(std::string_view member) const {
    return !is_small() && !AsInteger(member).has_value();
  }
  // How ZSCAN and modules' scans show a member's score. As in Redis and Valkey it is printf's
  // %.17g for a big set, the text of all other commands for a small one.
  std::string ScannedScore(double score) const;

  // For ZsetType.
  size_t Allocations() const;
  // Bytes allocated. O(1).
  size_t MemoryUsage() const;
  Zset* Copy() const;
  // See HashTable::Reserve.
  void Reserve(uint64_t members) {
    if (!is_small()) large().Reserve(members);
  }
  // Moves the next parts of what the object owns. Returns true after the last.
  bool RelocateSome(RelocationPlace* place, MemoryMover& mover);
  // The bytes of the set as a listpack, which may lie in `scratch`. REQUIRES: is_small().
  std::string_view AsListpack(std::optional<Listpack>& scratch) const;
  void CheckInvariants() const;

 private:
  enum class Form : uint8_t { kIntegers, kListpack, kLarge };

  // More members than these are a listpack, if the directive allows that many.
  static constexpr uint32_t kSmallIntegersMax = 1024;

  Form form() const { return static_cast<Form>(form_number()); }
  Reading<IntegerScores> integers() const { return Read<IntegerScores>(); }
  ListpackView listpack() const { return *Read<Listpack>(); }
  LargeZset& large() const { return Held<LargeZset>(); }

  void Release();
  void ConvertToListpack();
  void Enlarge(uint64_t hash_seed);
  void InsertInteger(IntegerScore added);
  // Call after a listpack has got a new member.
  void PackIfWorthwhile();
  void InsertIntoListpack(std::string_view name, double score);
  template <typename Before>
  uint64_t CountWhile(Before before) const;
  uint64_t RankOfBound(double score, bool after) const;
  uint64_t RankOfBound(const LexBound& bound, bool is_max) const;
};

// The one description of all sorted sets.
const ValueType& ZsetType();

// A sorted set out of one of its serialised forms; see LoadValue. Members out of order, twice or
// with a score that is no number are DATA_LOSS.
absl::StatusOr<Object*> LoadZset(RdbType form, RdbReader& reader, const TypeSettings& settings);
// See NewValueLoader. REQUIRES: kZset or kZset2.
std::unique_ptr<ValueLoader> NewZsetLoader(RdbType form, const TypeSettings& settings);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_ZSET_H_
