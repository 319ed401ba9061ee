#include "node/types/stream_producers.h"

#include "node/data/hash.h"
#include "slots/base/check.h"

namespace slotmesh::node {

std::string StreamProducers::IdOfPairs(absl::Span<const std::string_view> pairs) {
  uint64_t sums[2] = {};
  for (size_t i = 0; i + 1 < pairs.size(); i += 2) {
    for (uint64_t seed = 0; seed < 2; ++seed) {
      sums[seed] += HashBytes(pairs[i + 1], HashBytes(pairs[i], seed));
    }
  }
  std::string id(kStreamIdBytes, '\0');
  EncodeStreamId({sums[0], sums[1]}, id.data());
  return id;
}

void StreamProducers::SetLimits(const Limits& limits) {
  if (limits == limits_) return;
  limits_ = limits;
  producers_.clear();
  marks_.clear();
  text_bytes_ = 0;
}

std::optional<StreamId> StreamProducers::Find(std::string_view producer,
                                              std::string_view id) const {
  const auto found = producers_.find(producer);
  if (found == producers_.end()) return std::nullopt;
  const auto mark = found->second.by_id.find(id);
  if (mark == found->second.by_id.end()) return std::nullopt;
  return mark->second->entry;
}

void StreamProducers::Add(std::string_view producer, std::string_view id, StreamId entry) {
  auto at = producers_.find(producer);
  if (at == producers_.end()) {
    at = producers_.emplace(producer, Producer()).first;
    text_bytes_ += producer.size();
  }
  text_bytes_ += id.size();
  marks_.push_back({at->first, std::string(id), entry});
  const auto mark = std::prev(marks_.cend());
  CHECK(at->second.by_id.emplace(mark->id, mark).second);
  at->second.in_order.push_back(mark);
  ++added;
  if (at->second.in_order.size() > limits_.marks) Forget(at->second.in_order.front());
}

void StreamProducers::Forget(Marks::const_iterator mark) {
  const auto producer = producers_.find(mark->producer);
  CHECK(producer->second.in_order.front() == mark);
  producer->second.in_order.pop_front();
  producer->second.by_id.erase(mark->id);
  text_bytes_ -= mark->id.size();
  if (producer->second.in_order.empty()) {
    text_bytes_ -= producer->first.size();
    producers_.erase(producer);
  }
  marks_.erase(mark);
}

bool StreamProducers::IsOld(const Mark& mark, int64_t now_ms) const {
  const auto now = static_cast<uint64_t>(now_ms);
  return mark.entry.ms < now && now - mark.entry.ms >= limits_.seconds * 1000;
}

void StreamProducers::ForgetOld(int64_t now_ms) {
  while (!marks_.empty() && IsOld(marks_.front(), now_ms)) Forget(marks_.cbegin());
}

StreamProducers::Tracked StreamProducers::TrackedAt(int64_t now_ms) const {
  Tracked tracked = {.producers = producers_.size(), .marks = marks_.size()};
  for (const Mark& mark : marks_) {
    if (!IsOld(mark, now_ms)) break;
    --tracked.marks;
    // With its last mark a producer goes.
    const Producer& producer = producers_.find(mark.producer)->second;
    if (&*producer.in_order.back() == &mark) --tracked.producers;
  }
  return tracked;
}

std::unique_ptr<StreamProducers> StreamProducers::Copy() const {
  auto copy = std::make_unique<StreamProducers>();
  copy->limits_ = limits_;
  for (const Mark& mark : marks_) copy->Add(mark.producer, mark.id, mark.entry);
  copy->added = added;
  copy->duplicates = duplicates;
  return copy;
}

size_t StreamProducers::MemoryUsage() const {
  return sizeof(StreamProducers) + producers_.size() * sizeof(Producers::value_type) +
         marks_.size() * 2 * sizeof(Mark) + text_bytes_;
}

void StreamProducers::CheckInvariants() const {
  size_t count = 0;
  size_t text_bytes = 0;
  for (const auto& [name, producer] : producers_) {
    CHECK(!producer.in_order.empty());
    CHECK_LE(producer.in_order.size(), limits_.marks);
    CHECK_EQ(producer.in_order.size(), producer.by_id.size());
    for (const auto mark : producer.in_order) {
      CHECK(mark->producer == name);
      CHECK(producer.by_id.at(mark->id) == mark);
      text_bytes += mark->id.size();
    }
    text_bytes += name.size();
    count += producer.in_order.size();
  }
  CHECK_EQ(count, marks_.size());
  CHECK_EQ(text_bytes, text_bytes_);
}

}  // namespace slotmesh::node
