// A MoveDriver that records what a move asks for, and performs nothing. Not thread-safe.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_TESTING_FAKE_MOVE_DRIVER_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_TESTING_FAKE_MOVE_DRIVER_H_

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "node/cluster/migration/frames.h"
#include "node/cluster/migration/move_driver.h"

namespace slotmesh::node {

class FakeMoveDriver : public MoveDriver {
 public:
  bool Send(const slots::NodeId&, std::string frame) override {
    if (reachable) frames.push_back(std::move(frame));
    return reachable;
  }
  void Propose(const slots::PlanId&, ledger::Change change) override {
    proposals.push_back(std::move(change));
  }
  void Schedule() override { ++steps_requested; }
  std::function<void()> MakeWaker() override {
    return [this] { Schedule(); };
  }

  bool HasSent(FrameKind kind) const {
    return std::any_of(frames.begin(), frames.end(),
                       [kind](const std::string& one) { return DecodeFrame(one)->kind == kind; });
  }
  // The record stream in the Data frames so far.
  std::string Stream() const {
    std::string stream;
    for (const std::string& one : frames) {
      const MigrationFrame frame = *DecodeFrame(one);
      if (frame.kind == FrameKind::kData) stream += frame.bytes;
    }
    return stream;
  }
  template <typename Change>
  bool HasProposed() const {
    return std::any_of(proposals.begin(), proposals.end(),
                       [](const auto& one) { return std::holds_alternative<Change>(one); });
  }

  bool reachable = true;
  std::vector<std::string> frames;
  std::vector<ledger::Change> proposals;
  int steps_requested = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_TESTING_FAKE_MOVE_DRIVER_H_
