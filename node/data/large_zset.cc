#include "node/data/large_zset.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "node/data/listpack.h"
#include "node/data/size_class.h"
#include "slots/base/check.h"

namespace slotmesh::node {

LargeZset::LargeZset(const LargeZset& other) : texts_(other.texts_.hash_seed()) {
  if (other.integers_ != nullptr) integers_ = std::make_unique<Integers>(*other.integers_);
  if (other.texts_.size() > 0) texts_.Reserve(other.texts_.size());
  other.texts_.tree().ForEach([&](const ScoredMember* member) {
    texts_.Insert(texts_.KeyOf(member->member()), member->score);
  });
}

inline std::optional<int64_t> LargeZset::IntegerFor(std::string_view name) const {
  return integers_ != nullptr || texts_.size() == 0 ? AsInteger(name) : std::nullopt;
}

void LargeZset::Find(std::string_view name, Spot* spot) const {
  spot->integer = IntegerFor(name);
  if (!spot->integer.has_value()) {
    spot->key = texts_.KeyOf(name);
    spot->text = texts_.Find(spot->key);
    if (spot->text != nullptr) spot->score = spot->text->score;
  } else if (integers_ != nullptr) {
    const auto row = integers_->by_member.Find(static_cast<uint64_t>(*spot->integer));
    if (row.has_value()) spot->score = IntegerScore::Of(*row).score;
  }
}

void LargeZset::Put(const Spot& spot, double score) {
  if (spot.integer.has_value()) return PutInteger({*spot.integer, score}, spot.score);
  if (spot.text != nullptr) return texts_.SetScore(spot.text, score);
  AddText(spot.key, score);
}

void LargeZset::Add(std::string_view name, double score) {
  if (const std::optional<int64_t> integer = IntegerFor(name))
    return PutInteger({*integer, score}, std::nullopt);
  AddText(texts_.KeyOf(name), score);
}

bool LargeZset::AddFirstIntegers(std::span<IntegerScore::Row> members) {
  std::optional<IntegerTable<2>> by_member = IntegerTable<2>::Of(members, texts_.hash_seed());
  if (!by_member.has_value()) return false;
  // Files have them in descending order.
  std::ranges::reverse(members);
  if (!std::ranges::is_sorted(members, std::less<>(), &IntegerScore::Of))
    std::ranges::sort(members, std::less<>(), &IntegerScore::Of);
  integers_.reset(new Integers{*std::move(by_member), IntegerScoreTree(IntegerScores(members))});
  expected_ -= std::min<uint64_t>(expected_, members.size());
  return true;
}

void LargeZset::AddText(const ScoreSet::Key& key, double score) {
  if (integers_ != nullptr && texts_.size() == 0 && integer_count() <= kMovedIntegersMax)
    MoveIntegersToTexts();
  if (expected_ > 0) texts_.Reserve(texts_.size() + std::exchange(expected_, 0));
  texts_.Insert(key, score);
}

void LargeZset::PutInteger(const IntegerScore& member, std::optional<double> old_score) {
  if (integers_ == nullptr)
    integers_.reset(new Integers{IntegerTable<2>(texts_.hash_seed()), IntegerScoreTree()});
  if (expected_ > 0) --expected_;
  if (old_score.has_value()) integers_->by_score.Erase({member.member, *old_score});
  integers_->by_score.Insert(member);
  integers_->by_member.Put(member.row());
}

void LargeZset::MoveIntegersToTexts() {
  texts_.Reserve(integer_count());
  ListpackText scratch;
  integers_->by_score.Visit(0, integer_count(), /*reverse=*/false, [&](const IntegerScore& moved) {
    texts_.Insert(texts_.KeyOf(IntegerText(moved.member, scratch)), moved.score);
  });
  integers_.reset();
}

bool LargeZset::EraseInteger(int64_t member) {
  const auto row = integers_->by_member.Erase(static_cast<uint64_t>(member));
  if (!row.has_value()) return false;
  integers_->by_score.Erase(IntegerScore::Of(*row));
  if (integer_count() == 0) integers_.reset();
  return true;
}

bool LargeZset::Erase(std::string_view name) {
  if (integers_ != nullptr) {
    if (const std::optional<int64_t> integer = AsInteger(name)) return EraseInteger(*integer);
  }
  return texts_.Erase(texts_.KeyOf(name));
}

uint64_t LargeZset::Rank(const Spot& spot) const {
  ListpackText scratch;
  if (spot.integer.has_value()) {
    const IntegerScore member = {*spot.integer, *spot.score};
    const uint64_t rank =
        integers_->by_score.CountBefore([&](const IntegerScore& other) { return other < member; });
    if (texts_.size() == 0) return rank;
    return rank +
           texts_.tree().LowerBound(member.score, IntegerText(member.member, scratch)).rank();
  }
  const uint64_t rank = texts_.tree().Rank(*spot.text);
  if (integers_ == nullptr) return rank;
  return rank + integers_->by_score.CountBefore([&](const IntegerScore& other) {
    return CompareScored(other.score, IntegerText(other.member, scratch), *spot.text) < 0;
  });
}

uint64_t LargeZset::CountBelow(double score, bool inclusive) const {
  const uint64_t count = texts_.tree().ScoreBound(score, inclusive).rank();
  if (integers_ == nullptr) return count;
  return count + integers_->by_score.CountBefore([&](const IntegerScore& other) {
    return inclusive ? other.score <= score : other.score < score;
  });
}

uint64_t LargeZset::CountBefore(absl::FunctionRef<bool(std::string_view name)> before) const {
  const uint64_t count =
      texts_.tree()
          .FirstNot([&](const ScoredMember& other) { return before(other.member()); })
          .rank();
  if (integers_ == nullptr) return count;
  ListpackText scratch;
  return count + integers_->by_score.CountBefore([&](const IntegerScore& other) {
    return before(IntegerText(other.member, scratch));
  });
}

// A binary search for the split at which no integer behind it precedes a text before it.
uint64_t LargeZset::IntegersBefore(uint64_t rank, uint64_t low, uint64_t high) const {
  low = std::max(low, rank - std::min(rank, texts_.size()));
  high = std::min(high, integer_count());
  ListpackText scratch;
  while (low < high) {
    const uint64_t middle = low + (high - low) / 2;
    const IntegerScore integer = integers_->by_score.At(middle);
    const ScoredMember& text = *texts_.tree().Select(rank - middle - 1).get();
    if (CompareScored(integer.score, IntegerText(integer.member, scratch), text) < 0) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

inline std::pair<uint64_t, uint64_t> LargeZset::IntegersWithin(uint64_t begin, uint64_t end) const {
  if (integers_ == nullptr) return {0, 0};
  const uint64_t first = IntegersBefore(begin, 0, begin);
  return {first, IntegersBefore(end, first, first + (end - begin))};
}

void LargeZset::Visit(uint64_t begin, uint64_t end, bool reverse, VisitMember visit) const {
  const auto [integers_begin, integers_end] = IntegersWithin(begin, end);
  uint64_t texts_left = (end - begin) - (integers_end - integers_begin);
  ScoreTree::Place place;
  if (texts_left > 0)
    place = texts_.tree().Select(reverse ? end - integers_end - 1 : begin - integers_begin);
  if (integers_ != nullptr) {
    ListpackText scratch;
    integers_->by_score.Visit(integers_begin, integers_end, reverse, [&](const IntegerScore& next) {
      const std::string_view name = IntegerText(next.member, scratch);
      for (; texts_left > 0 && (CompareScored(next.score, name, *place.get()) < 0) == reverse;
           --texts_left) {
        ScoreTree::Visit(&place, 1, reverse, visit);
      }
      visit(name, next.score);
    });
  }
  ScoreTree::Visit(&place, texts_left, reverse, visit);
}

void LargeZset::EraseRange(uint64_t begin, uint64_t end) {
  const auto [integers_begin, integers_end] = IntegersWithin(begin, end);
  for (uint64_t left = integers_end - integers_begin; left > 0; --left)
    EraseInteger(integers_->by_score.At(integers_begin).member);
  for (uint64_t left = (end - begin) - (integers_end - integers_begin); left > 0; --left)
    texts_.Erase(texts_.tree().Select(begin - integers_begin).get());
}

uint64_t LargeZset::Scan(uint64_t cursor, VisitMember visit) const {
  return ScanBothTables(
      cursor, integers_ != nullptr ? &integers_->by_member : nullptr,
      [&](const IntegerScore::Row& row) {
        const IntegerScore integer = IntegerScore::Of(row);
        ListpackText scratch;
        visit(IntegerText(integer.member, scratch), integer.score);
      },
      [&](uint64_t at) {
        return texts_.Scan(at, [&](const ScoredMember& text) { visit(text.member(), text.score); });
      });
}

LargeZset* LargeZset::Relocate(MemoryMover& mover) {
  integers_.reset(mover.Move(integers_.release()));
  return mover.Move(this, [this](LargeZset& copy) { copy.texts_.OnMovedFrom(texts_); });
}

bool LargeZset::RelocateSome(uint64_t* next_bucket, uint64_t* next_rank, MemoryMover& mover) {
  if (*next_bucket < integer_buckets() && !integers_->by_member.RelocateSome(next_bucket, mover))
    return false;
  if (*next_rank < integer_count() && !integers_->by_score.RelocateLeaf(next_rank, mover))
    return false;
  uint64_t bucket = *next_bucket - integer_buckets();
  uint64_t rank = *next_rank - integer_count();
  const bool done = texts_.RelocateSome(&bucket, &rank, mover);
  *next_bucket = integer_buckets() + bucket;
  *next_rank = integer_count() + rank;
  return done;
}

size_t LargeZset::MemoryUsage() const {
  const size_t bytes = RoundToSizeClass(sizeof(*this)) + texts_.MemoryUsage();
  if (integers_ == nullptr) return bytes;
  return bytes + RoundToSizeClass(sizeof(Integers)) + integers_->by_member.MemoryUsage() +
         integers_->by_score.MemoryUsage();
}

uint64_t LargeZset::Allocations() const {
  // The tree has fewer leaves than the table has buckets.
  return texts_.Allocations() + 2 * integer_buckets();
}

void LargeZset::CheckInvariants() const {
  texts_.CheckInvariants();
  if (integers_ == nullptr) return;
  texts_.tree().ForEach([](const ScoredMember* text) { CHECK(!AsInteger(text->member())); });
  integers_->by_member.CheckInvariants();
  integers_->by_score.CheckInvariants();
  CHECK_GT(integer_count(), 0U);
  CHECK_EQ(integers_->by_member.size(), integer_count());
  integers_->by_score.Visit(0, integer_count(), /*reverse=*/false, [&](const IntegerScore& member) {
    CHECK(integers_->by_member.Find(member.row()[0]) == member.row());
  });
}

}  // namespace slotmesh::node
