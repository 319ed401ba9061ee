#include "node/load/key_survey.h"

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "absl/random/uniform_int_distribution.h"
#include "admin/load/totals.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

constexpr size_t kMeasuredElements = 16;  // Of a value that cannot count its bytes.
constexpr uint64_t kKeysPerStepMax = 10'000;
constexpr uint64_t kKeysPerClockCheck = 16;

// Ends a step after kKeyStepMicros.
class StepLimit {
 public:
  explicit StepLimit(Clock& clock)
      : clock_(clock), end_ns_(clock.MonotonicNanos() + kKeyStepMicros * kNanosPerMicro) {}

  void Count() { ++keys_; }
  bool IsReached() {
    if (keys_ < next_check_) return false;
    next_check_ = keys_ + kKeysPerClockCheck;
    return keys_ >= kKeysPerStepMax || clock_.MonotonicNanos() >= end_ns_;
  }

 private:
  Clock& clock_;
  const int64_t end_ns_;
  uint64_t keys_ = 0;
  uint64_t next_check_ = kKeysPerClockCheck;
};

MeasuredKey MeasureKey(const Database& database, int slot, const Entry& entry) {
  return {database, static_cast<slots::Slot>(slot), entry,
          entry.MemoryUsage(kMeasuredElements, database.index())};
}

void SampleKeys(const Engine& engine, uint64_t count,
                absl::FunctionRef<void(const MeasuredKey&)> visit) {
  const Keyspace& keyspace = engine.keyspace;
  std::map<uint64_t, const Database*> by_last_rank;
  uint64_t total = 0;
  for (const int index : keyspace.indexes()) {
    const Database& database = keyspace.database(index);
    if (database.size() > 0) by_last_rank[total += database.size()] = &database;
  }
  absl::BitGenRef random = engine.random;
  StepLimit limit(engine.clock);
  for (; total > 0 && count > 0 && !limit.IsReached(); --count, limit.Count()) {
    const uint64_t rank = absl::uniform_int_distribution<uint64_t>(1, total)(random);
    const Database& database = *by_last_rank.lower_bound(rank)->second;
    const Entry& entry = *database.RandomKey(random);
    visit(MeasureKey(database, database.SlotOf(HashKey(keyspace, entry.key())), entry));
  }
}

template <typename Tally>
admin::KeyReport SurveyWith(const Engine& engine, const admin::KeyQuestion& question, Tally tally) {
  const int64_t begin_ns = engine.clock.MonotonicNanos();
  admin::KeyReport report{.total = engine.keyspace.size()};
  const auto visit = [&](const MeasuredKey& key) {
    tally.Add(key);
    ++report.seen;
  };
  if (question.cursor.has_value()) {
    report.next = WalkKeys(engine, *question.cursor, visit);
  } else {
    SampleKeys(engine, question.samples, visit);
  }
  report.rows = tally.rows();
  report.busy_micros = (engine.clock.MonotonicNanos() - begin_ns) / kNanosPerMicro;
  return report;
}

}  // namespace

std::optional<admin::KeyCursor> WalkKeys(const Engine& engine, admin::KeyCursor cursor,
                                         absl::FunctionRef<void(const MeasuredKey&)> visit) {
  const Keyspace& keyspace = engine.keyspace;
  if (!keyspace.Has(cursor.database) || cursor.slot > slots::kAllSlotCount) return std::nullopt;
  StepLimit limit(engine.clock);
  while (!limit.IsReached()) {
    const Database& database = keyspace.database(static_cast<int>(cursor.database));
    const int slot = database.NextSlotWithKeys(static_cast<int>(cursor.slot));
    if (slot < 0) {
      const int next = keyspace.NextIndex(static_cast<int>(cursor.database));
      if (next < 0) return std::nullopt;
      cursor = {.database = static_cast<uint32_t>(next)};
      continue;
    }
    if (std::cmp_not_equal(slot, cursor.slot)) cursor.position = 0;
    cursor.position = database.table(slot)->Scan(cursor.position, [&](const Entry& entry) {
      visit(MeasureKey(database, slot, entry));
      limit.Count();
    });
    cursor.slot = cursor.position == 0 ? slot + 1 : slot;
  }
  return cursor;
}

admin::KeyLoad KeyRow(const Database& database, slots::Slot slot, std::string_view name) {
  const slots::DatabaseName ordinary{.number = static_cast<uint32_t>(database.index())};
  return {.name = std::string(name.substr(0, admin::kReportedTextBytesMax)),
          .database = database.record().has_value() ? database.record()->name : ordinary,
          .slot = slot};
}

void BiggestKeys::Add(const MeasuredKey& key) {
  if (heap_.size() == count_) {
    if (count_ == 0 || key.bytes <= heap_.front().bytes) return;
    std::ranges::pop_heap(heap_, std::greater(), &admin::KeyLoad::bytes);
    heap_.pop_back();
  }
  admin::KeyLoad& row = heap_.emplace_back(KeyRow(key.database, key.slot, key.entry.key()));
  row.type = key.entry.type_name();
  row.keys = 1;
  row.bytes = key.bytes;
  std::ranges::push_heap(heap_, std::greater(), &admin::KeyLoad::bytes);
}

void PrefixTally::Add(const MeasuredKey& key) {
  const std::string_view prefix =
      admin::PrefixOf(key.entry.key(), separators_, depth_).substr(0, admin::kReportedTextBytesMax);
  scratch_.first = key.database.index();
  scratch_.second = prefix;
  admin::KeyLoad& row = rows_[scratch_];
  if (row.keys == 0) row = KeyRow(key.database, key.database.whole() ? key.slot : 0, prefix);
  ++row.keys;
  row.bytes += key.bytes;
  if (rows_.size() > rows_max_) DropSmallerHalf();
}

void PrefixTally::DropSmallerHalf() {
  std::vector<uint64_t> sizes;
  for (const auto& [place, row] : rows_) sizes.push_back(row.bytes);
  const auto median = sizes.begin() + std::ssize(sizes) / 2;
  std::ranges::nth_element(sizes, median);
  absl::erase_if(rows_, [&](const auto& one) { return one.second.bytes <= *median; });
}

std::vector<admin::KeyLoad> PrefixTally::rows() const {
  std::vector<admin::KeyLoad> all;
  for (const auto& [place, row] : rows_) all.push_back(row);
  return all;
}

admin::KeyReport SurveyKeys(const Engine& engine, const admin::KeyQuestion& question) {
  if (question.depth > 0)
    return SurveyWith(engine, question, PrefixTally(question.separators, question.depth, SIZE_MAX));
  return SurveyWith(engine, question,
                    BiggestKeys(std::min(question.biggest, admin::kReportedRowsMax)));
}

}  // namespace slotmesh::node
