// A Series as the engine sees it.
#include <bit>
#include <string>
#include <utility>
#include <vector>

#include "node/codec/type_id.h"
#include "node/data/prefetch.h"
#include "node/timeseries/series.h"
#include "node/timeseries/series_format.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

const Series& AsSeries(const Object& object) { return static_cast<const Series&>(object); }

void DigestSamples(const Series& series, DigestSink& sink) {
  constexpr size_t kPartSamples = 256;  // Digests depend on this size, and not on the chunks.
  std::vector<Sample> part;
  const auto flush = [&] {
    sink.Ordered({reinterpret_cast<const char*>(part.data()), part.size() * sizeof(Sample)});
    part.clear();
  };
  SampleCursor cursor(series.View(), {}, Order::kAscending);
  for (auto batch = cursor.Next(); !batch.empty(); batch = cursor.Next()) {
    for (const Sample& sample : batch) {
      part.push_back(sample);
      if (part.size() == kPartSamples) flush();
    }
  }
  if (!part.empty()) flush();
}

class TimeSeriesType final : public ExtensionType {
 public:
  std::string_view name() const override { return format_.name; }
  uint32_t protocol() const override { return kProtocol; }

  void Free(Object* object) const override { delete static_cast<Series*>(object); }
  size_t FreeEffort(const Object& object) const override {
    return 1 + AsSeries(object).samples.chunks().size();
  }
  size_t MemoryUsage(const Object& object, size_t) const override {
    return AsSeries(object).allocated_bytes();
  }
  Object* Relocate(Object* object, MemoryMover& mover, RelocationPlace* place,
                   const KeyPlace&) const override {
    auto* series = static_cast<Series*>(object);
    if (place->next == 0) series = mover.Move(series);
    place->done = series->Relocate(mover, place);
    return series;
  }
  void Prefetch(const Object& object) const override {
    const std::span<const Chunk* const> chunks = AsSeries(object).samples.chunks();
    if (!chunks.empty()) node::Prefetch(&chunks.back());
  }

  Object* Copy(const Object& object) const override {
    return AsSeries(object).Copy(/*with_links=*/true).release();
  }
  // As in Redis, COPY leaves the links out. A rollback's copy stays in its place, and needs them.
  Object* CopyTo(const Object& object, const KeyPlace& from, const KeyPlace& to) const override {
    return AsSeries(object).Copy(from.key == to.key && from.database == to.database).release();
  }

  bool SerialisePart(const Object& object, SerialPlace* place, size_t bytes,
                     RdbWriter& writer) const override {
    if (!std::exchange(place->begun, true)) writer.Length(id_);
    return format_.WritePart(object, place, bytes, writer);
  }
  std::unique_ptr<ValueLoader> NewLoader(int encoding_version) const override {
    return NewSeriesLoader(encoding_version);
  }

  // It leaves out the rules' open buckets, which an import from Redis must calculate again.
  void Digest(const Object& object, DigestSink& sink) const override {
    const Series& series = AsSeries(object);
    const SeriesOptions& options = series.options;
    sink.Ordered(StrCat(name(), " ", options.retention, " ", options.ignore.time, " ",
                        std::bit_cast<uint64_t>(options.ignore.value), " ", options.chunk_bytes,
                        " ", options.compressed ? 1 : 0, " ",
                        static_cast<int>(options.duplicate_policy), " ", series.labels.size(), " ",
                        series.rules().size()));
    sink.Ordered(series.source() ? StrCat("source ", *series.source()) : "");
    for (auto label = series.labels.begin(); label != series.labels.end(); ++label)
      sink.Ordered(label.encoded());
    // Redis reverses the rules when it loads a series, so their order must not count.
    for (const Rule& rule : series.rules()) {
      sink.Unordered({rule.target(), NameOf(rule.aggregator()),
                      StrCat(rule.buckets.duration, " ", rule.buckets.alignment)});
    }
    DigestSamples(series, sink);
  }

  std::vector<std::string> LinkedKeys(const Object& object) const override {
    const Series& series = AsSeries(object);
    std::vector<std::string> keys;
    if (series.source()) keys.emplace_back(*series.source());
    for (const Rule& rule : series.rules()) keys.emplace_back(rule.target());
    return keys;
  }
  bool Relink(Object& object, Object* partner, const Renaming& names) const override {
    auto& series = static_cast<Series&>(object);
    auto* const other = static_cast<Series*>(partner);
    const bool is_source = RuleBetween(names.from, &series, names.linked, other) != nullptr;
    const bool is_target = RuleBetween(names.linked, other, names.from, &series) != nullptr;
    is_source ? other->SetSource(names.to) : series.RemoveRule(names.linked);
    if (is_target) other->RenameTarget(names.from, names.to);
    if (!is_target && series.source() == names.linked) series.SetSource(std::nullopt);
    return is_source || is_target;
  }

 private:
  const RecordFormat format_ = SeriesFormat();
  const uint64_t id_ = TypeId::Of(format_.name, format_.version);
};

}  // namespace

const ExtensionType& SeriesType() {
  static const ExtensionType* const kType = new TimeSeriesType;
  return *kType;
}

}  // namespace slotmesh::node::timeseries
