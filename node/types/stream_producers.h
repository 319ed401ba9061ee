// What idempotent producers have added to a stream: a producer marks an entry with an id of its
// own, and when it sends the same again it gets the entry that is there.
//
// A mark is forgotten some time after its entry was made, or when its producer has left too many
// newer ones. Whether the entry is still in the stream plays no part.
//
// Thread-compatible. Invariants: a producer is here as long as a mark of it is; marks stand in the
// order in which they were left. Cost: O(log n).
#ifndef SLOTMESH_NODE_TYPES_STREAM_PRODUCERS_H_
#define SLOTMESH_NODE_TYPES_STREAM_PRODUCERS_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/container/btree_map.h"
#include "absl/types/span.h"
#include "node/types/stream_id.h"

namespace slotmesh::node {

class StreamProducers {
 public:
  // How long marks are kept after the time in their entry's id, and how many of one producer.
  struct Limits {
    static constexpr uint64_t kSecondsMax = 86'400;
    static constexpr uint64_t kMarksMax = 10'000;

    uint64_t seconds = 100;
    uint64_t marks = 100;

    friend bool operator==(const Limits&, const Limits&) = default;
  };
  struct Mark {
    std::string_view producer;
    std::string id;
    StreamId entry;
  };
  using Marks = std::list<Mark>;
  struct Producer {
    absl::btree_map<std::string_view, Marks::const_iterator> by_id;
    std::deque<Marks::const_iterator> in_order;
  };
  using Producers = std::map<std::string, Producer, std::less<>>;
  struct Tracked {
    uint64_t producers = 0;
    uint64_t marks = 0;
  };

  // The id that stands for an entry's pairs themselves, in any order.
  static std::string IdOfPairs(absl::Span<const std::string_view> pairs);

  StreamProducers() = default;
  StreamProducers(const StreamProducers&) = delete;
  StreamProducers& operator=(const StreamProducers&) = delete;

  const Limits& limits() const { return limits_; }
  // Other limits than before forget all marks.
  void SetLimits(const Limits& limits);

  // The entry that the producer has marked so.
  std::optional<StreamId> Find(std::string_view producer, std::string_view id) const;
  // REQUIRES: Find finds nothing.
  void Add(std::string_view producer, std::string_view id, StreamId entry);
  void ForgetOld(int64_t now_ms);
  // What ForgetOld would leave.
  Tracked TrackedAt(int64_t now_ms) const;

  // In the order of their names.
  const Producers& producers() const { return producers_; }
  const Marks& marks() const { return marks_; }
  // How many marks were ever left, and how many entries did not come in because of them.
  uint64_t added = 0;
  uint64_t duplicates = 0;

  std::unique_ptr<StreamProducers> Copy() const;
  size_t MemoryUsage() const;
  void CheckInvariants() const;

 private:
  bool IsOld(const Mark& mark, int64_t now_ms) const;
  // REQUIRES: it is its producer's oldest.
  void Forget(Marks::const_iterator mark);

  Limits limits_;
  Marks marks_;
  Producers producers_;
  size_t text_bytes_ = 0;  // Of the producers' names and the marks' ids.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_STREAM_PRODUCERS_H_
