// Ties search to the node: to its cluster, its memory limit, its modules and its reports.
//
// Engine thread only. Borrows the constructor's arguments.
#ifndef SLOTMESH_NODE_APP_BUILT_IN_SEARCH_H_
#define SLOTMESH_NODE_APP_BUILT_IN_SEARCH_H_

#include <string>

#include "absl/functional/function_ref.h"
#include "admin/monitoring/metrics.h"
#include "node/commands/server/info_text.h"
#include "node/engine/extension_family.h"
#include "node/member/cluster_node.h"
#include "node/search/commands/search.h"

namespace slotmesh::node {

class BuiltInSearch final : private search::Membership {
 public:
  // `cluster` is null outside cluster mode.
  BuiltInSearch(Engine& engine, KeyspaceListener& listener, CommandAccounting& accounting, Log& log,
                const search::Scheduler::Host& loop, ClusterNode* cluster);

  // Cancels all queries. Call before the cluster is destroyed.
  void Stop() {
    family_.queries.CancelAll();
    family_.expiry.Stop();
  }

  ExtensionFamily AsExtension();
  // The bytes to subtract from the memory gauge. May call `refresh_gauge` first.
  uint64_t UncountedBytes(absl::FunctionRef<void()> refresh_gauge);
  void WriteInfo(InfoText& text) const;
  admin::SearchMetrics Metrics() const;

 private:
  slots::NodeId self() const override { return cluster_->id(); }
  const ClusterPicture& picture() const override { return cluster_->state().picture(); }
  slots::SlotSet ReadableSlots() const override { return cluster_->state().ReadableSlots(); }
  bool Send(const slots::NodeId& to, std::string frame) override;

  Engine& engine_;
  ClusterNode* const cluster_;
  search::SearchFamily family_;
  uint64_t sent_bytes_ = 0;  // Since the last call of `refresh_gauge`.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_BUILT_IN_SEARCH_H_
