#include "node/process/oom_score.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <fstream>

namespace slotmesh::node {
namespace {

constexpr int64_t kScoreMax = 1000;

}  // namespace

OomScore::~OomScore() {
  if (found_.has_value()) Write(*found_).IgnoreError();
}

absl::Status OomScore::Apply(const Config& config, Role role) {
  if (config.oom_score_adj == OomScoreAdj::kNo) {
    if (!found_.has_value()) return absl::OkStatus();
    const absl::Status status = Write(*found_);
    if (status.ok()) found_.reset();
    return status;
  }
  int64_t found = 0;
  if (found_.has_value()) {
    found = *found_;
  } else if (!(std::ifstream(path_) >> found)) {
    return absl::UnavailableError(path_ + " cannot be read");
  }
  int64_t value = config.oom_score_adj_values[static_cast<size_t>(role)];
  if (config.oom_score_adj == OomScoreAdj::kRelative) value += found;
  const absl::Status status = Write(std::clamp(value, -kScoreMax, kScoreMax));
  if (status.ok()) found_ = found;
  return status;
}

absl::Status OomScore::Write(int64_t value) const {
  std::FILE* const file = std::fopen(path_.c_str(), "we");
  if (file == nullptr) return absl::ErrnoToStatus(errno, path_);
  std::fprintf(file, "%lld", static_cast<long long>(value));
  // The kernel gets the bytes, and says what it thinks of them, now.
  if (std::fclose(file) != 0) return absl::ErrnoToStatus(errno, path_);
  return absl::OkStatus();
}

}  // namespace slotmesh::node
