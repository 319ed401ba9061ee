#include "node/cluster/control/stored_map.h"

#include <algorithm>
#include <utility>

#include "slots/base/strings.h"
#include "slots/cluster_size.h"
#include "slots/ledger/voter_policy.h"

namespace slotmesh::node {
namespace {

constexpr int kPingsPerNodeTimeout = 3;
constexpr size_t kNeighbours = 2;

std::string MissingLedgerAdvice(bool has_map) {
  return StrCat(
      "This node is a member of a cluster, but its ledger folder is missing or empty. If the "
      "folder still exists elsewhere, stop the node and put it back. Otherwise the node joins "
      "again "
      "by itself once a majority of the voters runs. If most voters have lost their ledger too, ",
      has_map ? "run 'slotmesh recover-quorum' on this node, which continues from the stored map."
              : "run 'slotmesh recover-quorum' on a member that has its ledger or its stored map. "
                "If no member has either, form a new cluster: stop all nodes, move their "
                "cluster-config-file and ledger folder away, and keep the data files.");
}

}  // namespace

void StoredMap::Restore(const Files& files, NewestView newest_view, ControlOutput* out) {
  if (files.view != nullptr && files.view->map.version.log == files.log) committed_ = files.view;
  const std::shared_ptr<const ledger::View> newest = newest_view(committed_);
  Display(newest);
  // An earlier start may have created the folder again. A voter's log is never empty.
  const bool voted =
      std::binary_search(newest->voters.begin(), newest->voters.end(), process_.node);
  ledger_missing_ =
      files.log_has_begun && !files.ledger_has_entries && (files.ledger_was_empty || voted);
  if (ledger_missing_) out->warnings.push_back(MissingLedgerAdvice(map_ != nullptr));
}

void StoredMap::OnView(const std::shared_ptr<const ledger::View>& view, ControlOutput* out) {
  const slots::MapVersion& version = view->map.version;
  if (version.log.is_zero()) return;
  // A restarted voter passes through old views while it applies its log.
  if (committed_ == nullptr || committed_->map.version.log != version.log ||
      slots::IsNewer(version, committed_->map.version)) {
    out->store = committed_ = view;
  }
  if (view->BootOf(process_.node) == process_.boot) StopWaiting();
  if (waiting_) Display(view);
}

void StoredMap::Display(const std::shared_ptr<const ledger::View>& view) {
  if (view->BootOf(process_.node) == 0) return;
  if (map_ != nullptr && !slots::IsNewer(view->map.version, map_->version())) return;
  absl::StatusOr<std::shared_ptr<const slots::SlotMap>> map = ledger::BuildMap(view);
  if (map.ok()) map_ = *std::move(map);
}

void StoredMap::StopWaiting() {
  waiting_ = false;
  ledger_missing_ = false;
  map_ = nullptr;
  heard_.clear();
}

bool StoredMap::OnHeard(absl::Time now, const slots::NodeId& node) {
  if (map_ == nullptr || map_->FindNode(node) == nullptr) return false;
  const bool before = Hears(now, node);
  heard_[node] = now;
  return !before;
}

absl::Time StoredMap::LastHeard(const slots::NodeId& node) const {
  const auto found = heard_.find(node);
  return found == heard_.end() ? absl::InfinitePast() : found->second;
}

const ledger::View& StoredMap::NewestCommitted(const slots::LogId& log,
                                               const ledger::View& current) const {
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): callers pass a view that they keep.
  return committed_ != nullptr && committed_->map.version.log == log ? *committed_ : current;
}

bool StoredMap::IsObsolete(const slots::MapVersion& version) const {
  return committed_ != nullptr && slots::IsNewer(committed_->map.version, version);
}

size_t StoredMap::LinksWanted() const {
  const size_t members = map_ == nullptr ? 0 : map_->data().nodes.size();
  if (!slots::IsLargeCluster(members)) return members;
  return kNeighbours + std::min(stranded_pings_ / kPingsPerNodeTimeout, ledger::kVotersMax);
}

std::vector<slots::NodeId> StoredMap::WidenLinks(std::vector<slots::NodeId> gossip_links) {
  links_added_ = LinksWanted();
  if (links_added_ == 0) return gossip_links;
  const std::vector<slots::NodeInfo>& nodes = map_->data().nodes;
  const auto own = static_cast<size_t>(map_->FindNode(process_.node) - nodes.data());
  for (size_t i = 1, left = links_added_; i <= nodes.size() && left > 0; ++i) {
    const slots::NodeInfo& node = nodes[(own + i) % nodes.size()];
    if (slots::IsLargeCluster(nodes.size()) && i > kNeighbours && !node.voter) continue;
    gossip_links.push_back(node.id);
    --left;
  }
  std::sort(gossip_links.begin(), gossip_links.end());
  return gossip_links;
}

bool StoredMap::Step(absl::Time now, ControlOutput* out) {
  if (now < NextDeadline()) return false;
  ping_at_ = now + node_timeout_ / kPingsPerNodeTimeout;
  if (IsStranded(now)) ++stranded_pings_;
  if (IsStranded(now) && !std::exchange(wait_logged_, true)) {
    out->warnings.push_back(StrCat(
        "This node has not reached a majority of the voters since it started, and serves nothing. "
        "Its files list ",
        map_->data().nodes.size(),
        " members. Start the missing ones. If they are permanently lost, run 'slotmesh "
        "recover-quorum'."));
  }
  return true;
}

}  // namespace slotmesh::node
