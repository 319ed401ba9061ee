#include "node/clients/tracking.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "absl/random/random.h"
#include "node/resp/errors.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kPrefixWithoutBroadcast =
    "ERR PREFIX option requires BCAST mode to be enabled";
constexpr std::string_view kBroadcastSwitched =
    "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and then "
    "re-enabling it with a different mode.";
constexpr std::string_view kOptWithBroadcast = "ERR OPTIN and OPTOUT are not compatible with BCAST";
constexpr std::string_view kOptInAndOut = "ERR You can't specify both OPTIN mode and OPTOUT mode";
constexpr std::string_view kOptSwitched =
    "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and then "
    "re-enabling it with a different mode.";
constexpr std::string_view kNoOverlap = "Prefixes for a single client must not overlap.";

constexpr std::string_view kRedirectChannel = "__redis__:invalidate";

bool Overlap(std::string_view a, std::string_view b) {
  return a.starts_with(b) || b.starts_with(a);
}

// The first name in `set` that overlaps with `prefix`; null if none does. REQUIRES: no name in the
// set begins another, but for the empty one. Then only the neighbours of `prefix` can overlap.
template <typename Set>
const typename Set::value_type* FindOverlap(const Set& set, std::string_view prefix) {
  if (!set.empty() && set.begin()->empty()) return &*set.begin();
  const auto behind = set.lower_bound(prefix);
  if (behind != set.begin() && prefix.starts_with(*std::prev(behind))) return &*std::prev(behind);
  return behind != set.end() && behind->starts_with(prefix) ? &*behind : nullptr;
}

// The first prefix that overlaps with a later one; their number if none does.
size_t FirstThatOverlaps(const std::vector<std::string_view>& prefixes) {
  std::set<std::string_view> later;  // Without those that begin with another one of it.
  size_t first = prefixes.size();
  for (size_t i = prefixes.size(); i-- > 0;) {
    const std::string_view prefix = prefixes[i];
    if (FindOverlap(later, prefix) == nullptr) {
      later.insert(prefix);
      continue;
    }
    first = i;
    const auto begin = later.lower_bound(prefix);
    auto end = begin;
    while (end != later.end() && end->starts_with(prefix)) ++end;
    if (begin == end) continue;  // It begins with one that is there.
    later.erase(begin, end);
    later.insert(prefix);
  }
  return first;
}

}  // namespace

absl::Status Tracking::CheckOptions(const Client& client, const Options& options) const {
  const TrackingMode* now = client.tracking.get();
  if (!options.broadcast && !options.prefixes.empty()) return WireStatus(kPrefixWithoutBroadcast);
  if (now != nullptr && now->broadcast != options.broadcast) return WireStatus(kBroadcastSwitched);
  if (options.broadcast && (options.opt_in || options.opt_out)) {
    return WireStatus(kOptWithBroadcast);
  }
  if (options.opt_in && options.opt_out) return WireStatus(kOptInAndOut);
  if (now != nullptr && ((options.opt_in && now->opt_out) || (options.opt_out && now->opt_in))) {
    return WireStatus(kOptSwitched);
  }
  return options.broadcast ? CheckPrefixes(client, options) : absl::OkStatus();
}

absl::Status Tracking::CheckPrefixes(const Client& client, const Options& options) {
  const size_t overlaps = FirstThatOverlaps(options.prefixes);
  for (size_t i = 0; i < options.prefixes.size(); ++i) {
    const std::string_view prefix = options.prefixes[i];
    const std::string* existing =
        client.tracking == nullptr ? nullptr : FindOverlap(client.tracking->prefixes, prefix);
    if (existing != nullptr) {
      return WireStatus(StrCat("ERR Prefix '", prefix, "' overlaps with an existing prefix '",
                               *existing, "'. ", kNoOverlap));
    }
    if (i < overlaps) continue;
    const auto other = std::find_if(options.prefixes.begin() + static_cast<ptrdiff_t>(i) + 1,
                                    options.prefixes.end(),
                                    [&](std::string_view one) { return Overlap(prefix, one); });
    return WireStatus(StrCat("ERR Prefix '", prefix, "' overlaps with another provided prefix '",
                             *other, "'. ", kNoOverlap));
  }
  return absl::OkStatus();
}

absl::Status Tracking::Enable(Client& client, const Options& options) {
  const absl::Status status = CheckOptions(client, options);
  if (!status.ok()) return status;
  if (client.tracking == nullptr) {
    client.tracking = std::make_unique<TrackingMode>();
    clients_.emplace(client.id(), &client);
  }
  TrackingMode& mode = *client.tracking;
  mode.broadcast = options.broadcast;
  mode.opt_in = options.opt_in;
  mode.opt_out = options.opt_out;
  mode.no_loop = options.no_loop;
  mode.broken_redirect = false;
  mode.redirect = options.redirect;
  mode.redirect_node = options.redirect_node;
  if (!options.broadcast) return absl::OkStatus();
  for (const std::string_view prefix : options.prefixes) AddPrefix(client, prefix);
  if (options.prefixes.empty()) AddPrefix(client, "");
  return absl::OkStatus();
}

void Tracking::AddPrefix(Client& client, std::string_view prefix) {
  prefixes_[std::string(prefix)].clients.emplace(client.id(), &client);
  client.tracking->prefixes.emplace(prefix);
}

void Tracking::Disable(Client& client) {
  if (client.tracking == nullptr) return;
  for (const Deferred& one : deferred_) {
    if (one.client == &client) SendOne(client, one.key);
  }
  std::erase_if(deferred_, [&](const Deferred& one) { return one.client == &client; });
  for (const std::string& prefix : client.tracking->prefixes) {
    const auto found = prefixes_.find(prefix);
    found->second.clients.erase(client.id());
    if (found->second.clients.empty()) prefixes_.erase(found);
  }
  client.tracking = nullptr;
  clients_.erase(client.id());
  // Nobody is there to be told any more.
  if (clients_.empty()) ForgetKeys();
}

void Tracking::ForgetKeys() {
  struct Table {
    Keys keys;
    std::vector<Keys::value_type*> order;
  };
  const bool large = keys_.size() >= kLargeTable;
  items_ = 0;
  auto table = std::make_shared<Table>(
      Table{std::exchange(keys_, Keys()), std::exchange(order_, std::vector<Keys::value_type*>())});
  if (large && discard_) discard_(std::move(table));
}

void Tracking::Remember(Client& client, absl::Span<const std::string_view> keys) {
  const TrackingMode& mode = *client.tracking;
  if (mode.broadcast || (mode.opt_in && !mode.caching) || (mode.opt_out && mode.caching)) return;
  for (const std::string_view key : keys) {
    const auto [at, added] = keys_.try_emplace(std::string(key));
    if (added) {
      at->second.place = order_.size();
      order_.push_back(&*at);
    }
    std::vector<uint64_t>& ids = at->second.ids;
    const auto place = std::lower_bound(ids.begin(), ids.end(), client.id());
    if (place != ids.end() && *place == client.id()) continue;
    ids.insert(place, client.id());
    ++items_;
  }
}

void Tracking::Invalidate(const Change& change) {
  if (!prefixes_.empty()) Note(change);
  const auto found = keys_.find(ToAbsl(change.key));
  if (found != keys_.end()) TellReaders(found, &change);
}

void Tracking::TellReaders(Keys::iterator key, const Change* change) {
  const std::string_view name = key->first;
  Readers& readers = key->second;
  items_ -= std::erase_if(readers.ids, [&](uint64_t id) {
    const auto found = clients_.find(id);
    if (found == clients_.end() || found->second->tracking->broadcast) return true;
    Client& client = *found->second;
    if (change != nullptr && client.single.tenant() != change->tenant) return false;
    if (change == nullptr || change->by != &client || !client.tracking->no_loop) {
      SendOrDefer(client, name);
    }
    return true;
  });
  if (!readers.ids.empty()) return;
  order_[readers.place] = order_.back();
  order_[readers.place]->second.place = readers.place;
  order_.pop_back();
  keys_.erase(key);
}

// Visits the prefixes that the key begins with, the longest first: from one to the next it leaves
// out all that differ from the key within what they share with it.
void Tracking::Note(const Change& change) {
  const std::string_view key = change.key;
  std::string_view rest = key;
  while (true) {
    const auto behind = prefixes_.upper_bound(rest);
    if (behind == prefixes_.begin()) return;
    ++steps_;
    auto& [prefix, state] = *std::prev(behind);
    const size_t common = static_cast<size_t>(
        std::mismatch(prefix.begin(), prefix.end(), rest.begin(), rest.end()).first -
        prefix.begin());
    if (common == prefix.size()) {
      NoteUnder(state, change);
      if (prefix.empty()) return;
      rest = key.substr(0, common - 1);
    } else {
      rest = key.substr(0, common);
    }
  }
}

void Tracking::NoteUnder(Prefix& prefix, const Change& change) {
  const uint64_t id = change.by == nullptr ? 0 : change.by->id();
  Changed& changed = prefix.changed[std::string(change.tenant)];
  const auto found = changed.find(change.key);
  if (found == changed.end()) {
    changed.emplace(change.key, id);
  } else if (found->second != id) {
    found->second = 0;  // Not one client's own change alone.
  }
  if (!std::exchange(broadcast_waits_, true)) Wake();
}

void Tracking::Wake() {
  if (wake_) wake_();
}

void Tracking::OnManyTouched(absl::FunctionRef<bool(std::string_view key)> affected,
                             std::string_view tenant) {
  if (!active()) return;
  for (auto at = keys_.begin(); at != keys_.end();) {
    const auto key = at++;
    const Change change{tenant, key->first, nullptr};
    if (affected(change.key)) TellReaders(key, &change);
  }
  // Which keys there were nobody knows any more.
  for (const auto& [id, client] : clients_) {
    if (client->tracking->broadcast && client->single.tenant() == tenant) Send(*client, nullptr);
  }
}

void Tracking::OnAllTouched(std::string_view tenant) {
  if (active() && flushed_.emplace(tenant).second) Wake();
}

// The keys stay while a client that was not told may have read one of them.
void Tracking::SendFlush() {
  const auto flushed = std::exchange(flushed_, {});
  bool told_all = true;
  for (const auto& [id, client] : clients_) {
    if (flushed.contains(client->single.tenant())) {
      SendOrDefer(*client, std::nullopt);
    } else {
      told_all = false;
    }
  }
  if (told_all) ForgetKeys();
}

void Tracking::SendWaiting() {
  if (flush_waits()) SendFlush();
  if (!std::exchange(broadcast_waits_, false)) return;
  for (auto& [prefix, state] : prefixes_) {
    for (const auto& [tenant, changed] : state.changed) Broadcast(state, tenant, changed);
    state.changed.clear();
  }
}

void Tracking::Broadcast(const Prefix& prefix, std::string_view tenant, const Changed& changed) {
  std::vector<std::string_view> all;
  std::vector<std::string_view> of_others;
  for (const auto& [key, by] : changed) all.push_back(key);
  for (const auto& [id, client] : prefix.clients) {
    if (client->single.tenant() != tenant) continue;
    absl::Span<const std::string_view> keys = all;
    if (client->tracking->no_loop) {
      of_others.clear();
      for (const auto& [key, by] : changed) {
        if (by != id) of_others.push_back(key);
      }
      keys = of_others;
    }
    if (!keys.empty()) Send(*client, &keys);
  }
}

bool Tracking::Limit(uint64_t keys_max, absl::BitGenRef random) {
  if (keys_max == 0) return false;
  for (size_t i = 0; i < kGivenUpAtOnceMax && keys_.size() > keys_max; ++i) {
    const Keys::value_type& victim = *order_[absl::Uniform<size_t>(random, 0, order_.size())];
    TellReaders(keys_.find(victim.first), nullptr);
  }
  return keys_.size() > keys_max;
}

void Tracking::Send(Client& client, const absl::Span<const std::string_view>* keys) {
  if (client.host() != nullptr && client.host()->TakeInvalidation(keys)) return;
  const TrackingMode& mode = *client.tracking;
  if (!mode.redirect_node.is_zero()) return send_to_node_(client, keys);
  Client* target = mode.redirect == 0 ? &client : all_clients_.Find(mode.redirect);
  if (target == nullptr) return BreakRedirect(client);
  Deliver(*target, /*redirected=*/mode.redirect != 0, keys);
}

void Tracking::SendOne(Client& client, std::optional<std::string_view> key) {
  if (!key.has_value()) return Send(client, nullptr);
  const Args keys(&*key, 1);
  Send(client, &keys);
}

void Tracking::SendOrDefer(Client& client, std::optional<std::string_view> key) {
  if (!defers_all_ && &client != pushes_.running()) return SendOne(client, key);
  deferred_.push_back({&client, std::optional<std::string>(key)});
}

void Tracking::SendDeferred(size_t first) {
  const std::vector<Deferred> due(deferred_.begin() + static_cast<ptrdiff_t>(first),
                                  deferred_.end());
  deferred_.resize(first);
  for (const Deferred& one : due) SendOrDefer(*one.client, one.key);
}

void Tracking::BreakRedirect(Client& client) {
  client.tracking->broken_redirect = true;
  if (!client.reply().resp3() || !Pushes::Wants(client)) return;
  Reply& reply = pushes_.Open(client);
  reply.Push(2);
  reply.Bulk("tracking-redir-broken");
  reply.Integer(static_cast<int64_t>(client.tracking->redirect));
}

void Tracking::Deliver(Client& target, bool redirected, const Args* keys) {
  if (!Pushes::Wants(target)) return;
  const bool resp3 = target.reply().resp3();
  // Without RESP3 only subscribers can be told.
  if (!resp3 && (!redirected || target.subscriptions == nullptr)) return;
  Reply& reply = pushes_.Open(target);
  reply.Push(resp3 ? 2 : 3);
  reply.Bulk(resp3 ? "invalidate" : "message");
  if (!resp3) reply.Bulk(kRedirectChannel);
  if (keys == nullptr) return reply.Null();
  reply.BulkStrings(*keys);
}

void Tracking::CheckInvariants() const {
  CHECK_EQ(order_.size(), keys_.size());
  size_t items = 0;
  for (const auto& entry : keys_) {
    CHECK(order_[entry.second.place] == &entry);
    CHECK(!entry.second.ids.empty());
    CHECK(std::is_sorted(entry.second.ids.begin(), entry.second.ids.end()));
    items += entry.second.ids.size();
  }
  CHECK_EQ(items, items_);
  for (const auto& [id, client] : clients_) CHECK(client->tracking != nullptr);
  for (const auto& [prefix, state] : prefixes_) CHECK(!state.clients.empty());
}

}  // namespace slotmesh::node
