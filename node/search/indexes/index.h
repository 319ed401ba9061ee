// One index of one database on this node.
//
// Engine thread only. The owner reports each changed key. It calls no method that changes the index
// while a Matcher of it exists, so a query in slices sees one state.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_INDEX_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_INDEX_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "node/keyspace/entry.h"
#include "node/search/indexes/budget.h"
#include "node/search/indexes/doc_set.h"
#include "node/search/parser/definition.h"
#include "slots/slot_set.h"

namespace slotmesh::node::search {

// For FT.INFO. All but the two texts add up across shards.
struct IndexFigures {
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

  const Definition& definition() const;
  // True if the key has one of the prefixes.
  bool Covers(std::string_view key) const;

  // Takes the key's present value. `entry` is null, expired or of another type if the key is no
  // document. `slot` is that of Database::SlotOf. REQUIRES: Covers(key).
  void Update(std::string_view key, int slot, const Entry* entry, UnixMillis now, Budget& budget);
  // A key that needs an Update() before the next query, because it or a field has expired.
  std::optional<std::string> NextExpired(UnixMillis now) const;
  // A key whose Update() helps to free memory. Queries need not wait for it.
  std::optional<std::string> NextToCompact();
  // Removes the documents of these slots. *cursor starts at 0.
  bool RemoveSlots(const slots::SlotSet& slots, DocId* cursor, Budget& budget);
  // Links vectors and frees memory. Queries need not wait for it.
  bool Maintain(Budget& budget);
  // Frees nearly all memory. Only this and the destructor may follow.
  bool Dismantle(Budget& budget);

  std::string_view KeyOf(DocId doc) const;
  // The first number of a NUMERIC field, or NaN.
  double NumberOf(DocId doc, FieldId field) const;
  IndexFigures Figures() const;
  // The time grows with the number of segments and fields.
  size_t MemoryUsage() const;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_INDEX_H_
