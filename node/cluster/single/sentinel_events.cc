#include "node/cluster/single/sentinel_events.h"

#include <algorithm>
#include <set>
#include <utility>

#include "node/commands/sentinel/sentinel.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kSwitchChannel = "+switch-master";

}  // namespace

void SentinelEvents::NoteService(std::string_view name) {
  if (name.size() > kNameBytesMax || std::ranges::contains(services_, name)) return;
  if (services_.size() == kServicesMax) services_.pop_front();
  services_.emplace_back(name);
}

// A node that is itself cut off sees the others fail. It must not draw their clients to it.
void SentinelEvents::OnPicture() {
  const auto& nodes = state_.map().data().nodes;
  const auto is_live_peer = [this](const slots::NodeId& node) {
    return node != state_.self_id() && state_.map().FindNode(node) != nullptr && state_.IsUp(node);
  };
  std::string lost_address;
  std::erase_if(live_, [&](const auto& member) {
    if (is_live_peer(member.first)) return false;
    lost_address = member.second;
    return true;
  });
  for (const slots::NodeInfo& node : nodes) {
    if (is_live_peer(node.id) && !live_.contains(node.id)) {
      live_.emplace(node.id, StrCat(node.ip, " ", node.port));
    }
  }
  if (!lost_address.empty() && state_.picture().has_majority) Announce(lost_address);
}

void SentinelEvents::Announce(std::string_view lost_address) {
  const std::vector<std::string>& configured = engine_.config.sentinel_master_names;
  std::set<std::string_view> names(services_.begin(), services_.end());
  names.insert(configured.begin(), configured.end());
  for (const std::string_view name : names) {
    engine_.messages.pubsub.DeliverToEach(kSwitchChannel, [&](const Client& client) {
      const SentinelAddress own = AnnouncedAddress(engine_.config, client);
      return StrCat(name, " ", lost_address, " ", own.ip, " ", own.port);
    });
  }
}

}  // namespace slotmesh::node
