// Client side caching (CLIENT TRACKING): which clients may hold which keys, and telling them when a
// key is not what it was.
//
// A client that tracks by reading is remembered for each key that its read-only commands name, and
// told once when the key changes. One that tracks by broadcast is told of every change of a key
// with one of its prefixes; those messages are gathered and sent by SendWaiting(), once a loop
// turn. Keys count by name, whatever their database. A change names the tenant of its database, and
// reaches only that tenant's clients; the empty name stands for all other users. Engine thread
// only; borrows clients: Forget() before one dies. Bounds: the table of read keys holds Limit()'s
// argument many, any more are given up at random, which their readers are told. Cost with nobody
// tracking: a branch; of a change, a few look-ups however many prefixes there are.
#ifndef SLOTMESH_NODE_CLIENTS_TRACKING_H_
#define SLOTMESH_NODE_CLIENTS_TRACKING_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/node_hash_map.h"
#include "absl/functional/function_ref.h"
#include "absl/random/bit_gen_ref.h"
#include "absl/status/status.h"
#include "absl/types/span.h"
#include "node/clients/client.h"
#include "node/clients/client_table.h"
#include "node/clients/pushes.h"

namespace slotmesh::node {

class Tracking {
 public:
  // Keys given up by one call of Limit().
  static constexpr size_t kGivenUpAtOnceMax = 1000;

  // Borrows both.
  Tracking(Pushes& pushes, const ClientTable& clients) : pushes_(pushes), all_clients_(clients) {}
  Tracking(const Tracking&) = delete;
  Tracking& operator=(const Tracking&) = delete;

  // Called when something begins to wait for SendWaiting().
  void set_wake(std::function<void()> wake) { wake_ = std::move(wake); }

  // Called with what is left of a large table that is no longer needed: it is to be freed, best on
  // another thread. Without it that happens at once.
  void set_discard(std::function<void(std::shared_ptr<void> garbage)> discard) {
    discard_ = std::move(discard);
  }
  static constexpr size_t kLargeTable = 1000;  // Keys.

  struct Options {
    bool broadcast = false;
    bool opt_in = false;
    bool opt_out = false;
    bool no_loop = false;
    uint64_t redirect = 0;
    slots::NodeId redirect_node;  // See TrackingMode.
    std::vector<std::string_view> prefixes;
  };
  // An error is a wire error (errors.h): the options contradict each other or how the client tracks
  // now.
  absl::Status Enable(Client& client, const Options& options);
  void Disable(Client& client);
  // The client is going away.
  void Forget(Client& client) { Disable(client); }

  // Somebody tracks.
  bool active() const { return !clients_.empty(); }

  // The client has read these keys.
  void Remember(Client& client, absl::Span<const std::string_view> keys);
  // The key was changed, created or removed by the running client's command.
  void OnTouched(std::string_view key, std::string_view tenant = {}) {
    if (active()) Invalidate({tenant, key, pushes_.running()});
  }
  // It expired or was evicted: no client did it.
  void OnRemoved(std::string_view key, std::string_view tenant = {}) {
    if (active()) Invalidate({tenant, key, nullptr});
  }
  // The same of all keys for which `affected` says so.
  void OnManyTouched(absl::FunctionRef<bool(std::string_view key)> affected,
                     std::string_view tenant = {});
  // Every key of a database. Told once however often it is said before SendFlush().
  void OnAllTouched(std::string_view tenant = {});

  // Sends one invalidation. Null `keys` means all keys. REQUIRES: the client tracks.
  void Send(Client& client, const absl::Span<const std::string_view>* keys);

  // Sets the function that takes the invalidations of clients with a TrackingMode::redirect_node.
  void set_send_to_node(std::function<void(Client& client, const Args* keys)> send) {
    send_to_node_ = std::move(send);
  }
  // Writes an invalidation to `target`, which tracks itself unless `redirected` is true.
  void Deliver(Client& target, bool redirected, const Args* keys);
  // Notifies a tracking client that the target of its REDIRECT is gone.
  void BreakRedirect(Client& client);

  // As in Valkey, the invalidations that a client causes for itself follow all other messages of
  // its request. Call SendDeferred() once the request has ended.
  bool has_deferred() const { return !deferred_.empty(); }
  void SendDeferred(size_t first = 0);
  // Runs `change`, whose invalidations follow its keyspace messages for all clients.
  void InvalidateAfter(absl::FunctionRef<void()> change) {
    if (!active()) return change();
    const size_t earlier = deferred_.size();
    const bool outer = std::exchange(defers_all_, true);
    change();
    defers_all_ = outer;
    if (deferred_.size() > earlier) SendDeferred(earlier);
  }

  // What a command has flushed. Right after it.
  bool flush_waits() const { return !flushed_.empty(); }
  void SendFlush();
  // Broadcasts and flushes. Once a loop turn.
  void SendWaiting();

  // Gives up keys until at most `keys_max` (0: no limit) are left. True if there are more left.
  bool Limit(uint64_t keys_max, absl::BitGenRef random);

  size_t clients() const { return clients_.size(); }
  size_t keys() const { return keys_.size(); }
  size_t items() const { return items_; }  // Pairs of key and reader.
  size_t prefixes() const { return prefixes_.size(); }
  // How many prefixes changed keys have been compared with since the start: what tests bound the
  // cost by.
  uint64_t steps() const { return steps_; }

  void CheckInvariants() const;

 private:
  struct Readers {
    std::vector<uint64_t> ids;  // Sorted.
    size_t place = 0;           // In order_.
  };
  using Keys = absl::node_hash_map<std::string, Readers>;
  // Keys since the last message, with the client that changed each. 0 if none did.
  using Changed = std::map<std::string, uint64_t, std::less<>>;
  struct Prefix {
    std::map<uint64_t, Client*> clients;
    std::map<std::string, Changed, std::less<>> changed;  // By tenant.
  };
  struct Change {
    std::string_view tenant;
    std::string_view key;
    const Client* by;  // Null if no client made it.
  };
  struct Deferred {
    Client* client;
    std::optional<std::string> key;  // Absent for a flush.
  };

  absl::Status CheckOptions(const Client& client, const Options& options) const;
  static absl::Status CheckPrefixes(const Client& client, const Options& options);
  void AddPrefix(Client& client, std::string_view prefix);
  void Invalidate(const Change& change);
  // Tells and forgets the readers of one tenant, or all readers if `change` is null.
  void TellReaders(Keys::iterator key, const Change* change);
  // No key means all keys.
  void SendOrDefer(Client& client, std::optional<std::string_view> key);
  void SendOne(Client& client, std::optional<std::string_view> key);
  void ForgetKeys();
  void Note(const Change& change);
  void NoteUnder(Prefix& prefix, const Change& change);
  void Broadcast(const Prefix& prefix, std::string_view tenant, const Changed& changed);
  void Wake();

  Pushes& pushes_;
  const ClientTable& all_clients_;
  std::function<void()> wake_;
  std::function<void(Client& client, const Args* keys)> send_to_node_;
  std::function<void(std::shared_ptr<void> garbage)> discard_;
  std::map<uint64_t, Client*> clients_;
  Keys keys_;
  std::vector<Keys::value_type*> order_;  // All keys, for a choice at random.
  size_t items_ = 0;
  std::map<std::string, Prefix, std::less<>> prefixes_;
  std::set<std::string, std::less<>> flushed_;  // The tenants that SendFlush() will tell.
  std::vector<Deferred> deferred_;              // Empty between requests.
  bool defers_all_ = false;
  bool broadcast_waits_ = false;
  uint64_t steps_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLIENTS_TRACKING_H_
