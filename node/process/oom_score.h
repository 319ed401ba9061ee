// How readily the kernel ends this process when memory runs out (oom-score-adj).
//
// The process is left as it was found: on the way out, and when the setting is switched off. One
// per process, on one thread.
#ifndef SLOTMESH_NODE_PROCESS_OOM_SCORE_H_
#define SLOTMESH_NODE_PROCESS_OOM_SCORE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "node/config/config.h"

namespace slotmesh::node {

class OomScore {
 public:
  // The positions in oom-score-adj-values.
  enum class Role : uint8_t { kPrimary = 0, kReplica = 1, kChild = 2 };

  // Where the kernel has it.
  explicit OomScore(std::string path = "/proc/self/oom_score_adj") : path_(std::move(path)) {}
  ~OomScore();
  OomScore(const OomScore&) = delete;
  OomScore& operator=(const OomScore&) = delete;

  // Sets the configured score of the role. An error is the kernel's reason, and changes nothing.
  absl::Status Apply(const Config& config, Role role);

 private:
  absl::Status Write(int64_t value) const;

  const std::string path_;
  std::optional<int64_t> found_;  // Before this changed it.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_OOM_SCORE_H_
