// A part of an index with its own terms and postings, for all fields but vectors.
//
// Documents are only appended. Removing one just clears its bit, and the index replaces a sparse
// segment by indexing its live keys again. A segment's size is bounded, and so is each step on it.
// Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_SEGMENT_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_SEGMENT_H_

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "node/search/indexes/content_reader.h"
#include "node/search/indexes/doc_set.h"
#include "node/search/indexes/names.h"
#include "node/search/indexes/number_index.h"
#include "node/search/indexes/term_index.h"
#include "node/search/text/stop_words.h"

namespace slotmesh::node::search {

struct DocInfo {
  uint64_t fingerprint = 0;
  UnixMillis expiry = kNoExpiry;
  float score = 1;
  uint32_t length = 0;  // Its words, each with the weight of its field.
};

struct FieldIndex {
  std::unique_ptr<TermIndex> terms;  // Null unless the field is TEXT or TAG.
  NumberIndex numbers;
  Bitmap missing;
  // For a SORTABLE field of type TEXT or TAG, the first value of each document.
  NameList sort_texts;
  Bitmap has_sort_text;
};

// How an index turns words into terms.
struct Analyzer {
  StopWords stop_words;
  Stemmer stemmer;
  Casing casing;
};

// The documents of a segment that are not removed.
struct LiveDocs {
  Bitmap docs;
  size_t count = 0;
  uint64_t length = 0;  // The sum of DocInfo::length.
};

class Segment {
 public:
  explicit Segment(const Definition& definition) { AddFields(definition); }

  // Including the removed documents.
  size_t size() const { return docs_.size(); }
  const Bitmap& live() const { return live_->docs; }
  size_t live_count() const { return live_->count; }
  // The result never changes, because the segment copies it on write.
  std::shared_ptr<const LiveDocs> ShareLiveDocs() const { return live_; }
  // Valid until the next Add().
  std::string_view KeyOf(LocalId doc) const { return keys_[doc]; }
  const DocInfo& InfoOf(LocalId doc) const { return docs_[doc]; }
  uint16_t SlotOf(LocalId doc) const { return slots_[doc]; }
  const FieldIndex& field(FieldId id) const { return fields_[id]; }
  size_t MemoryUsage() const;

  // False once the segment is full or sparse.
  bool is_open() const { return is_open_; }
  // True if most documents are removed, and replacing the segment is worth the work.
  bool is_sparse() const { return !is_open_ && 2 * live_count() < size(); }

  // Creates the fields that the definition has gained. They are empty in the present documents.
  void AddFields(const Definition& definition);
  // REQUIRES: is_open().
  LocalId Add(std::string_view key, int slot, const Definition& definition, const Content& content,
              Analyzer& analyzer);
  void Remove(LocalId doc);
  void SetExpiry(LocalId doc, UnixMillis expiry) { docs_[doc].expiry = expiry; }
  // Frees the memory. Only this, MemoryUsage() and the destructor may follow.
  bool FreeInSlices(Budget& budget);

 private:
  LiveDocs& MutableLiveDocs();

  NameList keys_;
  std::vector<DocInfo> docs_;
  std::vector<uint16_t> slots_;  // Apart from `docs_`, where each would need 6 bytes of padding.
  std::vector<FieldIndex> fields_;
  std::shared_ptr<LiveDocs> live_ = std::make_shared<LiveDocs>();
  size_t added_bytes_ = 0;
  bool is_open_ = true;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_SEGMENT_H_
