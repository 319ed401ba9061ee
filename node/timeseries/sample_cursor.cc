#include "node/timeseries/sample_cursor.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace slotmesh::node::timeseries {
namespace {

// A read with a small COUNT decodes few samples in vain.
constexpr size_t kBatchSamples = 128;

}  // namespace

SampleCursor::SampleCursor(const SampleView& view, TimeRange range, Order order,
                           const SampleFilter* filter)
    : filter_(filter != nullptr && (filter->values || !filter->times.empty()) ? filter : nullptr),
      order_(order),
      range_{std::max(range.from, view.retained_from), range.to} {
  if (filter_ != nullptr && !filter_->times.empty()) {
    range_ = {std::max(range_.from, filter_->times.front()),
              std::min(range_.to, filter_->times.back())};
  }
  if (range_.empty()) return;
  const SampleStore& store = *view.store;
  const size_t end = std::min(store.FirstChunkFrom(range_.to) + 1, store.chunks().size());
  chunks_ = store.chunks().first(end).subspan(store.FirstChunkFrom(range_.from));
  if (view.latest && range_.Contains(view.latest->time)) latest_ = view.latest;
}

std::span<Sample> SampleCursor::Buffer(size_t size) {
  if (size > buffer_size_) {
    buffer_ = std::make_unique_for_overwrite<Sample[]>(size);
    buffer_size_ = size;
  }
  return {buffer_.get(), size};
}

bool SampleCursor::Skips(const Chunk& chunk) const {
  if (chunk.first().time > range_.to) return true;
  if (filter_ == nullptr || filter_->times.empty()) return false;
  const auto wanted = std::ranges::lower_bound(filter_->times, chunk.first().time);
  return wanted == filter_->times.end() || *wanted > chunk.last().time;
}

std::span<Sample> SampleCursor::ReadForward(const Chunk& chunk) {
  if (!mark_) mark_ = chunk.Seek(range_.from);
  const std::span<Sample> batch = chunk.Read(&*mark_, Buffer(kBatchSamples));
  if (mark_->count == chunk.size() || mark_->last.time >= range_.to) {
    chunks_ = chunks_.subspan(1);
    mark_.reset();
  }
  return {batch.begin(), std::ranges::upper_bound(batch, range_.to, {}, &Sample::time)};
}

// The encoding can only be read forward, so this batch is the chunk's whole share of the range.
std::span<Sample> SampleCursor::ReadBackward(const Chunk& chunk) {
  chunks_ = chunks_.first(chunks_.size() - 1);
  Chunk::Mark mark = chunk.Seek(range_.from);
  const std::span<Sample> room = Buffer(chunk.size() - mark.count);
  size_t read = 0;
  do {
    read +=
        chunk.Read(&mark, room.subspan(read, std::min(kBatchSamples, room.size() - read))).size();
  } while (read < room.size() && mark.last.time < range_.to);
  const std::span<Sample> batch = {
      room.begin(), std::ranges::upper_bound(room.first(read), range_.to, {}, &Sample::time)};
  std::ranges::reverse(batch);
  return batch;
}

std::span<Sample> SampleCursor::NextUnfiltered() {
  const bool ascends = order_ == Order::kAscending;
  if (latest_ && (!ascends || chunks_.empty())) {
    single_ = *std::exchange(latest_, std::nullopt);
    return {&single_, 1};
  }
  const Chunk& chunk = ascends ? *chunks_.front() : *chunks_.back();
  if (!Skips(chunk)) return ascends ? ReadForward(chunk) : ReadBackward(chunk);
  chunks_ = chunks_.subspan(ascends ? 1 : 0, chunks_.size() - 1);
  return {};
}

std::span<const Sample> SampleCursor::Next() {
  const auto is_rejected = [this](const Sample& sample) {
    const auto& [times, values] = *filter_;
    if (values && !(sample.value >= values->min && sample.value <= values->max)) return true;
    return !times.empty() && !std::ranges::binary_search(times, sample.time);
  };
  while (!chunks_.empty() || latest_) {
    std::span<Sample> batch = NextUnfiltered();
    if (filter_ != nullptr)
      batch = {batch.begin(), std::remove_if(batch.begin(), batch.end(), is_rejected)};
    if (!batch.empty()) return batch;
  }
  return {};
}

std::optional<Sample> FindNumberBeyond(const SampleView& view, Timestamp time, Order side,
                                       const SampleFilter* filter) {
  if (side == Order::kDescending && time == 0) return std::nullopt;
  const TimeRange range =
      side == Order::kAscending ? TimeRange{.from = time + 1} : TimeRange{.to = time - 1};
  SampleCursor cursor(view, range, side, filter);
  for (auto batch = cursor.Next(); !batch.empty(); batch = cursor.Next()) {
    for (const Sample& sample : batch) {
      if (!std::isnan(sample.value)) return sample;
    }
  }
  return std::nullopt;
}

}  // namespace slotmesh::node::timeseries
