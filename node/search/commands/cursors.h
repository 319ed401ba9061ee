// The open cursors of FT.AGGREGATE on this node.
//
// The query has ended before its cursor opens, and the cursor holds all its remaining rows. Later
// writes, moves and failovers therefore cause neither a gap nor a repeat. The rows count as memory
// of queries. A cursor that loses them to that limit, to its idle time or with its index is closed,
// and its next read fails.
//
// Engine thread only. Borrows what the context refers to.
#ifndef SLOTMESH_NODE_SEARCH_COMMANDS_CURSORS_H_
#define SLOTMESH_NODE_SEARCH_COMMANDS_CURSORS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <utility>

#include "node/search/cluster/coordinator.h"

namespace slotmesh::node::search {

class Cursors final : private ScheduledTask {
 public:
  // A read cannot pause, so it may return fewer rows than its COUNT.
  static constexpr uint64_t kReadRowsMax = 10'000;
  static constexpr size_t kReadBytesMax = size_t{16} << 20;

  explicit Cursors(const SearchContext& context);
  ~Cursors() override;

  // These two reply with some rows and the cursor's id, which is 0 after the last row. A `count` of
  // 0 keeps the cursor's own.
  void Open(std::shared_ptr<LiveIndex> index, Coordinator::CursorRows result, Reply& reply);
  void Read(const LiveIndex& index, uint64_t id, uint64_t count, Reply& reply);
  // Returns false if the index has no such cursor.
  bool Close(const LiveIndex& index, uint64_t id);

  size_t size() const { return cursors_.size(); }
  size_t CountOf(const LiveIndex& index) const;

 private:
  struct Cursor;
  using Key = std::pair<const LiveIndex*, uint64_t>;

  // Closes the cursors that cannot go on.
  void Step(Budget& budget) override;
  bool IsLost(const Cursor& cursor) const;
  void WriteRows(Cursor& cursor, Reply& reply);
  // Ends a reply that WriteRows() has begun, and closes the cursor after its last row.
  void EndRead(const Key& key, Reply& reply);

  const SearchContext context_;
  std::map<Key, std::unique_ptr<Cursor>> cursors_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_COMMANDS_CURSORS_H_
