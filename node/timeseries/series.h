// A time series: samples, labels, options, and its links to other series. Start reading here.
//
// The source of a rule names the target, and the target names the source. Either key can be
// deleted, replaced or moved without the other, so a link counts only while both name each other.
// One that does not count is kept, because its other key may be restored or arrive later.
//
// Each operation depends only on its arguments and on what the stored format holds, so all copies
// stay equal. A Series may be moved with memcpy. Thread-compatible.
#ifndef SLOTMESH_NODE_TIMESERIES_SERIES_H_
#define SLOTMESH_NODE_TIMESERIES_SERIES_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "node/records/block_list.h"
#include "node/timeseries/labels.h"
#include "node/timeseries/rule.h"
#include "node/timeseries/sample_store.h"
#include "node/types/extension_type.h"

namespace slotmesh::node::timeseries {

// The protocol version (gossip/bus/frame.h) from which nodes know time series.
inline constexpr uint32_t kProtocol = 9;

const ExtensionType& SeriesType();

// Decides between two samples with the same timestamp. The numbers are stored.
enum class DuplicatePolicy : uint8_t {
  kUnset = 0,  // Only in loaded series, which take the directive's policy with their next write.
  kBlock = 1,
  kLast = 2,
  kFirst = 3,
  kMin = 4,
  kMax = 5,
  kSum = 6,
};
inline constexpr std::string_view kDuplicatePolicyNames[] = {"",    "block", "last", "first",
                                                             "min", "max",   "sum"};

struct SeriesOptions {
  // With DuplicatePolicy::kLast, a sample that is this close to the latest one is ignored.
  struct Ignore {
    uint64_t time = 0;
    double value = 0;
  };

  ChunkOptions chunks() const { return {chunk_bytes, compressed}; }

  uint64_t retention = 0;  // Samples expire this long before the latest one. 0 for never.
  Ignore ignore;
  uint32_t chunk_bytes = ChunkOptions().bytes;
  bool compressed = true;
  DuplicatePolicy duplicate_policy = DuplicatePolicy::kBlock;
};

class Series : public Object {
 public:
  static constexpr ValueKind kKind = ValueKind::kExtension;
  static bool IsOf(const ValueType& type) { return &type == &SeriesType(); }

  enum class Admission : uint8_t { kAppends, kIsLate, kIgnored, kTooOld, kFull };

  Series() : Object(SeriesType()) {}
  std::unique_ptr<Series> Copy(bool with_links) const;

  // Predicts the effect of Put(), which may still refuse a duplicate.
  Admission Admit(Sample sample, DuplicatePolicy policy) const;
  // Returns false if the policy refuses the sample. It leaves the rules to the caller.
  bool Put(Sample sample, DuplicatePolicy policy);

  // The time before which samples expire if the latest one has `latest`.
  Timestamp RetainedFrom(Timestamp latest) const {
    return options.retention == 0 || options.retention > latest ? 0 : latest - options.retention;
  }
  SampleView View() const {
    return {&samples, samples.empty() ? 0 : RetainedFrom(samples.last().time)};
  }

  std::optional<std::string_view> source() const {
    return links_ != nullptr && links_->has_source ? std::optional(links_->source.view())
                                                   : std::nullopt;
  }
  void SetSource(std::optional<std::string_view> source);
  std::span<Rule> rules() { return links_ == nullptr ? std::span<Rule>() : links_->rules; }
  std::span<const Rule> rules() const { return const_cast<Series*>(this)->rules(); }
  // Null if there is none.
  const Rule* FindRule(std::string_view target) const;
  // REQUIRES: fewer than kRulesMax, and none for that target.
  void AddRule(Rule rule);
  // These two do nothing if there is no such rule.
  void RemoveRule(std::string_view target);
  void RenameTarget(std::string_view from, std::string_view to);

  size_t allocated_bytes() const;
  // Moves some allocations. Returns true after the last.
  bool Relocate(MemoryMover& mover, RelocationPlace* place);

  SeriesOptions options;
  SampleStore samples;
  Labels labels;

 private:
  struct Links {
    bool has_source = false;
    Block source;
    BlockList<Rule> rules;
  };

  Series(const Series& other)
      : Object(SeriesType()),
        options(other.options),
        samples(other.samples),
        labels(other.labels) {}
  Links& MakeLinks();
  void FreeLinksIfUnused();

  std::unique_ptr<Links> links_;  // Null for most series.
};

// The rule by which `source` writes to `target`, if that link counts. Either may be null.
const Rule* RuleBetween(std::string_view source_key, const Series* source,
                        std::string_view target_key, const Series* target);

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_SERIES_H_
