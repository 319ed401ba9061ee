// Who has subscribed to which channels and patterns, and the delivery of what is published.
//
// Channels, patterns and shard channels are three name spaces. A shard channel belongs to the slot
// of its name and lives where the slot is, except for subscribers on the single port, which may be
// on any node. Engine thread only. Clients are borrowed: Forget() before one dies. Names are owned
// here; a client's Subscriptions hold views of them. Invariant: a name stands in a table exactly
// while somebody is subscribed to it. Cost of publishing: a look-up, a match per pattern, one
// encoding, and a copy (large messages: a reference) per receiver.
#ifndef SLOTMESH_NODE_COMMAND_PUBSUB_H_
#define SLOTMESH_NODE_COMMAND_PUBSUB_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/node_hash_map.h"
#include "absl/functional/function_ref.h"
#include "node/command/client.h"
#include "node/command/pushes.h"
#include "node/stats/slot_stats.h"

namespace slotmesh::node {

enum class ChannelKind : uint8_t { kChannel = 0, kPattern = 1, kShard = 2 };

// The subscribers that may receive a message.
struct Receivers {
  enum class Port : uint8_t { kBoth, kOrdinary, kSingle };

  Port port = Port::kBoth;
  // With kSingle, the DatabaseName::user of the databases that the subscriber must see.
  std::string_view space;
};

// The other nodes of a cluster: they have subscribers, too.
class RemotePublisher {
 public:
  virtual ~RemotePublisher() = default;
  // `kind` is kChannel or kShard.
  virtual void Publish(ChannelKind kind, std::string_view channel, std::string_view message) = 0;
  // The first subscriber of a name has come, or the last has gone.
  virtual void OnInterest(ChannelKind kind, std::string_view name, bool present) = 0;

  // Publishes for a client of the single port. Returns a ticket of AllNodes, whose answers each
  // hold one word: the number of receivers on that node.
  virtual uint64_t PublishCounted(ChannelKind kind, std::string_view channel,
                                  std::string_view message) = 0;
  // Publishes a keyspace event of a whole database to the single-port subscribers that see `space`.
  virtual void PublishEvent(std::string_view space, std::string_view channel,
                            std::string_view message) = 0;
  // Returns a ticket of AllNodes that ends once no node withholds messages from the present
  // subscribers of this node.
  virtual uint64_t AnnounceInterest() = 0;
};

class PubSub {
 public:
  explicit PubSub(Pushes& pushes) : pushes_(pushes) {}
  PubSub(const PubSub&) = delete;
  PubSub& operator=(const PubSub&) = delete;

  // Borrowed; null for none.
  void set_remote(RemotePublisher* remote) { remote_ = remote; }
  RemotePublisher* remote() const { return remote_; }
  // Sets the function that returns the space (see Receivers) of a single-port client. Without one,
  // every client has the empty space.
  void set_space_of(std::function<std::string_view(Client&)> space_of) {
    space_of_ = std::move(space_of);
  }
  // Where messages of shard channels count for their slots. Borrowed; null for none.
  void set_slot_stats(SlotStats* stats) { slot_stats_ = stats; }

  // False if it was so before.
  bool Subscribe(Client& client, ChannelKind kind, std::string_view name);
  bool Unsubscribe(Client& client, ChannelKind kind, std::string_view name);
  // Of all kinds, without a word to the client.
  void Forget(Client& client);
  // Takes the clients of the ordinary port off the shard channels that `lost` selects, with a
  // message to each.
  void CloseShardChannels(absl::FunctionRef<bool(std::string_view channel)> lost);

  // To subscribers here. How many got it; who has subscribed several times over is counted as
  // often. `kind` is kChannel (patterns included) or kShard.
  int64_t Deliver(ChannelKind kind, std::string_view channel, std::string_view message,
                  const Receivers& receivers = {});
  // To those here and on other nodes. How many here got it.
  int64_t Publish(ChannelKind kind, std::string_view channel, std::string_view message) {
    const int64_t receivers = Deliver(kind, channel, message);
    if (remote_ != nullptr) remote_->Publish(kind, channel, message);
    return receivers;
  }

  // Nobody has subscribed to a channel or pattern.
  bool quiet() const { return channels_.empty() && patterns_.empty(); }
  size_t names(ChannelKind kind) const;
  // Subscribers of one channel.
  size_t CountOf(ChannelKind kind, std::string_view name) const;
  // In order.
  std::vector<std::string_view> Names(ChannelKind kind) const;
  size_t clients() const { return clients_; }
  // True if a client of the single port has subscribed to a shard channel.
  bool has_single_port_shard_subscribers() const { return single_port_shard_subscriptions_ > 0; }

  void CheckInvariants() const;

 private:
  // By id, so that the order of delivery is the same in every run.
  using Subscribers = std::map<uint64_t, Client*>;
  using Channels = absl::node_hash_map<std::string, Subscribers>;
  using Patterns = std::map<std::string, Subscribers, std::less<>>;

  template <typename Table>
  bool Add(Table& table, Client& client, ChannelKind kind, std::string_view name);
  template <typename Table>
  bool Remove(Table& table, Client& client, ChannelKind kind, std::string_view name);
  void ForgetEmpty(Client& client);
  bool IsAmong(Client& client, const Receivers& receivers) const;
  const Channels& TableOf(ChannelKind kind) const {
    return kind == ChannelKind::kShard ? shard_channels_ : channels_;
  }

  Pushes& pushes_;
  RemotePublisher* remote_ = nullptr;
  SlotStats* slot_stats_ = nullptr;
  Channels channels_;
  Channels shard_channels_;
  Patterns patterns_;
  size_t clients_ = 0;
  size_t single_port_shard_subscriptions_ = 0;
  std::function<std::string_view(Client&)> space_of_;
};

// The reply to one word of (P|S)(UN)SUBSCRIBE, and what the client hears when a channel is closed:
// `verb`, the name (null: there was none), and `left`, the client's subscriptions.
void WriteSubscription(Reply& reply, std::string_view verb, const std::string_view* name,
                       size_t left);
// "subscribe", "psubscribe", "ssubscribe" and their opposites.
std::string_view SubscribeVerb(ChannelKind kind);
std::string_view UnsubscribeVerb(ChannelKind kind);
// What such replies count: channels and patterns together, shard channels alone.
size_t SubscriptionCount(const Client& client, ChannelKind kind);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMAND_PUBSUB_H_
