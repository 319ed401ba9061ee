// The numbers of an index's documents, and sets of them as bitmaps. Plain values.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_DOC_SET_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_DOC_SET_H_

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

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

// Documents of one segment. It allocates nothing while it is empty.
class Bitmap {
 public:
  // False also for some empty sets.
  bool is_unallocated() const { return words_.empty(); }
  bool Contains(size_t id) const {
    return id / 64 < words_.size() && (words_[id / 64] & Bit(id)) != 0;
  }
  size_t Count() const {
    size_t count = 0;
    for (const uint64_t word : words_) count += std::popcount(word);
    return count;
  }
  // The lowest member from `id` on, or kSegmentDocsMax.
  size_t Next(size_t id) const {
    for (uint64_t mask = -Bit(id), i = id / 64; i < words_.size(); ++i, mask = UINT64_MAX) {
      if ((words_[i] & mask) != 0) return i * 64 + std::countr_zero(words_[i] & mask);
    }
    return kSegmentDocsMax;
  }

  void Add(size_t id) {
    if (id / 64 >= words_.size()) words_.resize(std::bit_ceil(id / 64 + 1));
    words_[id / 64] |= Bit(id);
  }
  void Remove(size_t id) {
    if (Contains(id)) words_[id / 64] ^= Bit(id);
  }
  void Intersect(const Bitmap& other) {
    words_.resize(std::min(words_.size(), other.words_.size()));
    for (size_t i = 0; i < words_.size(); ++i) words_[i] &= other.words_[i];
  }
  void Unite(const Bitmap& other) {
    words_.resize(std::max(words_.size(), other.words_.size()));
    for (size_t i = 0; i < other.words_.size(); ++i) words_[i] |= other.words_[i];
  }
  void Subtract(const Bitmap& other) {
    const size_t common = std::min(words_.size(), other.words_.size());
    for (size_t i = 0; i < common; ++i) words_[i] &= ~other.words_[i];
  }

 private:
  static uint64_t Bit(size_t id) { return uint64_t{1} << id % 64; }

  std::vector<uint64_t> words_;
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
