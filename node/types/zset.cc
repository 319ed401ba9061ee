#include "node/types/zset.h"

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>

#include "absl/container/fixed_array.h"
#include "node/resp/numbers.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

// The score that stands behind a member in the small form.
double ScoreAt(ListpackPos at) { return Zset::ScoreIn(at).value_or(0); }

bool IsInteger(double score) {
  constexpr double kIntegerMax = 0x1p62;
  return std::abs(score) <= kIntegerMax && score == std::trunc(score);
}

// A score as the small form keeps it: an integer (which has no -0) or text.
class PackedScore {
 public:
  explicit PackedScore(double score) {
    if (IsInteger(score)) {
      item_ = ListpackItem(static_cast<int64_t>(score));
    } else {
      item_ = ListpackItem(std::string_view(text_, FormatDouble(score, text_)));
    }
  }
  PackedScore(const PackedScore&) = delete;
  PackedScore& operator=(const PackedScore&) = delete;
  const ListpackItem& item() const { return item_; }

 private:
  char text_[kDoubleTextMax];
  ListpackItem item_;
};

bool HasRoomFor(const Listpack& members, std::string_view name) {
  return members.CanGrow(name.size() + kDoubleTextMax + 2 * kListpackOverheadMax);
}

void InsertBefore(Listpack& members, ListpackPos at, const ListpackItem& name, double score) {
  const PackedScore packed(score);
  const ListpackItem items[] = {name, packed.item()};
  members.Splice(at, 0, items);
}

bool IsBefore(double score, std::string_view name, double other_score, std::string_view other) {
  return score != other_score ? score < other_score : name < other;
}

// The bytes that a member and its score take in a listpack.
size_t ListpackBytesOf(const IntegerScore& member) {
  return ListpackItem(member.member).EncodedSize() + PackedScore(member.score).item().EncodedSize();
}

Listpack ListpackOf(const IntegerScores& members) {
  absl::FixedArray<int64_t, 256> integers(size_t{2} * members.size());
  uint32_t rank = 0;
  for (; rank < members.size() && IsInteger(members.At(rank).score); ++rank) {
    const IntegerScore member = members.At(rank);
    integers[size_t{2} * rank] = member.member;
    integers[size_t{2} * rank + 1] = static_cast<int64_t>(member.score);
  }
  Listpack listpack(std::span<const int64_t>(integers.data(), size_t{2} * rank));
  // The first score that needs a text ends the fast path.
  for (; rank < members.size(); ++rank) {
    const IntegerScore member = members.At(rank);
    InsertBefore(listpack, listpack.end(), member.member, member.score);
  }
  return listpack;
}

}  // namespace

std::optional<double> Zset::ScoreIn(ListpackPos at) {
  const ListpackValue number = ListpackView::Get(at);
  if (number.is_integer()) return static_cast<double>(number.integer);
  return ParseDouble({number.text, number.length});
}

std::optional<IntegerScores> Zset::AsIntegerScores(const ListpackView& pairs) {
  const uint32_t size = pairs.count() / 2;
  if (pairs.count() % 2 != 0 || size < IntegerScores::kWorthwhileSize || size > kSmallIntegersMax)
    return std::nullopt;
  IntegerScores::Rows rows;
  for (ListpackPos at = pairs.First(); at != nullptr; at = pairs.Next(at)) {
    const ListpackValue name = ListpackView::Get(at);
    if (!name.is_integer()) return std::nullopt;
    const std::optional<double> score = ScoreIn(at = pairs.Next(at));
    if (!score) return std::nullopt;
    const IntegerScore member = {name.integer, *score};
    if (!rows.empty() && !(IntegerScore::Of(rows.back()) < member)) return std::nullopt;
    rows.push_back(member.row());
  }
  if (IntegerScores::HasRepeatedKey(rows)) return std::nullopt;
  IntegerScores members(rows);
  if (members.size() * members.row_bytes() > pairs.size_bytes()) return std::nullopt;
  return members;
}

Zset::Zset(const TypeSettings& settings, uint64_t members, size_t longest) : CompactObject(kKind) {
  if (members > settings.zset_max_listpack_entries || longest > settings.zset_max_listpack_value) {
    Hold(Form::kLarge, new LargeZset(settings.hash_seed));
  } else {
    Emplace<Listpack>(Form::kListpack);
  }
}

Zset::Zset(Listpack members) : CompactObject(kKind) {
  Emplace<Listpack>(Form::kListpack, std::move(members));
}

Zset::Zset(IntegerScores members) : CompactObject(kKind) {
  Emplace<IntegerScores>(Form::kIntegers, std::move(members));
}

void Zset::Release() {
  switch (form()) {
    case Form::kIntegers:
      return Destroy<IntegerScores>();
    case Form::kListpack:
      return Destroy<Listpack>();
    case Form::kLarge:
      return delete &large();
  }
}

std::string Zset::ScannedScore(double score) const {
  char text[kDoubleTextMax];
  return std::string(text, is_small() ? FormatDouble(score, text) : FormatDouble17(score, text));
}

uint64_t Zset::size() const {
  if (form() == Form::kIntegers) return integers()->size();
  return is_small() ? listpack().count() / 2 : large().size();
}

Zset::Spot Zset::Find(std::string_view name) const {
  Spot spot;
  spot.name_ = name;
  if (form() == Form::kLarge) {
    large().Find(name, &spot.large_);
  } else if (form() == Form::kListpack) {
    spot.at_ = listpack().Find(ListpackItem(name), listpack().First(), 1);
    if (spot.at_ != nullptr) spot.large_.score = ScoreAt(listpack().Next(spot.at_));
  } else if (spot.large_.integer = AsInteger(name); spot.large_.integer.has_value()) {
    const std::optional<uint32_t> rank = integers()->Find(*spot.large_.integer);
    if (rank.has_value()) spot.large_.score = integers()->At(spot.rank_ = *rank).score;
  }
  return spot;
}

void Zset::SetScore(const Spot& spot, double score) {
  if (form() == Form::kLarge) return large().Put(spot.large_, score);
  if (form() == Form::kIntegers) {
    Write<IntegerScores>()->Erase(spot.rank_);
    return InsertInteger({*spot.large_.integer, score});
  }
  const std::string name(spot.name_);  // It may be the listpack's.
  Write<Listpack>()->Erase(spot.at_, 2);
  InsertIntoListpack(name, score);
}

void Zset::Insert(const Spot& spot, double score, const TypeSettings& settings) {
  const std::string_view name = spot.name_;
  if (!is_small()) return large().Put(spot.large_, score);
  if (size() < settings.zset_max_listpack_entries &&
      name.size() <= settings.zset_max_listpack_value) {
    if (spot.large_.integer.has_value() && size() < kSmallIntegersMax)
      return InsertInteger({*spot.large_.integer, score});
    ConvertToListpack();
    if (HasRoomFor(*Read<Listpack>(), name)) {
      InsertIntoListpack(name, score);
      return PackIfWorthwhile();
    }
  }
  Enlarge(settings.hash_seed);
  large().Add(name, score);
}

void Zset::Put(std::string_view name, double score, const TypeSettings& settings) {
  const Spot spot = Find(name);
  if (spot.found()) {
    SetScore(spot, score);
  } else {
    Insert(spot, score, settings);
  }
}

void Zset::Append(std::string_view name, double score, const TypeSettings& settings) {
  if (form() == Form::kIntegers) {
    const std::optional<int64_t> integer = AsInteger(name);
    if (integer.has_value() && size() < kSmallIntegersMax) return InsertInteger({*integer, score});
    ConvertToListpack();
  }
  if (is_small() && !HasRoomFor(*Read<Listpack>(), name)) Enlarge(settings.hash_seed);
  if (!is_small()) return large().Add(name, score);
  InsertBefore(*Write<Listpack>(), listpack().end(), name, score);
  PackIfWorthwhile();
}

void Zset::PackIfWorthwhile() {
  if (size() != IntegerScores::kWorthwhileSize) return;
  std::optional<IntegerScores> members = AsIntegerScores(listpack());
  if (!members.has_value()) return;
  Release();
  Emplace<IntegerScores>(Form::kIntegers, *std::move(members));
}

bool Zset::Remove(std::string_view name) {
  if (!is_small()) return large().Erase(name);
  if (form() == Form::kIntegers) {
    const Spot spot = Find(name);
    if (spot.found()) Write<IntegerScores>()->Erase(spot.rank_);
    return spot.found();
  }
  const ListpackPos at = listpack().Find(ListpackItem(name), listpack().First(), 1);
  if (at == nullptr) return false;
  Write<Listpack>()->Erase(at, 2);
  return true;
}

void Zset::InsertInteger(IntegerScore added) {
  if (added.score == 0) added.score = 0;  // A listpack has no -0.
  const size_t old_row_bytes = integers()->row_bytes();
  Write<IntegerScores>()->Insert(added);
  // All rows are as wide as the widest. Only a wider row or a narrow member favours a listpack.
  const size_t row_bytes = integers()->row_bytes();
  if (row_bytes == old_row_bytes && ListpackBytesOf(added) >= row_bytes) return;
  size_t listpack_bytes = 0;
  for (uint32_t i = 0; i < size(); ++i) listpack_bytes += ListpackBytesOf(integers()->At(i));
  if (listpack_bytes < size() * row_bytes) ConvertToListpack();
}

void Zset::InsertIntoListpack(std::string_view name, double score) {
  const ListpackView members = listpack();
  ListpackText scratch;
  ListpackPos at = members.First();
  while (at != nullptr) {
    const ListpackPos score_at = members.Next(at);
    const double other = ScoreAt(score_at);
    if (score < other) break;
    if (score == other && name < ListpackView::Get(at).Text(scratch)) break;
    at = members.Next(score_at);
  }
  InsertBefore(*Write<Listpack>(), at != nullptr ? at : members.end(), name, score);
}

// Does nothing to a listpack. REQUIRES: is_small().
void Zset::ConvertToListpack() {
  if (form() == Form::kListpack) return;
  Listpack members = ListpackOf(*integers());
  Release();
  Emplace<Listpack>(Form::kListpack, std::move(members));
}

void Zset::Enlarge(uint64_t hash_seed) {
  auto* const set = new LargeZset(hash_seed);
  Visit(All(), /*reverse=*/false,
        [&](std::string_view member, double score) { set->Add(member, score); });
  Release();
  Hold(Form::kLarge, set);
}

// --- Ranks. ---

// How many members come first for which `before(member, score)`. REQUIRES: a listpack.
template <typename Before>
uint64_t Zset::CountWhile(Before before) const {
  uint64_t count = 0;
  const ListpackView members = listpack();
  for (ListpackPos at = members.First(); at != nullptr; ++count) {
    const ListpackPos score_at = members.Next(at);
    if (!before(at, score_at)) break;
    at = members.Next(score_at);
  }
  return count;
}

uint64_t Zset::Rank(const Spot& spot) const {
  if (form() == Form::kLarge) return large().Rank(spot.large_);
  if (form() == Form::kIntegers) return spot.rank_;
  return CountWhile([&](ListpackPos at, ListpackPos) { return at != spot.at_; });
}

uint64_t Zset::RankOfBound(double score, bool after) const {
  if (form() == Form::kLarge) return large().CountBelow(score, after);
  const auto before = [&](double other) { return after ? other <= score : other < score; };
  if (form() == Form::kIntegers)
    return integers()->CountBefore([&](const IntegerScore& other) { return before(other.score); });
  return CountWhile([&](ListpackPos, ListpackPos score_at) { return before(ScoreAt(score_at)); });
}

RankInterval Zset::Within(const ScoreRange& range) const {
  if (range.min > range.max ||
      (range.min == range.max && (range.min_exclusive || range.max_exclusive))) {
    return {};
  }
  return {RankOfBound(range.min, range.min_exclusive),
          RankOfBound(range.max, !range.max_exclusive)};
}

uint64_t Zset::RankOfBound(const LexBound& bound, bool is_max) const {
  switch (bound.kind) {
    case LexBound::Kind::kLowest:
      return 0;
    case LexBound::Kind::kHighest:
      return size();
    case LexBound::Kind::kInclusive:
    case LexBound::Kind::kExclusive:
      break;
  }
  // Whether the members that are the bound itself lie before it.
  const bool equal_before = (bound.kind == LexBound::Kind::kInclusive) == is_max;
  const auto before = [&](std::string_view name) {
    return equal_before ? name <= bound.name : name < bound.name;
  };
  if (form() == Form::kLarge) return large().CountBefore(before);
  ListpackText scratch;
  if (form() == Form::kIntegers) {
    // With unequal scores, a binary search could end elsewhere than a listpack's walk does.
    uint32_t rank = 0;
    while (rank < size() && before(IntegerText(integers()->At(rank).member, scratch))) ++rank;
    return rank;
  }
  return CountWhile(
      [&](ListpackPos at, ListpackPos) { return before(ListpackView::Get(at).Text(scratch)); });
}

RankInterval Zset::Within(const LexRange& range) const {
  const RankInterval found = {RankOfBound(range.min, false), RankOfBound(range.max, true)};
  return found.empty() ? RankInterval{} : found;
}

void Zset::Visit(RankInterval interval, bool reverse, VisitMember visit) const {
  interval.end = std::min(interval.end, size());
  if (interval.empty()) return;
  if (form() == Form::kLarge) return large().Visit(interval.begin, interval.end, reverse, visit);
  ListpackText scratch;
  if (form() == Form::kIntegers) {
    for (uint64_t i = 0; i < interval.size(); ++i) {
      const uint64_t rank = reverse ? interval.end - 1 - i : interval.begin + i;
      const IntegerScore member = integers()->At(static_cast<uint32_t>(rank));
      visit(IntegerText(member.member, scratch), member.score);
    }
    return;
  }
  const ListpackView members = listpack();
  const uint64_t first = reverse ? interval.end - 1 : interval.begin;
  ListpackPos at = members.At(static_cast<int64_t>(first * 2));
  for (uint64_t left = interval.size();;) {
    const ListpackPos score_at = members.Next(at);
    visit(ListpackView::Get(at).Text(scratch), ScoreAt(score_at));
    if (--left == 0) return;
    at = reverse ? members.Previous(members.Previous(at)) : members.Next(score_at);
  }
}

void Zset::Remove(RankInterval interval) {
  interval.end = std::min(interval.end, size());
  if (interval.empty()) return;
  if (form() == Form::kLarge) return large().EraseRange(interval.begin, interval.end);
  const auto begin = static_cast<uint32_t>(interval.begin);
  const auto count = static_cast<uint32_t>(interval.size());
  if (form() == Form::kIntegers) return Write<IntegerScores>()->Erase(begin, count);
  Write<Listpack>()->Erase(listpack().At(int64_t{2} * begin), 2 * count);
}

uint64_t Zset::Scan(uint64_t cursor, VisitMember visit) const {
  if (!is_small()) return large().Scan(cursor, visit);
  Visit(All(), /*reverse=*/false, visit);
  return 0;
}

// --- The whole. ---

size_t Zset::Allocations() const { return is_small() ? 1 : large().Allocations(); }

size_t Zset::MemoryUsage() const {
  if (form() == Form::kIntegers) return integers()->MemoryUsage();
  return is_small() ? Read<Listpack>()->MemoryUsage() : large().MemoryUsage();
}

Zset* Zset::Copy() const {
  if (form() == Form::kListpack) return new Zset(Listpack(listpack().raw()));
  if (form() == Form::kIntegers) return new Zset(*integers());
  auto* copy = new Zset(IntegerScores());
  copy->Release();
  copy->Hold(Form::kLarge, new LargeZset(large()));
  return copy;
}

bool Zset::RelocateSome(RelocationPlace* place, MemoryMover& mover) {
  switch (form()) {
    case Form::kIntegers:
      Write<IntegerScores>()->Relocate(mover);
      return true;
    case Form::kListpack:
      Write<Listpack>()->Relocate(mover);
      return true;
    case Form::kLarge:
      break;
  }
  Hold(Form::kLarge, large().Relocate(mover));
  return large().RelocateSome(&place->next, &place->further, mover);
}

std::string_view Zset::AsListpack(std::optional<Listpack>& scratch) const {
  return form() == Form::kListpack ? listpack().raw()
                                   : scratch.emplace(ListpackOf(*integers())).raw();
}

void Zset::CheckInvariants() const {
  if (form() == Form::kLarge) return large().CheckInvariants();
  if (form() == Form::kListpack) {
    listpack().CheckInvariants();
    CHECK_EQ(listpack().count() % 2, 0u);
  }
  std::optional<std::string> previous;
  double previous_score = 0;
  Visit(All(), /*reverse=*/false, [&](std::string_view member, double score) {
    CHECK(!std::isnan(score));
    CHECK(!previous || IsBefore(previous_score, *previous, score, member));
    previous = std::string(member);
    previous_score = score;
  });
}

}  // namespace slotmesh::node
