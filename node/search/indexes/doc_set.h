// The numbers of an index's documents, and sets of them as bitmaps. Plain values.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_DOC_SET_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_DOC_SET_H_

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/types/span.h"

namespace slotmesh::node::search {

// The number of a document within its segment (segment.h).
using LocalId = uint16_t;
inline constexpr size_t kSegmentDocsMax = 1 << 16;

// A segment's number and a LocalId. Both are dense, and are reused. A changed document gets a new
// id.
using DocId = uint32_t;
inline DocId MakeDocId(size_t segment, size_t local) { return segment * kSegmentDocsMax + local; }
inline size_t SegmentOf(DocId doc) { return doc / kSegmentDocsMax; }
inline LocalId LocalOf(DocId doc) { return doc % kSegmentDocsMax; }

// Documents of one segment. A summary marks the words that have members, so the cost of an
// operation follows their number. A set allocates nothing until it gets a member.
class Bitmap {
 public:
  Bitmap() = default;
  Bitmap(const Bitmap& other) { Unite(other); }
  Bitmap(Bitmap&& other) noexcept
      : summary_(std::exchange(other.summary_, {})), words_(std::move(other.words_)) {}
  Bitmap& operator=(Bitmap other) noexcept {
    summary_ = other.summary_;
    words_ = std::move(other.words_);
    return *this;
  }

  bool empty() const { return summary_ == Summary(); }
  bool Contains(size_t id) const { return (Word(id / 64) & Bit(id)) != 0; }
  size_t Count() const {
    size_t count = 0;
    ForEachWord([&](size_t i) { count += std::popcount(words_[i]); });
    return count;
  }
  // The lowest member from `id` on, or kSegmentDocsMax.
  size_t Next(size_t id) const {
    if (id >= kSegmentDocsMax) return kSegmentDocsMax;
    if (const uint64_t rest = Word(id / 64) >> id % 64) return id + std::countr_zero(rest);
    // The summary finds the next word that has members. In its first element, the mask hides the
    // words up to that of `id`.
    const size_t first_word = id / 64 + 1;
    uint64_t mask = UINT64_MAX << first_word % 64;
    for (size_t i = first_word / 64; i < summary_.size(); ++i) {
      if (const uint64_t marked = summary_[i] & mask; marked != 0) {
        const size_t word = i * 64 + std::countr_zero(marked);
        return word * 64 + std::countr_zero(words_[word]);
      }
      mask = UINT64_MAX;
    }
    return kSegmentDocsMax;
  }
  // Visits the members in ascending order.
  template <typename Visit>
  void ForEach(Visit visit) const {
    ForEachWord([&](size_t i) { ForEachBit(i, words_[i], visit); });
  }
  size_t MemoryUsage() const { return words_ == nullptr ? 0 : kWords * sizeof(uint64_t); }

  void Add(size_t id) { SetBits(id / 64, Bit(id)); }
  // For many ids, it fills cleared words without a branch, and derives the summary from them.
  void AddAll(absl::Span<const LocalId> ids) {
    constexpr size_t kManyIds = 512;
    if (ids.size() < kManyIds) {
      for (const LocalId id : ids) Add(id);
      return;
    }
    std::unique_ptr<uint64_t[]> words = std::make_unique<uint64_t[]>(kWords);
    ForEachWord([&](size_t i) { words[i] = words_[i]; });
    for (const LocalId id : ids) words[id / 64] |= Bit(id);
    for (size_t i = 0; i < summary_.size(); ++i) {
      uint64_t marks = 0;
      for (size_t bit = 0; bit < 64; ++bit) marks |= uint64_t{words[i * 64 + bit] != 0} << bit;
      summary_[i] = marks;
    }
    words_ = std::move(words);
  }
  void Remove(size_t id) {
    if (Contains(id)) KeepBits(id / 64, ~Bit(id));
  }
  void Intersect(const Bitmap& other) {
    ForEachWord([&](size_t i) { KeepBits(i, other.Word(i)); });
  }
  void Subtract(const Bitmap& other) {
    ForEachWord([&](size_t i) { KeepBits(i, ~other.Word(i)); });
  }
  void Unite(const Bitmap& other) {
    other.ForEachWord([&](size_t i) { SetBits(i, other.words_[i]); });
  }

 private:
  static constexpr size_t kWords = kSegmentDocsMax / 64;
  using Summary = std::array<uint64_t, kWords / 64>;

  static uint64_t Bit(size_t id) { return uint64_t{1} << id % 64; }
  template <typename Visit>
  static void ForEachBit(size_t index, uint64_t bits, Visit& visit) {
    for (; bits != 0; bits &= bits - 1) visit(index * 64 + std::countr_zero(bits));
  }
  template <typename Visit>
  void ForEachWord(Visit visit) const {
    for (size_t i = 0; i < summary_.size(); ++i) ForEachBit(i, summary_[i], visit);
  }

  uint64_t Word(size_t i) const { return (summary_[i / 64] & Bit(i)) != 0 ? words_[i] : 0; }
  void SetBits(size_t i, uint64_t bits) {
    // The words are not cleared, because Word() reads only those that the summary marks.
    if (words_ == nullptr) words_ = std::make_unique_for_overwrite<uint64_t[]>(kWords);
    words_[i] = Word(i) | bits;
    summary_[i / 64] |= Bit(i);
  }
  void KeepBits(size_t i, uint64_t bits) {
    words_[i] &= bits;
    if (words_[i] == 0) summary_[i / 64] &= ~Bit(i);
  }

  Summary summary_ = {};
  std::unique_ptr<uint64_t[]> words_;  // Undefined where the summary has no mark.
};

// Documents of all segments.
class DocSet {
 public:
  bool Contains(DocId doc) const {
    return SegmentOf(doc) < segments_.size() && segments_[SegmentOf(doc)].Contains(LocalOf(doc));
  }
  size_t Count() const {
    size_t count = 0;
    for (const Bitmap& segment : segments_) count += segment.Count();
    return count;
  }
  // The lowest member from `doc` on.
  std::optional<DocId> Next(DocId doc) const {
    for (size_t i = SegmentOf(doc), from = LocalOf(doc); i < segments_.size(); ++i, from = 0) {
      if (const size_t id = segments_[i].Next(from); id < kSegmentDocsMax) return MakeDocId(i, id);
    }
    return std::nullopt;
  }
  size_t MemoryUsage() const {
    size_t bytes = segments_.capacity() * sizeof(Bitmap);
    for (const Bitmap& segment : segments_) bytes += segment.MemoryUsage();
    return bytes;
  }

  void Add(DocId doc) { segment(SegmentOf(doc)).Add(LocalOf(doc)); }
  Bitmap& segment(size_t number) {
    if (number >= segments_.size()) segments_.resize(number + 1);
    return segments_[number];
  }

 private:
  std::vector<Bitmap> segments_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_DOC_SET_H_
