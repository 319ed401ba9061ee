// Lists of processors, as server-cpulist and its like have them: "1", "0,2-5", "8-15:2" (every
// second one).
#ifndef SLOTMESH_NODE_PROCESS_CPU_LIST_H_
#define SLOTMESH_NODE_PROCESS_CPU_LIST_H_

#include <sched.h>

#include <optional>
#include <string_view>

namespace slotmesh::node {

// Nothing if it is no list, or names a processor that no machine has.
std::optional<cpu_set_t> ParseCpuList(std::string_view text);

// While this lives the thread that made it runs on these processors only, and those stay there that
// it begins meanwhile. An empty list changes nothing.
class CpuScope {
 public:
  explicit CpuScope(std::string_view list);
  ~CpuScope();
  CpuScope(const CpuScope&) = delete;
  CpuScope& operator=(const CpuScope&) = delete;

  // False if the process may use none of them: it runs where it did.
  bool ok() const { return ok_; }

 private:
  std::optional<cpu_set_t> before_;
  bool ok_ = true;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_CPU_LIST_H_
