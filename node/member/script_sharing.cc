#include "node/member/script_sharing.h"

#include <utility>

#include "functions/shared_scripts.h"
#include "node/cluster/link/little_endian.h"
#include "node/cluster/link/pubsub_tag.h"
#include "slots/cluster_size.h"

namespace slotmesh::node {

class ScriptSharing::Channel final : private functions::ScriptNetwork {
 public:
  Channel(ScriptSharing& sharing, std::string_view tenant)
      : sharing_(sharing), shared_(sharing.functions_.scripts(tenant), *this) {
    sharing.functions_.set_sharer(&shared_, tenant);
    if (tenant.empty()) return;
    head_ += ByteOf(PubSubTag::kScriptsOfTenant);
    AppendBytes(&head_, tenant);
  }

  functions::SharedScripts& shared() { return shared_; }

 private:
  bool SendScripts(const slots::NodeId& to, std::string frame) override {
    return sharing_.send_(to, std::move(frame.insert(0, head_)));
  }
  void ForEachPeer(absl::FunctionRef<void(const slots::NodeId&)> visit) override {
    const ClusterState& state = sharing_.state_;
    for (const bool after_self : {true, false}) {
      for (const slots::NodeInfo& node : state.map().data().nodes) {
        const bool its_turn = after_self ? node.id > state.self_id() : node.id < state.self_id();
        if (its_turn && state.IsUp(node.id)) visit(node.id);
      }
    }
  }
  bool is_large() const override {
    return slots::IsLargeCluster(sharing_.state_.map().data().nodes.size());
  }
  bool script_runs() const override { return sharing_.functions_.host().engine.script != nullptr; }

  ScriptSharing& sharing_;
  functions::SharedScripts shared_;
  std::string head_;  // Of each frame.
};

ScriptSharing::ScriptSharing(functions::Functions& functions, ClusterState& state, SendFrame send)
    : functions_(functions), state_(state), send_(std::move(send)) {
  channels_.emplace("", std::make_unique<Channel>(*this, ""));
  FollowTenants();
}

ScriptSharing::~ScriptSharing() = default;

void ScriptSharing::FollowTenants() {
  for (const slots::UserNamespace& record : state_.picture().decided->namespaces) {
    if (!record.isolated || channels_.contains(record.user)) continue;
    channels_.emplace(record.user, std::make_unique<Channel>(*this, record.user));
  }
}

bool ScriptSharing::OnFrame(const slots::NodeId& from, std::string_view frame) {
  if (state_.map().FindNode(from) == nullptr) return false;
  if (TagOf(frame) != PubSubTag::kScriptsOfTenant) {
    return channels_.begin()->second->shared().OnFrame(from, frame);
  }
  frame.remove_prefix(1);
  // The sender may know a new tenant before this node does. A later comparison makes up for that.
  const auto found = channels_.find(TakeBytes(&frame).value_or(""));
  if (found != channels_.end()) found->second->shared().OnFrame(from, frame);
  return true;
}

void ScriptSharing::OnLost(const slots::NodeId& peer) {
  for (const auto& [tenant, channel] : channels_) channel->shared().OnLost(peer);
}

// A former tenant causes no traffic, because an older release may join again by then.
void ScriptSharing::Tick() {
  for (const auto& [tenant, channel] : channels_) {
    const slots::UserNamespace* record = state_.picture().decided->FindNamespace(tenant);
    if (!tenant.empty() && (record == nullptr || !record->isolated)) continue;
    channel->shared().Tick(functions_.host().engine.now_ms);
  }
}

}  // namespace slotmesh::node
