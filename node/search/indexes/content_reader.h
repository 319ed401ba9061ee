// Reads the values of an index's fields from a hash or a JSON document.
//
// Thread-compatible. It borrows the definition, and reuses its buffers for each key.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_CONTENT_READER_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_CONTENT_READER_H_

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "node/json/path.h"
#include "node/keyspace/entry.h"
#include "node/search/parser/definition.h"
#include "node/search/parser/schema.h"
#include "node/types/hash.h"

namespace slotmesh::node::search {

// One document is indexed in one step, so this bounds that step and a segment's offsets.
inline constexpr size_t kContentBytesMax = 64 << 20;

struct FieldContent {
  bool is_present = false;
  std::vector<std::string_view> texts;  // TEXT and TAG.
  std::vector<double> numbers;          // NUMERIC and GEO.
  std::vector<float> vectors;
};

struct Content {
  std::vector<FieldContent> fields;
  float score = 1;
  size_t bytes = 0;
  uint64_t fingerprint = 0;       // Equal for equal fields and scores.
  UnixMillis expiry = kNoExpiry;  // The earliest one of the key and of these fields.
};

class ContentReader {
 public:
  explicit ContentReader(const Definition& definition);

  bool HasRightType(const Entry& entry) const;
  // INVALID_ARGUMENT names a field whose value does not fit. REQUIRES: HasRightType(entry).
  absl::Status Read(const Entry& entry, UnixMillis now);
  // Valid until the next Read(), and while the entry is unchanged.
  const Content& content() const { return content_; }

 private:
  struct Source {
    const Field& field;
    const std::string path_text = PathOf(field.identifier);
    json::Path path = {};
    Hash::Scratch scratch = {};
  };

  bool ReadField(const Entry& entry, UnixMillis now, Source& source, FieldContent* out);
  void AddToFingerprint(const FieldContent& field, FieldId id);

  const Definition& definition_;
  const Field score_field_;
  std::deque<Source> sources_;  // One for each field, and then that of the score, if any.
  Content content_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_CONTENT_READER_H_
