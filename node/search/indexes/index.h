// One index of one database on this node.
//
// No step on an index may stall the engine thread, however large the index is. Its documents
// therefore lie in *segments* of bounded size (segment.h), each with its own terms and postings. A
// changed document is appended to the newest segment, and its old version is only marked as
// removed. *Compaction* frees a segment that is mostly garbage by indexing its remaining keys
// again. Vectors are kept apart, with one VectorIndex for each field across all segments.
//
// Engine thread only. The owner reports each changed key. It calls no method that changes the index
// while a Matcher of it exists, so a query in slices sees one state.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_INDEX_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_INDEX_H_

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/container/flat_hash_map.h"
#include "node/keyspace/entry.h"
#include "node/search/indexes/budget.h"
#include "node/search/indexes/doc_set.h"
#include "node/search/indexes/segment.h"
#include "node/search/indexes/vector_index.h"
#include "node/search/parser/definition.h"
#include "slots/slot_set.h"

namespace slotmesh::node::search {

// For FT.INFO. All but the two texts add up across shards.
struct IndexStats {
  uint64_t documents = 0;
  uint64_t terms = 0;
  uint64_t records = 0;
  uint64_t unlinked_vectors = 0;  // Queries scan them until the graph has them.
  uint64_t failures = 0;          // Versions of documents that did not fit the definition.
  std::string last_error;
  std::string last_error_key;
};

class Index {
 public:
  explicit Index(std::shared_ptr<const Definition> definition);
  ~Index();

  const Definition& definition() const { return *definition_; }
  // True if the key has one of the prefixes.
  bool Covers(std::string_view key) const;

  // Takes the key's present value. `entry` is null, expired or of another type if the key is no
  // document. `slot` is that of Database::SlotOf. REQUIRES: Covers(key).
  void Update(std::string_view key, int slot, const Entry* entry, UnixMillis now, Budget& budget);
  // A key that needs an Update() before the next query, because it or a field has expired.
  std::optional<std::string> NextExpired(UnixMillis now) const;
  // A key whose Update() helps to free memory. Queries need not wait for it.
  std::optional<std::string> NextToCompact() const;
  // Removes the documents of these slots. *cursor starts at 0.
  bool RemoveSlots(const slots::SlotSet& slots, DocId* cursor, Budget& budget);
  // Links vectors and frees memory. Queries need not wait for it.
  bool Maintain(Budget& budget);
  // Frees nearly all memory. Only this and the destructor may follow.
  bool FreeInSlices(Budget& budget);

  // True if the entry's key is a document, and its indexed fields have not changed since.
  bool IsUpToDate(const Entry& entry, UnixMillis now) const;
  std::string_view KeyOf(DocId doc) const { return segments_[SegmentOf(doc)]->KeyOf(LocalOf(doc)); }
  // The first number of a NUMERIC field, or NaN.
  double NumberOf(DocId doc, FieldId field) const {
    return segments_[SegmentOf(doc)]->field(field).numbers.FirstOf(LocalOf(doc));
  }
  // The first value of a SORTABLE field of type TEXT or TAG. Its case is folded unless it is UNF.
  std::optional<std::string_view> SortTextOf(DocId doc, FieldId field) const {
    const FieldIndex& index = segments_[SegmentOf(doc)]->field(field);
    if (!index.has_sort_text.Contains(LocalOf(doc))) return std::nullopt;
    return index.sort_texts[LocalOf(doc)];
  }
  IndexStats Stats() const;
  // The time grows with the number of segments and fields.
  size_t MemoryUsage() const;
  // An estimate of the part of that which compaction and Maintain() will free.
  size_t GarbageBytes() const;
  // Has only the slots with documents.
  const absl::flat_hash_map<slots::Slot, uint32_t>& docs_per_slot() const { return docs_per_slot_; }

  // --- For the Matcher. ---

  size_t size() const { return size_; }
  // By number. Some are null.
  const std::vector<std::unique_ptr<Segment>>& segments() const { return segments_; }
  // REQUIRES: a VECTOR field.
  const VectorIndex& vectors(FieldId field) const { return *vectors_[field]; }
  const StopWords& stop_words() const { return analyzer_.stop_words; }
  const slots::SlotSet& used_slots() const { return used_slots_; }
  std::optional<DocId> Find(const HashedName& key) const;

 private:
  // A hash table cannot pause while it grows. With 256 tables for the keys, one of them grows
  // within a millisecond.
  static constexpr int kKeyTableBits = 8;
  static size_t TableOf(const HashedName& key) { return key.hash >> (64 - kKeyTableBits); }

  // Returns false if the key is no document.
  bool ReadContent(std::string_view key, const Entry* entry, UnixMillis now);
  // Returns the number of the segment that takes new documents, and creates one if needed.
  size_t OpenSegment();
  DocId Append(const HashedName& key, int slot);
  void RemoveExceptVectors(const HashedName& key, DocId doc);
  void Remove(const HashedName& key, DocId doc);
  void SetExpiry(DocId doc, UnixMillis expiry);
  bool FreeRetired(Budget& budget);

  const std::shared_ptr<const Definition> definition_;
  mutable ContentReader reader_;  // It holds only buffers.
  Analyzer analyzer_;

  std::vector<std::unique_ptr<Segment>> segments_;
  size_t newest_ = 0;
  std::vector<std::unique_ptr<Segment>> retired_;  // Empty ones, which Maintain() frees in slices.
  std::vector<std::unique_ptr<VectorIndex>> vectors_;  // By field. Null for other types.

  size_t size_ = 0;
  std::array<NameTable, 1 << kKeyTableBits> docs_by_key_;
  absl::btree_set<std::pair<UnixMillis, DocId>> expiries_;
  absl::flat_hash_map<slots::Slot, uint32_t> docs_per_slot_;
  slots::SlotSet used_slots_;
  IndexStats failures_;  // Only the fields about failures are set.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_INDEX_H_
