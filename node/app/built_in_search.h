// Ties search to the node: to its cluster, its memory limit, its modules and its reports.
//
// Engine thread only. Borrows the constructor's arguments.
#ifndef SLOTMESH_NODE_APP_BUILT_IN_SEARCH_H_
#define SLOTMESH_NODE_APP_BUILT_IN_SEARCH_H_

#include <string>
#include <utility>

#include "admin/monitoring/metrics.h"
#include "node/commands/server/info_text.h"
#include "node/engine/extension_family.h"
#include "node/member/cluster_node.h"
#include "node/search/commands/search.h"
#include "node/search/labels/label_search.h"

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
  timeseries::LabelQueries& label_queries() { return labels_; }
  VectorGraphs& graphs() { return family_.graphs; }
  // The bytes that do not count against maxmemory.
  uint64_t uncounted_bytes() const {
    return family_.indexes.bytes().uncounted + family_.query_memory.bytes();
  }
  void WriteInfo(InfoText& text) const;
  admin::SearchMetrics Metrics() const;

 private:
  slots::NodeId self() const override { return cluster_->id(); }
  const ClusterPicture& picture() const override { return cluster_->state().picture(); }
  slots::SlotSet ReadableSlots() const override { return cluster_->state().ReadableSlots(); }
  bool AreReadable(const slots::SlotSet& slots) const override {
    return cluster_->state().AreReadable(slots);
  }
  bool Send(const slots::NodeId& to, std::string frame) override {
    return cluster_->router().Send(to, std::move(frame));
  }

  Engine& engine_;
  ClusterNode* const cluster_;
  search::SearchFamily family_;
  search::LabelSearch labels_{family_};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_BUILT_IN_SEARCH_H_
