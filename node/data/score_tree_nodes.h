// The layout of a ScoreTree's nodes. Only node/data/score_tree.cc uses it.
#ifndef SLOTMESH_NODE_DATA_SCORE_TREE_NODES_H_
#define SLOTMESH_NODE_DATA_SCORE_TREE_NODES_H_

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>

#include "node/data/score_tree.h"

namespace slotmesh::node {

struct ScoreTree::Leaf {
  static constexpr size_t kWord = 6;  // 48 bits of pointer.

  Leaf* next = nullptr;
  Leaf* previous = nullptr;
  uint16_t count = 0;
  uint8_t words[kLeafMax * kWord + 2];  // The last one is read as 8 bytes.

  ScoredMember* Get(int i) const {
    static_assert(std::endian::native == std::endian::little);
    uint64_t word;
    std::memcpy(&word, words + i * kWord, sizeof(word));
    return reinterpret_cast<ScoredMember*>(word & ((uint64_t{1} << 48) - 1));
  }
  void Set(int i, const ScoredMember* member) {
    const auto word = reinterpret_cast<uint64_t>(member);
    std::memcpy(words + i * kWord, &word, kWord);
  }
  // `count` if it is not here.
  int IndexOf(const ScoredMember* member) const {
    int i = 0;
    while (i < count && Get(i) != member) ++i;
    return i;
  }
  void Open(int at) {
    std::memmove(words + (at + 1) * kWord, words + at * kWord, (count - at) * kWord);
    ++count;
  }
  void Close(int at) {
    std::memmove(words + at * kWord, words + (at + 1) * kWord, (count - at - 1) * kWord);
    --count;
  }
};

struct ScoreTree::Inner {
  uint64_t count = 0;
  double score[kInnerMax];  // Of `first`.
  ScoredMember* first[kInnerMax];
  void* child[kInnerMax];
  uint64_t below[kInnerMax];  // Members.

  void Move(int from_at, Inner& to, int to_at, int n) {
    const auto bytes = static_cast<size_t>(n) * 8;
    std::memmove(to.score + to_at, score + from_at, bytes);
    std::memmove(to.first + to_at, first + from_at, bytes);
    std::memmove(to.child + to_at, child + from_at, bytes);
    std::memmove(to.below + to_at, below + from_at, bytes);
  }
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_SCORE_TREE_NODES_H_
