#include "node/timeseries/sample_store.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <iterator>
#include <utility>

#include "slots/base/check.h"

namespace slotmesh::node::timeseries {

SampleStore::SampleStore(const SampleStore& other) {
  for (const Chunk* chunk : other.chunks())
    InsertChunk(chunks().size(), std::make_unique<Chunk>(*chunk));
}

SampleStore::~SampleStore() {
  for (const Chunk* chunk : chunks()) delete chunk;
}

size_t SampleStore::FirstChunkFrom(Timestamp time) const {
  const auto end_of = [](const Chunk* chunk) { return chunk->last().time; };
  return std::ranges::lower_bound(chunks(), time, {}, end_of) - chunks().begin();
}

uint64_t SampleStore::CountBefore(Timestamp time) const {
  const size_t index = FirstChunkFrom(time);
  if (index == chunks().size()) return size_;
  const uint64_t within = chunks()[index]->Seek(time).count;
  // Callers ask near either end, so the shorter side is counted.
  const bool counts_front = index <= chunks().size() / 2;
  uint64_t count = 0;
  for (const Chunk* chunk : counts_front ? chunks().first(index) : chunks().subspan(index))
    count += chunk->size();
  return (counts_front ? count : size_ - count) + within;
}

template <typename Change>
void SampleStore::ChangeChunk(size_t index, Change change) {
  Chunk& chunk = *own_chunks()[index];
  size_ -= chunk.size();
  chunk_bytes_ -= chunk.allocated_bytes();
  before_last_ = {};
  change(chunk);
  size_ += chunk.size();
  chunk_bytes_ += chunk.allocated_bytes();
}

void SampleStore::InsertChunks(size_t index, std::span<std::unique_ptr<Chunk>> added) {
  pointers_.Resize(pointers_.size() + added.size() * kBytesOf<Chunk*>);
  const std::span<Chunk*> rest = own_chunks().subspan(index);
  std::shift_right(rest.begin(), rest.end(), std::ssize(added));
  for (size_t i = 0; i < added.size(); ++i) {
    size_ += added[i]->size();
    chunk_bytes_ += added[i]->allocated_bytes();
    rest[i] = added[i].release();
  }
  before_last_ = {};
}

void SampleStore::RemoveChunks(size_t begin, size_t end) {
  const size_t count = end - begin;
  if (count == 0) return;
  for (const Chunk* chunk : chunks().subspan(begin, count)) {
    size_ -= chunk->size();
    chunk_bytes_ -= chunk->allocated_bytes();
    delete chunk;
  }
  before_last_ = {};
  const auto close_gap = [this](size_t at, size_t length) {
    const std::span<Chunk*> rest = pointers_.As<Chunk*>().subspan(at);
    std::shift_left(rest.begin(), rest.end(), static_cast<ptrdiff_t>(length));
    pointers_.Resize(pointers_.size() - length * kBytesOf<Chunk*>);
  };
  if (begin > 0) return close_gap(dropped_ + begin, count);
  dropped_ += count;
  if (dropped_ > chunks().size()) close_gap(0, std::exchange(dropped_, 0));
}

void SampleStore::Merge(std::span<const Sample> samples, ChunkOptions options) {
  if (samples.empty()) return;
  const size_t begin = FirstChunkFrom(std::ranges::min(samples, {}, &Sample::time).time);
  std::vector<Sample> all;
  for (const Chunk* chunk : chunks().subspan(begin))
    std::ranges::copy(chunk->ReadRest({}), std::back_inserter(all));
  RemoveChunks(begin, chunks().size());
  all.insert(all.end(), samples.begin(), samples.end());
  std::ranges::stable_sort(all, {}, &Sample::time);
  for (size_t i = 0; i < all.size(); ++i) {
    if (i + 1 == all.size() || all[i + 1].time != all[i].time) Append(all[i], options);
  }
}

void SampleStore::Append(Sample sample, ChunkOptions options) {
  bool fits = false;
  if (!empty()) {
    ChangeChunk(chunks().size() - 1, [&](Chunk& chunk) {
      before_last_ = chunk.end();
      fits = chunk.TryAppend(sample, options.bytes);
    });
  }
  if (fits) return;
  auto chunk = std::make_unique<Chunk>(options.compressed);
  chunk->TryAppend(sample, options.bytes);
  InsertChunk(chunks().size(), std::move(chunk));
}

bool SampleStore::Put(Sample sample, ChunkOptions options, Resolve resolve) {
  if (empty() || sample.time > last().time) [[likely]] {
    Append(sample, options);
    return true;
  }
  const bool is_last = sample.time == last().time;
  const size_t index = is_last ? chunks().size() - 1 : FirstChunkFrom(sample.time);
  const Chunk& chunk = *chunks()[index];
  const Chunk::Mark mark =
      is_last && before_last_.count > 0 ? before_last_ : chunk.Seek(sample.time);
  Sample next = {};
  Chunk::Mark after_next = mark;
  chunk.Read(&after_next, {&next, 1});
  const bool exists = next.time == sample.time;
  if (exists) {
    const std::optional<double> value = resolve(next.value);
    if (!value) return false;
    if (std::bit_cast<uint64_t>(*value) == std::bit_cast<uint64_t>(next.value)) return true;
    sample.value = *value;
  }
  ChangeChunk(index, [&](Chunk& changed) {
    if (is_last) {
      changed.Truncate(mark);
      if (!changed.TryAppend(sample, options.bytes)) changed.Rewrite(mark, {&sample, 1});
      before_last_ = mark;
      return;
    }
    std::vector<Sample> rest = changed.ReadRest(exists ? after_next : mark);
    rest.insert(rest.begin(), sample);
    changed.Rewrite(mark, rest);
  });
  SplitIfTooLarge(index, options);
  return true;
}

// Two halves have room for further late samples, as in a B-tree.
void SampleStore::SplitIfTooLarge(size_t index, ChunkOptions options) {
  const Chunk& chunk = *chunks()[index];
  if (chunk.bytes().size() <= options.bytes) return;
  const std::vector<Sample> samples = chunk.ReadRest({});
  const std::span<const Sample> later = std::span(samples).subspan(samples.size() / 2);
  auto second = std::make_unique<Chunk>(chunk.compressed());
  second->Rewrite({}, later);
  ChangeChunk(index, [&](Chunk& first) { first.Rewrite(first.Seek(later.front().time), {}); });
  InsertChunk(index + 1, std::move(second));
}

// REQUIRES: the chunk keeps a sample.
void SampleStore::EraseWithin(size_t index, TimeRange range) {
  ChangeChunk(index, [&](Chunk& chunk) {
    const Chunk::Mark mark = chunk.Seek(range.from);
    std::vector<Sample> rest = chunk.ReadRest(mark);
    const auto kept = std::ranges::upper_bound(rest, range.to, {}, &Sample::time);
    if (kept != rest.begin()) chunk.Rewrite(mark, {kept, rest.end()});
  });
}

uint64_t SampleStore::Erase(TimeRange range) {
  if (range.empty()) return 0;
  const uint64_t before = size_;
  const auto begins_before = [this](size_t index, Timestamp time) {
    return index < chunks().size() && chunks()[index]->first().time < time;
  };
  size_t begin = FirstChunkFrom(range.from);
  if (begins_before(begin, range.from)) EraseWithin(begin++, range);
  const size_t end = std::max(begin, FirstChunkFrom(range.to + 1));
  if (begins_before(end, range.to + 1)) EraseWithin(end, range);
  RemoveChunks(begin, end);
  return before - size_;
}

void SampleStore::DropChunksBefore(Timestamp time) {
  if (!empty() && chunks().front()->last().time < time) RemoveChunks(0, FirstChunkFrom(time));
}

std::optional<SampleStore::Ends> SampleStore::SaveEnds(Timestamp dropped_before,
                                                       Timestamp changed_from,
                                                       size_t bytes_max) const {
  // An append changes the last chunk.
  const size_t back = empty() ? 0 : std::min(FirstChunkFrom(changed_from), chunks().size() - 1);
  const size_t front = std::min(FirstChunkFrom(dropped_before), back);
  Ends ends = {.between = back - front};
  const auto copy = [&](std::span<const Chunk* const> from, auto* to) {
    for (const Chunk* chunk : from) {
      ends.bytes += chunk->allocated_bytes();
      if (ends.bytes > bytes_max) return false;
      to->push_back(std::make_unique<Chunk>(*chunk));
    }
    return true;
  };
  if (!copy(chunks().first(front), &ends.front) || !copy(chunks().subspan(back), &ends.back))
    return std::nullopt;
  return ends;
}

void SampleStore::RestoreEnds(Ends ends) {
  // Writes only drop chunks at the front, so the saved ones that remain need no restoring.
  size_t dropped = ends.front.size();
  if (ends.between > 0) {
    const Timestamp first = chunks().front()->first().time;
    while (dropped > 0 && ends.front[dropped - 1]->first().time >= first) --dropped;
  }
  RemoveChunks(ends.front.size() - dropped + ends.between, chunks().size());
  InsertChunks(0, std::span(ends.front).first(dropped));
  InsertChunks(chunks().size(), ends.back);
}

bool SampleStore::Relocate(MemoryMover& mover, uint64_t* next) {
  constexpr size_t kChunksAtOnce = 16;
  if (*next == 0) pointers_.Relocate(mover);
  for (size_t moved = 0; moved < kChunksAtOnce && *next < chunks().size(); ++moved) {
    Chunk*& chunk = own_chunks()[(*next)++];
    chunk = mover.Move(chunk);
    chunk->Relocate(mover);
  }
  return *next >= chunks().size();
}

void SampleStore::CheckInvariants() const {
  uint64_t samples = 0;
  size_t bytes = 0;
  const Chunk* previous = nullptr;
  for (const Chunk* chunk : chunks()) {
    CHECK_GT(chunk->size(), 0U);
    CHECK(previous == nullptr || previous->last().time < chunk->first().time);
    CHECK_EQ(chunk->ReadRest({}).back().time, chunk->last().time);
    samples += chunk->size();
    bytes += chunk->allocated_bytes();
    previous = chunk;
  }
  CHECK_EQ(samples, size_);
  CHECK_EQ(bytes, chunk_bytes_);
}

}  // namespace slotmesh::node::timeseries
