// A sum of doubles that is rounded only once, so the order of its terms does not matter unless it
// overflows. The method is from Shewchuk, "Adaptive Precision Floating-Point Arithmetic" (1997).
// Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_EXACT_SUM_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_EXACT_SUM_H_

#include <memory_resource>
#include <optional>
#include <vector>

namespace slotmesh::node::search {

class ExactSum {
 public:
  explicit ExactSum(std::pmr::memory_resource* memory) : parts_(memory) {}

  void Add(double term);
  double Rounded() const;
  // Removes one of the few numbers whose exact sum this is.
  std::optional<double> TakePart();

 private:
  std::pmr::vector<double> parts_;  // Their magnitudes ascend, and their bits do not overlap.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_EXACT_SUM_H_
