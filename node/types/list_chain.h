// ListChain: the form of a List that is not small. Both ends are cheap. See list.h for the methods
// that have no comment here.
//
// It is a chain of compact nodes (list_node.h), each below a limit of bytes or elements
// (list-max-listpack-size). While all of it fits below the limit it is one node and called a
// listpack; beyond that a quicklist, of which all nodes but some at each end may be compressed
// (list-compress-depth). A quicklist that shrinks to one node of half the limit becomes a listpack
// again. The first node lies within the object.
//
// Engine thread only, apart from Free of an unreachable one. Owns its nodes. Invariants: size() is
// the sum of the nodes' counts, no node of several is empty, a listpack has at most one node and it
// is not compressed. Cost: Push and Pop O(1) amortised; access by index O(nodes) from the nearer
// end; what looks for a value O(n). Views of elements are valid until the next change.
#ifndef SLOTMESH_NODE_TYPES_LIST_CHAIN_H_
#define SLOTMESH_NODE_TYPES_LIST_CHAIN_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "node/data/listpack.h"
#include "node/types/list_node.h"
#include "node/types/type_settings.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

enum class ListEnd : uint8_t { kHead = 0, kTail = 1 };

class ListChain {
 public:
  ListChain() = default;
  // One node, whatever the limits are. REQUIRES: a valid listpack.
  explicit ListChain(const ListpackView& elements);
  ListChain(const ListChain&) = delete;
  ListChain& operator=(const ListChain&) = delete;
  ~ListChain();

  // True if list-max-listpack-size allows a listpack of this size.
  static bool FitsOneNode(size_t bytes, size_t elements, const TypeSettings& settings);

  uint64_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  Encoding encoding() const { return chain_ ? Encoding::kQuicklist : Encoding::kListpack; }
  uint32_t node_count() const { return nodes_; }

  void ExpectGrowth(size_t bytes, size_t elements, const TypeSettings& settings);
  void SettleAfterShrinking(const TypeSettings& settings);
  void Push(ListEnd end, const ListpackItem& item, const TypeSettings& settings);
  ListpackValue Peek(ListEnd end) const;
  void Drop(ListEnd end, const TypeSettings& settings);
  bool At(int64_t index, std::string& scratch, ListpackValue* value) const;
  template <typename Visit>
  void Walk(uint64_t first, uint64_t count, bool backwards, Visit visit) const;
  bool Set(int64_t index, const ListpackItem& item, const TypeSettings& settings);
  bool Insert(const ListpackItem& pivot, bool before, const ListpackItem& item,
              const TypeSettings& settings);
  void Erase(uint64_t first, uint64_t count, const TypeSettings& settings);
  uint64_t Remove(const ListpackItem& item, uint64_t max, ListEnd from,
                  const TypeSettings& settings);
  void AppendNode(std::string_view listpack, const TypeSettings& settings);
  void SettleAfterLoading(const TypeSettings& settings);

  const ListNode* head() const { return head_; }
  // Bytes allocated. O(1).
  size_t MemoryUsage() const;
  ListChain* Copy() const;
  // Defragmentation: the object itself; where it is now.
  ListChain* Relocate(MemoryMover& mover);
  // Some nodes from the one with index *next on. True when the last is done. Nodes behind the first
  // kRelocatedNodesMax stay: the way to them is long, and full ones take whole pages anyway.
  bool RelocateSome(uint64_t* next, MemoryMover& mover);
  static constexpr uint64_t kRelocatedNodesMax = 1024;
  void CheckInvariants() const;

 private:
  struct Place {
    ListNode* node = nullptr;
    uint64_t index = 0;  // Within the node.
  };

  class NodeChange;

  // Every change of a node goes through this, so that `buffer_bytes_` stays exact.
  NodeChange Change(ListNode* node);
  Place Locate(uint64_t index) const;
  ListNode* NewNode(ListNode* after);
  void Unlink(ListNode* node);
  // `node`, a copy of one of the list's, takes its place.
  void Relink(ListNode* node);
  void InsertAt(ListNode* node, ListpackPos at, const ListpackItem& item,
                const TypeSettings& settings);
  // Joins the node with a neighbour if both fit into one.
  void Merge(ListNode* node, const TypeSettings& settings);
  // Compresses and decompresses as nodes' distance from the ends wants it; `changed` may be null.
  void Recompress(ListNode* changed, const TypeSettings& settings);
  bool IsInterior(const ListNode* node, int64_t depth) const;

  ListNode* head_ = nullptr;
  ListNode* tail_ = nullptr;
  uint64_t size_ = 0;
  uint64_t buffer_bytes_ = 0;  // The sum of the nodes' allocated().
  uint32_t nodes_ = 0;
  bool chain_ = false;
  bool first_used_ = false;
  ListNode first_;
};

// --- Implementation. ---

template <typename Visit>
void ListChain::Walk(uint64_t first, uint64_t count, bool backwards, Visit visit) const {
  if (count == 0) return;
  const Place place = Locate(first);
  const ListNode* node = place.node;
  std::string scratch;
  ListpackView view = node->View(scratch);
  ListpackPos at = view.At(static_cast<int64_t>(place.index));
  for (;;) {
    if (!visit(ListpackView::Get(at)) || --count == 0) return;
    at = backwards ? view.Previous(at) : view.Next(at);
    if (at != nullptr) continue;
    node = backwards ? node->previous : node->next;
    if (node == nullptr) return;
    view = node->View(scratch);
    at = backwards ? view.Last() : view.First();
  }
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_LIST_CHAIN_H_
