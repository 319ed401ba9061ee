#include "node/data/large_set.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/container/flat_hash_set.h"
#include "absl/random/uniform_int_distribution.h"
#include "node/data/size_class.h"
#include "node/resp/numbers.h"
#include "slots/base/check.h"

namespace slotmesh::node {

LargeSet::LargeSet(const LargeSet& other) : texts_(other.texts_.seed()) {
  if (other.integers_ != nullptr) integers_ = std::make_unique<IntegerTable<1>>(*other.integers_);
  if (other.texts_.size() > 0) texts_.Reserve(other.texts_.size());
  other.texts_.ForEach([&](const SetMember& member) {
    texts_.Add(HashBytes(member.text(), texts_.seed()), member.text());
  });
}

LargeSet::~LargeSet() {
  while (!texts_.Drain(64, &SetMember::Free)) continue;
}

bool LargeSet::Add(int64_t member) {
  if (integers_ == nullptr) integers_ = std::make_unique<IntegerTable<1>>(texts_.seed());
  if (expected_ > 0) --expected_;
  return integers_->Put({static_cast<uint64_t>(member)});
}

bool LargeSet::Add(std::string_view member) {
  if (const std::optional<int64_t> integer = AsInteger(member)) return Add(*integer);
  const uint64_t hash = HashBytes(member, texts_.seed());
  if (texts_.Find(hash, member)) return false;
  if (expected_ > 0) texts_.Reserve(texts_.size() + std::exchange(expected_, 0));
  texts_.Add(hash, member);
  return true;
}

bool LargeSet::AddFirstIntegers(std::span<const PackedRows<1>::Row> members) {
  std::optional<IntegerTable<1>> table = IntegerTable<1>::Of(members, texts_.seed());
  if (!table.has_value()) return false;
  integers_ = std::make_unique<IntegerTable<1>>(*std::move(table));
  expected_ -= std::min<uint64_t>(expected_, members.size());
  return true;
}

bool LargeSet::Remove(std::string_view member) {
  if (integers_ != nullptr) {
    if (const std::optional<int64_t> integer = AsInteger(member)) {
      const bool removed = integers_->Erase(static_cast<uint64_t>(*integer)).has_value();
      if (integers_->size() == 0) integers_.reset();
      return removed;
    }
  }
  const uint64_t hash = HashBytes(member, texts_.seed());
  const SetTable::Position at = texts_.Find(hash, member);
  if (at) texts_.Remove(hash, at);
  return static_cast<bool>(at);
}

ListpackValue LargeSet::Random(absl::BitGenRef random) const {
  const auto below = [&](uint64_t n) {
    return absl::uniform_int_distribution<uint64_t>(0, n - 1)(random);
  };
  if (integers_ != nullptr && (texts_.size() == 0 || below(size()) < integers_->size()))
    return {nullptr, 0, static_cast<int64_t>(integers_->Sample(below)[0])};
  const std::string_view text = texts_.Sample(below)->text();
  return {text.data(), static_cast<uint32_t>(text.size()), 0};
}

void LargeSet::Sample(uint64_t count, absl::BitGenRef random, VisitMember visit) const {
  absl::flat_hash_set<const void*> texts(texts_.size() > 0 ? count : 0);
  absl::flat_hash_set<int64_t> integers(integers_ != nullptr ? count : 0);
  ListpackText scratch;
  while (texts.size() + integers.size() < count) {
    const ListpackValue member = Random(random);
    if (member.is_integer() ? integers.insert(member.integer).second
                            : texts.insert(member.text).second) {
      visit(member.Text(scratch));
    }
  }
}

LargeSet* LargeSet::Relocate(MemoryMover& mover) {
  integers_.reset(mover.Move(integers_.release()));
  return mover.Move(this, [this](LargeSet& copy) { copy.texts_.OnMovedFrom(texts_); });
}

bool LargeSet::RelocateSome(uint64_t* next_text, uint64_t* next_integer, MemoryMover& mover) {
  return texts_.RelocateSome(next_text, mover) &&
         (integers_ == nullptr || integers_->RelocateSome(next_integer, mover));
}

size_t LargeSet::MemoryUsage() const {
  return RoundToSizeClass(sizeof(*this)) + texts_.MemoryUsage() + texts_.member_bytes +
         (integers_ != nullptr ? sizeof(*integers_) + integers_->MemoryUsage() : 0);
}

void LargeSet::CheckInvariants() const {
  texts_.CheckInvariants();
  uint64_t member_bytes = 0;
  texts_.ForEach([&](const SetMember& member) {
    CHECK(!ParseInt64(member.text()).has_value());
    member_bytes += member.MemoryUsage();
  });
  CHECK_EQ(member_bytes, texts_.member_bytes);
  if (integers_ == nullptr) return;
  CHECK_GT(integers_->size(), 0U);
  integers_->CheckInvariants();
}

}  // namespace slotmesh::node
