// The documents of an Index at one moment, for a query that takes many slices.
//
// Segments only grow, so a snapshot needs no copy of them. It keeps each segment alive, and shares
// its set of live documents, which the segment copies on write. Whatever is appended later is in
// none of those sets. Containers of the open segment may still move, so a reader keeps no pointer
// or iterator into a segment while it pauses.
//
// Engine thread only. Borrows the index, whose definition must not change meanwhile.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_SNAPSHOT_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_SNAPSHOT_H_

#include <cstdint>
#include <memory>
#include <optional>

#include "absl/container/inlined_vector.h"
#include "absl/types/span.h"
#include "node/search/indexes/segment.h"
#include "slots/slot_set.h"

namespace slotmesh::node::search {

class Index;

class Snapshot {
 public:
  // These two make the index's changes dearer, so a reader asks only for what it uses.
  struct Needs {
    bool keys = false;     // Find() will be called.
    bool vectors = false;  // The vectors of removed documents must stay.
  };
  // Both are null for a number without documents.
  struct SegmentView {
    std::shared_ptr<const Segment> segment;
    std::shared_ptr<const LiveDocs> live;
  };

  Snapshot(const Index& index, Needs needs);
  ~Snapshot();
  Snapshot(const Snapshot&) = delete;
  Snapshot& operator=(const Snapshot&) = delete;

  const Index& index() const { return index_; }
  size_t size() const { return size_; }
  // By number.
  absl::Span<const SegmentView> segments() const { return segments_; }
  const slots::SlotSet& used_slots() const { return used_slots_; }
  bool Contains(DocId doc) const {
    const size_t number = SegmentOf(doc);
    return number < segments_.size() && segments_[number].live != nullptr &&
           segments_[number].live->docs.Contains(LocalOf(doc));
  }
  DocSet AllDocuments() const;
  // REQUIRES: Needs::keys.
  std::optional<DocId> Find(const HashedName& key) const;

  // True while the index has no other documents than these.
  bool is_latest() const;
  // True while the same holds for its vector indexes.
  bool has_all_vectors() const;
  // True if the entry's key is a document, and its indexed fields have not changed since.
  bool IsUpToDate(const Entry& entry, UnixMillis now) const;
  // Without the segments that it keeps alive, which count as the index's garbage.
  size_t MemoryUsage() const;

 private:
  friend class Index;

  const Index& index_;
  const Needs needs_;
  const uint64_t version_;
  const size_t size_;
  const slots::SlotSet used_slots_;
  absl::InlinedVector<SegmentView, 4> segments_;
  NameTable removed_;  // The documents that the index has removed since, if Needs::keys.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_SNAPSHOT_H_
