#include "node/sketches/count_min_format.h"

#include <cstdint>
#include <memory>
#include <utility>

#include "node/records/record_loader.h"
#include "node/sketches/count_min.h"

namespace slotmesh::node {
namespace {

bool WriteCountMinRecord(const Object& sketch, uint64_t index, RecordWriter& out) {
  if (index > 0) return false;
  const auto& counts = static_cast<const CountMin&>(sketch);
  out.Unsigned(counts.grid().shape().width);
  out.Unsigned(counts.grid().shape().depth);
  out.Unsigned(counts.total());
  out.FinalString(counts.grid().block().view());
  return true;
}

class CountMinLoader : public RecordLoader {
 public:
  CountMinLoader() {
    Expect({&shape_.width, &shape_.depth, &total_, &counters_}, &CountMinLoader::OnCounters);
  }

 private:
  bool OnCounters() {
    if (!CountMin::Grid::Fits(shape_, counters_)) return false;
    return Finish(std::make_unique<CountMin>(CountMin::Grid(shape_, std::move(counters_)), total_));
  }

  GridShape shape_;
  uint64_t total_ = 0;
  Block counters_;
};

}  // namespace

RecordFormat CountMinFormat() {
  return {"CMSk-TYPE", 0, WriteCountMinRecord, RecordLoader::New<CountMinLoader>};
}

}  // namespace slotmesh::node
