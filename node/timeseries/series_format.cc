#include "node/timeseries/series_format.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <iterator>
#include <limits>
#include <utility>
#include <vector>

#include "node/records/record_loader.h"
#include "node/timeseries/series.h"

namespace slotmesh::node::timeseries {
namespace {

constexpr int kOldestVersion = 7;
constexpr int kVersionWithIgnore = 8;
constexpr int kVersionWithNan = 9;

constexpr uint64_t kPlainFlag = 1;
constexpr uint64_t kCompressedFlag = 2;
constexpr uint64_t kNoOpenBucket = UINT64_MAX;

// The items of a rule's state, which depend on its aggregator.
struct StoredState {
  double value = 0;
  double second = 0;
  double real_count = 0;
  uint64_t count = 0;
  uint64_t flag = 0;
  // For kTwa.
  Sample previous = {};
  uint64_t bucket_begin = 0;
  uint64_t bucket_end = 0;
  uint64_t area_begin = 0;
  uint64_t area_end = 0;
  uint64_t is_reverse = 0;
};

// Calls `visit` once, with pointers to the items in their order.
template <typename Visit>
auto VisitItems(Aggregator aggregator, StoredState& state, Visit visit) {
  using enum Aggregator;
  switch (aggregator) {
    case kMin:
    case kMax:
    case kRange:
      return visit(&state.second, &state.value);
    case kAvg:
      return visit(&state.value, &state.real_count, &state.flag);
    case kFirst:
      return visit(&state.value, &state.flag);
    case kStdP:
    case kStdS:
    case kVarP:
    case kVarS:
      return visit(&state.value, &state.second, &state.count);
    case kTwa:
      return visit(&state.value, &state.previous.time, &state.previous.value, &state.bucket_begin,
                   &state.bucket_end, &state.area_begin, &state.area_end, &state.flag, &state.count,
                   &state.is_reverse);
    case kCount:
    case kCountNan:
    case kCountAll:
      return visit(&state.real_count);
    case kSum:
    case kLast:
      break;
  }
  return visit(&state.value);
}

StoredState StoredStateOf(const Rule& rule) {
  using enum Aggregator;
  const Accumulator& from = rule.state.accumulator;
  StoredState state = {from.value, from.second, static_cast<double>(from.count), from.count,
                       from.holds_mean};
  const bool is_empty = from.count == 0;
  if (from.aggregator == kFirst) state.flag = is_empty;
  if (is_empty &&
      (from.aggregator == kMin || from.aggregator == kMax || from.aggregator == kRange)) {
    state.value = std::numeric_limits<double>::max();
    state.second = -state.value;
  }
  if (from.aggregator != kTwa) return state;
  const TimeRange open = rule.state.open.value_or(TimeRange{0, kNoOpenBucket});
  state.previous = from.previous.value_or(Sample{});
  state.bucket_begin = open.from;
  state.bucket_end = open.to + 1;
  state.area_begin = is_empty ? 0 : from.begin;
  state.area_end = is_empty ? 0 : state.previous.time;
  // The flag says that no earlier bucket has a number.
  state.flag = is_empty ? !from.previous : from.begin != open.from;
  return state;
}

Accumulator AccumulatorOf(Aggregator aggregator, const StoredState& state, TimeRange open,
                          bool has_samples) {
  using enum Aggregator;
  constexpr double kCountMax = 0x1p62;
  Accumulator accumulator = {.aggregator = aggregator, .begin = open.from};
  // Some formats have no count, and their aggregators only need to know that it is not 0.
  const double real_count = state.real_count > 0 ? std::min(state.real_count, kCountMax) : 0;
  const uint64_t count = std::max({state.count, static_cast<uint64_t>(real_count), uint64_t{1}});
  if (aggregator == kTwa && (has_samples || state.flag == 0)) accumulator.previous = state.previous;
  if (!has_samples) return accumulator;
  accumulator.count = count;
  accumulator.value = state.value;
  accumulator.second = state.second;
  accumulator.holds_mean = aggregator == kAvg && state.flag != 0;
  if (aggregator == kTwa) accumulator.begin = state.area_begin;
  return accumulator;
}

void WriteItem(RecordWriter& out, const uint64_t* item) { out.Unsigned(*item); }
void WriteItem(RecordWriter& out, const double* item) { out.Double(*item); }

void WriteHead(const Series& series, RecordWriter& out) {
  const SeriesOptions& options = series.options;
  const Sample last = series.samples.empty() ? Sample{} : series.samples.last();
  out.Text(out.key());
  out.Unsigned(options.retention);
  out.Unsigned(options.chunk_bytes);
  out.Unsigned(options.compressed ? kCompressedFlag : kPlainFlag);
  out.Unsigned(last.time);
  out.Double(last.value);
  out.Unsigned(series.samples.size());
  out.Unsigned(static_cast<uint64_t>(options.duplicate_policy));
  out.Unsigned(series.source().has_value());
  if (series.source()) out.Text(*series.source());
  out.Unsigned(options.ignore.time);
  out.Double(options.ignore.value);
  out.Unsigned(series.labels.size());
  for (const Label label : series.labels) {
    out.Text(label.name);
    out.Text(label.value);
  }
  out.Unsigned(series.rules().size());
}

void WriteRule(const Rule& rule, RecordWriter& out) {
  out.Text(rule.target());
  out.Unsigned(rule.buckets.duration);
  out.Unsigned(rule.buckets.alignment);
  out.Unsigned(static_cast<uint64_t>(rule.aggregator()));
  out.Unsigned(rule.state.open ? rule.state.open->from : kNoOpenBucket);
  out.Unsigned(rule.state.accumulator.count > 0);
  StoredState state = StoredStateOf(rule);
  VisitItems(rule.aggregator(), state, [&](auto*... items) { (WriteItem(out, items), ...); });
}

// The stored size is that of the used bytes, so Redis takes each chunk for a full one.
void WriteChunk(const Chunk& chunk, RecordWriter& out) {
  std::array<char, kChunkBytesMin> padded = {};
  std::string_view bytes = chunk.bytes();
  if (bytes.size() < padded.size()) {
    bytes.copy(padded.data(), bytes.size());
    bytes = {padded.data(), padded.size()};
  }
  const Chunk::Mark& end = chunk.end();
  const auto write = [&](std::initializer_list<uint64_t> items) {
    for (const uint64_t item : items) out.Unsigned(item);
  };
  if (chunk.compressed()) {
    write({bytes.size(), end.count, end.bits, std::bit_cast<uint64_t>(chunk.first().value),
           chunk.first().time, end.last.time, end.delta, std::bit_cast<uint64_t>(end.last.value),
           end.leading, end.trailing});
  } else {
    write({chunk.first().time, end.count, bytes.size()});
  }
  bytes.data() == padded.data() ? out.Text(bytes) : out.FinalString(bytes);
}

// The records are the head, each rule, and each chunk.
bool WriteSeriesRecord(const Object& value, uint64_t index, RecordWriter& out) {
  const auto& series = static_cast<const Series&>(value);
  if (index == 0) {
    WriteHead(series, out);
    return true;
  }
  if (--index < series.rules().size()) {
    WriteRule(series.rules()[index], out);
    return true;
  }
  index -= series.rules().size();
  // In Redis, an empty series has one empty chunk.
  const std::span<const Chunk* const> chunks = series.samples.chunks();
  const size_t count = std::max<size_t>(chunks.size(), 1);
  if (index == count) return false;
  if (index == 0) out.Unsigned(count);
  const Chunk empty(series.options.compressed);
  WriteChunk(chunks.empty() ? empty : *chunks[index], out);
  return true;
}

// The items that repeat what the chunks say are read into `unused_`.
class SeriesLoader : public RecordLoader {
 public:
  explicit SeriesLoader(int version = kVersionWithNan) : version_(version) {
    Expect({&name_, &series_->options.retention, &chunk_bytes_, &flags_, &unused_, &unused_real_,
            &unused_, &policy_, &has_source_},
           &SeriesLoader::OnOptions);
  }

 private:
  bool OnOptions() {
    SeriesOptions& options = series_->options;
    if (options.retention > kTimestampMax || policy_ >= std::size(kDuplicatePolicyNames))
      return false;
    // Old versions of RedisTimeSeries accepted any size.
    options.chunk_bytes =
        std::clamp<uint64_t>(chunk_bytes_ / 8 * 8, kChunkBytesMin, kChunkBytesMax);
    options.compressed = (flags_ & kPlainFlag) == 0;
    options.duplicate_policy = static_cast<DuplicatePolicy>(policy_);
    return has_source_ != 0 ? Expect({&name_}, &SeriesLoader::OnSource) : OnSource();
  }

  bool OnSource() {
    if (has_source_ != 0) series_->SetSource(name_.view());
    if (version_ < kVersionWithIgnore) return Expect({&left_}, &SeriesLoader::NextLabel);
    SeriesOptions::Ignore& ignore = series_->options.ignore;
    return Expect({&ignore.time, &ignore.value, &left_}, &SeriesLoader::NextLabel);
  }

  bool NextLabel() {
    if (left_-- == 0) return Expect({&left_}, &SeriesLoader::NextRule);
    return Expect({&name_, &bytes_}, &SeriesLoader::OnLabel);
  }

  bool OnLabel() { return series_->labels.Add({name_.view(), bytes_.view()}) && NextLabel(); }

  bool NextRule() {
    if (left_ > kRulesMax) return false;
    if (left_-- == 0) return Expect({&left_}, &SeriesLoader::NextChunk);
    return Expect({&name_, &buckets_.duration, &buckets_.alignment, &aggregator_, &open_},
                  &SeriesLoader::OnRule);
  }

  bool OnRule() {
    if (buckets_.duration == 0 || buckets_.duration > kTimestampMax ||
        buckets_.alignment > kTimestampMax || aggregator_ == 0 ||
        aggregator_ > static_cast<uint64_t>(Aggregator::kCountAll)) {
      return false;
    }
    has_samples_ = 1;
    return version_ < kVersionWithNan ? ExpectState()
                                      : Expect({&has_samples_}, &SeriesLoader::ExpectState);
  }

  bool ExpectState() {
    state_ = {};
    return VisitItems(static_cast<Aggregator>(aggregator_), state_, [this](auto*... items) {
      return Expect({items...}, &SeriesLoader::OnState);
    });
  }

  bool OnState() {
    Rule rule(name_.view(), static_cast<Aggregator>(aggregator_), buckets_);
    if (open_ <= kTimestampMax) {
      const TimeRange open = buckets_.Around(open_);
      rule.state = {open, AccumulatorOf(rule.aggregator(), state_, open, has_samples_ != 0)};
    }
    series_->RemoveRule(rule.target());
    series_->AddRule(std::move(rule));
    return NextRule();
  }

  bool NextChunk() {
    if (left_ > kChunksMax) return false;
    if (left_-- == 0) return OnLastChunk();
    if (!series_->options.compressed)
      return Expect({&unused_, &count_, &unused_, &bytes_}, &SeriesLoader::OnChunk);
    return Expect({&unused_, &count_, &unused_, &first_bits_, &first_time_, &unused_, &unused_,
                   &unused_, &unused_, &unused_, &bytes_},
                  &SeriesLoader::OnChunk);
  }

  bool OnChunk() {
    if (count_ == 0) return NextChunk();
    auto [chunk, is_sorted] =
        Chunk::FromBytes(series_->options.compressed, std::move(bytes_), count_,
                         {first_time_, std::bit_cast<double>(first_bits_)});
    if (chunk == nullptr) return false;
    SampleStore& samples = series_->samples;
    if (is_sorted && unsorted_.empty() &&
        (samples.empty() || chunk->first().time > samples.last().time)) {
      samples.AppendChunk(std::move(chunk));
    } else {
      std::ranges::copy(chunk->ReadRest({}), std::back_inserter(unsorted_));
    }
    return NextChunk();
  }

  bool OnLastChunk() {
    series_->samples.Merge(unsorted_, series_->options.chunks());
    return Finish(std::move(series_));
  }

  const int version_;
  std::unique_ptr<Series> series_ = std::make_unique<Series>();
  Block name_;
  Block bytes_;
  uint64_t left_ = 0;  // Of the labels, rules or chunks.
  uint64_t chunk_bytes_ = 0, flags_ = 0, policy_ = 0, has_source_ = 0;
  Buckets buckets_;
  uint64_t aggregator_ = 0, open_ = 0, has_samples_ = 0;
  StoredState state_;
  uint64_t count_ = 0, first_bits_ = 0, first_time_ = 0;
  // RedisTimeSeries can store samples out of order after a client has written to a rule's target.
  std::vector<Sample> unsorted_;
  uint64_t unused_ = 0;
  double unused_real_ = 0;
};

}  // namespace

RecordFormat SeriesFormat() {
  return {"TSDB-TYPE", kVersionWithNan, WriteSeriesRecord, RecordLoader::New<SeriesLoader>};
}

std::unique_ptr<ValueLoader> NewSeriesLoader(int version) {
  if (version < kOldestVersion || version > kVersionWithNan) return nullptr;
  return std::make_unique<SeriesLoader>(version);
}

}  // namespace slotmesh::node::timeseries
