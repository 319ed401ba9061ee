#include "node/persist/rdb_stream_loader.h"

#include "slots/base/check.h"

namespace slotmesh::node {

absl::StatusOr<size_t> RdbStreamLoader::Take(std::string_view bytes) {
  CHECK(!ended_);
  const size_t before = begun_.size();
  if (before > 0) begun_ += bytes;
  const std::string_view all = before > 0 ? std::string_view(begun_) : bytes;
  const size_t whole = records_.Whole(all);
  if (whole > 0) {
    loader_.GoOnWith(all.substr(0, whole));
    const absl::StatusOr<bool> ended = loader_.Step(whole);
    if (!ended.ok()) return ended.status();
    ended_ = *ended;
  }
  if (ended_) return whole - before;
  if (before > 0) {
    begun_.erase(0, whole);
  } else {
    begun_ = bytes.substr(whole);
  }
  return bytes.size();
}

}  // namespace slotmesh::node
