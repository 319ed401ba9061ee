#include "node/cluster/single/cluster_single_port.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/random/uniform_int_distribution.h"

namespace slotmesh::node {
namespace {

// The ids of single-port clients start in this range. They stay above those of other clients, and
// below 2^53, so that JavaScript and Lua can represent them.
constexpr uint64_t kIdBaseMin = uint64_t{1} << 44;
constexpr uint64_t kIdBaseMax = uint64_t{1} << 52;
// A member that has died unnoticed delays the first messages of a started node by this much.
constexpr int64_t kMeetPeersNanos = 3'000'000'000;

// A node that is alone claims the slots of the keys in its files, which makes it no cluster.
bool IsFormedMap(const slots::SlotMap& map, const Config& config) {
  const auto has_databases = [](const slots::ShardInfo& shard) {
    return !shard.slots.WholeSlots().empty();
  };
  const bool needs_all = map.data().nodes.size() == 1 && config.cluster_require_full_coverage;
  return map.assigned_slots() >= (needs_all ? slots::kSlotCount : 1) ||
         std::ranges::any_of(map.data().shards, has_databases);
}

}  // namespace

ClusterSinglePort::ClusterSinglePort(const Dependencies& dependencies)
    : engine_(dependencies.engine),
      dispatcher_(dependencies.dispatcher),
      clients_(dependencies.clients),
      state_(dependencies.state),
      started_ns_(engine_.clock.MonotonicNanos()),
      catalog_(dependencies.state),
      admission_(dependencies.state, engine_, catalog_),
      relay_({.engine = engine_,
              .dispatcher = dispatcher_,
              .state = dependencies.state,
              .catalog = catalog_,
              .links = dependencies.links,
              .bytes_of = dependencies.bytes_of,
              .post = dependencies.post}),
      host_(ProxyClient::Dependencies{engine_, dispatcher_, clients_, state_, dependencies.post}),
      exports_({engine_, state_, catalog_, dependencies.links}),
      sentinel_(engine_, state_) {
  clients_.set_single_port_base(
      absl::uniform_int_distribution<uint64_t>(kIdBaseMin, kIdBaseMax)(engine_.random));
  engine_.single_port = this;
}

ClusterSinglePort::~ClusterSinglePort() { engine_.single_port = nullptr; }

// Clients move to another node only when their connection closes (SAFETY 53).
void ClusterSinglePort::FollowMembership() {
  const slots::SlotMap& map = state_.picture().Shown();
  if (map.data().nodes.empty()) return;  // The node is fetching its ledger.
  const bool formed = map.FindNode(state_.self_id()) != nullptr && IsFormedMap(map, engine_.config);
  if (!std::exchange(formed_, formed) || formed) return;
  clients_.ForEach([](Client& client) {
    if (client.single_port && !client.single.is_proxy && client.host() != nullptr) {
      client.host()->Close(client, /*after_replies=*/true);
    }
  });
}

// Dropping a database's keys notifies their watchers, but a client may also depend on a key's being
// absent, in a database that has no key to drop.
void ClusterSinglePort::ReleaseLostDatabases() {
  const slots::ShardInfo* shard = state_.self_shard();
  const slots::SlotSet own = shard == nullptr ? slots::SlotSet() : shard->slots.WholeSlots();
  const slots::SlotSet lost = std::exchange(own_, own) - own;
  if (lost.empty()) return;
  lost.ForEach([this](slots::Slot slot) {
    engine_.watches.TouchAll(slot, [](int, std::string_view) { return true; });
  });
  clients_.ForEach([this](Client& client) {
    if (client.single_port && client.tracking != nullptr)
      engine_.messages.tracking.Send(client, nullptr);
  });
}

// A subscriber sends no request, but its namespace decides which messages it gets. A tracking
// client may have cached the absence of keys in a database that exists now, or keys under another
// tenant.
void ClusterSinglePort::ResolveAllClients() {
  const std::vector<slots::UserNamespace>& namespaces = state_.picture().decided->namespaces;
  const bool tracked_absent = admission_.TakeTrackedAbsent();
  const bool stale = std::exchange(namespaces_, namespaces) != namespaces || tracked_absent;
  engine_.messages.pubsub.set_has_tenants(
      std::ranges::any_of(namespaces, &slots::UserNamespace::isolated));
  clients_.ForEach([this, stale](Client& client) {
    if (!client.single_port) return;
    catalog_.Resolve(client);
    if (stale && client.tracking != nullptr) engine_.messages.tracking.Send(client, nullptr);
  });
}

void ClusterSinglePort::OnPicture() {
  FollowMembership();
  ReleaseLostDatabases();
  admission_.OnPicture();
  if (std::exchange(resolved_version_, catalog_.version()) != catalog_.version()) {
    ResolveAllClients();
  }
  if (formed_) sentinel_.OnPicture();
  relay_.OnPicture();
  host_.OnPicture();
  // Clients that wait for keys of a database that has left follow it now.
  dispatcher_.ServeReadyKeys();
}

bool ClusterSinglePort::IsValidNumber(const Client& client, int64_t number) const {
  if (number < 0 || number > INT32_MAX) return false;
  return number < engine_.config.databases ||
         catalog_.Find(client, static_cast<int>(number)).has_value();
}

std::string_view ClusterSinglePort::TenantOf(int index) const {
  const ledger::View& view = *state_.picture().decided;
  if (view.namespaces.empty() || !slots::IsWholeSlot(index)) return {};
  const slots::WholeDatabase* database = view.FindDatabase(static_cast<slots::Slot>(index));
  const slots::UserNamespace* record =
      database == nullptr ? nullptr : view.FindNamespace(database->name.user);
  return record != nullptr && record->isolated ? std::string_view(record->user) : "";
}

// The remembered map names no users. A cluster without whole databases has no use for tenants.
bool ClusterSinglePort::KnowsTenants() const {
  const std::shared_ptr<const slots::SlotMap>& remembered = state_.picture().remembered;
  return remembered == nullptr ||
         std::ranges::all_of(remembered->data().shards, [](const slots::ShardInfo& shard) {
           return shard.slots.WholeSlots().empty();
         });
}

bool ClusterSinglePort::HasMetPeers() {
  if (met_peers_) return true;
  const ClusterPicture& picture = state_.picture();
  const auto settled = [](const PeerHealth& peer) {
    return peer.state == gossip::State::kDead || peer.on_demand ||
           (peer.connected && peer.protocol != 0);
  };
  met_peers_ = engine_.clock.MonotonicNanos() - started_ns_ > kMeetPeersNanos ||
               (picture.remembered == nullptr &&
                std::all_of(picture.peers.begin(), picture.peers.end(), settled));
  return met_peers_;
}

// A proxy client relays nothing further. It returns the request to the client's own node.
void ClusterSinglePort::Relay(const Request& request) {
  Client& client = request.client;
  if (!client.single.is_proxy) return relay_.Relay(request);
  client.single.relay = SinglePortState::Relay::kUnderWay;
  client.host()->Resume(client);
}

void ClusterSinglePort::FollowTracking(Client& client) {
  if (!client.single.is_proxy) relay_.FollowTracking(client);
}

}  // namespace slotmesh::node
