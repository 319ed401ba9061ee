// Any bytes as a stored series. One that is accepted must take writes as its copies do, and must
// load again. slotmesh wrote the corpus.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "node/timeseries/testing/series_helpers.h"
#include "slots/base/check.h"

namespace slotmesh::node::timeseries {
namespace {

void Exercise(Series& series) {
  series.samples.CheckInvariants();
  const Timestamp latest = series.samples.empty() ? 0 : series.samples.last().time;
  for (const Timestamp time : {latest / 2, latest, std::min(latest + 1000, kTimestampMax)}) {
    const Series::Admission admission = series.Admit({time, 3}, DuplicatePolicy::kMax);
    if (admission == Series::Admission::kTooOld || !series.Put({time, 3}, DuplicatePolicy::kMax))
      continue;
    for (Rule& rule : series.rules()) {
      admission == Series::Admission::kAppends ? rule.OnAppended(series.View(), {time, 3})
                                               : rule.OnChanged(series.View(), time);
    }
  }
  CHECK_LE(
      RowsOf(series.View(), {.order = Order::kDescending, .buckets = {7}}, Aggregator::kTwa).size(),
      series.samples.size());
  series.samples.Erase({latest / 3, latest / 2});
  series.samples.CheckInvariants();
}

}  // namespace
}  // namespace slotmesh::node::timeseries

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace slotmesh::node::timeseries;
  const std::unique_ptr<Series> series = LoadSeries({reinterpret_cast<const char*>(data), size});
  if (series == nullptr) return 0;
  const std::unique_ptr<Series> replica = LoadSeries(BodyOf(*series));
  CHECK(replica != nullptr);
  Exercise(*series);
  Exercise(*replica);
  CHECK(ExactOf(series->View()) == ExactOf(replica->View()));
  CHECK(LoadSeries(BodyOf(*series)) != nullptr);
  return 0;
}
