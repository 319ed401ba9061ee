// One index of one database on this node.
//
// No step on an index may stall the engine thread, however large the index is. Its documents
// therefore lie in *segments* of bounded size (segment.h), each with its own terms and postings. A
// changed document is appended to the newest segment, and its old version is only marked as
// removed. *Compaction* frees a segment that is mostly garbage by indexing its remaining keys
// again. Vectors are kept apart, with one VectorIndex for each field across all segments.
//
// A query reads a Snapshot (snapshot.h), so the index may change between its slices. What a
// snapshot still needs is *pinned*, and Maintain() frees it later.
//
// Engine thread only. The owner reports each changed key.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_INDEX_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_INDEX_H_

#include <array>
#include <cstdint>
#include <deque>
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
#include "node/search/indexes/snapshot.h"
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
  // Continues with a definition that has further fields. Each present document lacks them until its
  // next Update(). REQUIRES: no Snapshot exists.
  void AddFields(std::shared_ptr<const Definition> definition);
  // The first document from this id on.
  std::optional<DocId> NextDocument(DocId from) const;
  // Removes the documents of these slots. *cursor starts at 0.
  bool RemoveSlots(const slots::SlotSet& slots, DocId* cursor, Budget& budget);
  // Links vectors, and frees the memory that is not pinned. Queries need not wait for it.
  // REQUIRES: !is_walked().
  bool Maintain(Budget& budget);
  // The part of Maintain() that frees segments, which may run at any time.
  bool FreeEmptySegments(Budget& budget);
  // Frees nearly all memory. Only this and the destructor may follow. REQUIRES: no Snapshot exists.
  bool FreeInSlices(Budget& budget);

  // True while a paused search relies on a graph of vectors staying as it is.
  bool is_walked() const;
  // True if the end of a snapshot may give Maintain() work.
  bool has_pinned_garbage() const { return !emptied_.empty() || !removed_vectors_.empty(); }
  // These three take a document of the index, or of one of its snapshots.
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
  // The part of the garbage that snapshots pin.
  size_t PinnedBytes() const;
  // Has only the slots with documents.
  const absl::flat_hash_map<slots::Slot, uint32_t>& docs_per_slot() const { return docs_per_slot_; }

  size_t size() const { return size_; }
  // REQUIRES: a VECTOR field.
  const VectorIndex& vectors(FieldId field) const { return *vectors_[field]; }
  VectorIndex& vectors(FieldId field) { return *vectors_[field]; }
  const StopWords& stop_words() const { return analyzer_.stop_words; }
  const slots::SlotSet& used_slots() const { return used_slots_; }

 private:
  friend class Snapshot;

  // A document's vectors, or a segment without documents, that a snapshot may still read.
  struct Garbage {
    uint64_t version;  // Snapshots from this version on do not.
    uint32_t id;       // A DocId, or a segment's number.
  };

  // A hash table cannot pause while it grows. With 256 tables for the keys, one of them grows
  // within a millisecond.
  static constexpr int kKeyTableBits = 8;
  static size_t TableOf(const HashedName& key) { return key.hash >> (64 - kKeyTableBits); }

  std::optional<DocId> Find(const HashedName& key) const;
  bool HasContentOf(DocId doc, const Entry& entry, UnixMillis now) const;
  // Returns false if the key is no document.
  bool ReadContent(std::string_view key, const Entry* entry, UnixMillis now);
  // Returns the number of the segment that takes new documents, and creates one if needed.
  size_t OpenSegment();
  DocId Append(const HashedName& key, int slot);
  void PutVectors(DocId doc, std::optional<DocId> previous);
  void Remove(const HashedName& key, DocId doc);
  void SetExpiry(DocId doc, UnixMillis expiry);
  void RemoveVectors(DocId doc);
  // The number of `removed_vectors_` that no snapshot needs. They are at the front.
  size_t CountUnpinnedVectors() const;
  size_t VectorBytesPerDocument() const;
  void RetireUnpinnedSegments();

  std::shared_ptr<const Definition> definition_;
  std::unique_ptr<ContentReader> reader_;  // It holds only buffers.
  Analyzer analyzer_;

  std::vector<std::shared_ptr<Segment>> segments_;  // By number. Some are null.
  size_t newest_ = 0;
  // These segments keep their numbers while anything may still refer to their documents.
  std::vector<Garbage> emptied_;
  std::vector<std::shared_ptr<Segment>> retired_;      // Empty ones, which are freed in slices.
  std::vector<std::unique_ptr<VectorIndex>> vectors_;  // By field. Null for other types.
  std::deque<Garbage> removed_vectors_;  // These are still in `vectors_`. Oldest first.

  uint64_t version_ = 0;  // Counts the appended and the removed documents.
  // The snapshots by their Needs, oldest first.
  mutable std::vector<Snapshot*> key_readers_;
  mutable std::vector<Snapshot*> vector_readers_;

  size_t size_ = 0;
  std::array<NameTable, 1 << kKeyTableBits> docs_by_key_;
  absl::btree_set<std::pair<UnixMillis, DocId>> expiries_;
  absl::flat_hash_map<slots::Slot, uint32_t> docs_per_slot_;
  slots::SlotSet used_slots_;
  IndexStats failures_;  // Only the fields about failures are set.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_INDEX_H_
