// Stores the last hour of other members' histories, so that a member's past outlives the member.
//
// The steps stay encoded, in chunks of five minutes, so an hour of one member takes about 20 kB.
// Beyond the limit, the oldest chunks of all members are dropped first. Thread-compatible.
#ifndef SLOTMESH_ADMIN_LOAD_HISTORY_COPIES_H_
#define SLOTMESH_ADMIN_LOAD_HISTORY_COPIES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "admin/load/reports.h"

namespace slotmesh::admin {

class HistoryCopies {
 public:
  explicit HistoryCopies(size_t bytes_max) : bytes_max_(bytes_max) {}

  // Ignores the steps that are more than an hour before or after `now_seconds`.
  void Add(const std::string& node, const LoadHistory& history, int64_t now_seconds);
  // The steps that ended after `unix_seconds`, as several encoded LoadHistory for each member.
  MemberAnswers After(int64_t unix_seconds,
                      absl::FunctionRef<bool(const std::string& node)> is_wanted) const;

 private:
  const size_t bytes_max_;
  std::map<std::pair<int64_t, std::string>, std::string>
      chunks_;  // By Unix time of start, and node.
  size_t bytes_ = 0;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_LOAD_HISTORY_COPIES_H_
