#include "admin/writer/writer.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "admin/resp/cause.h"
#include "admin/writer/series_payload.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kWriterPause = absl::Milliseconds(100);
constexpr const char* kScannedAtOnce = "1000";
constexpr uint64_t kBatchedValueBytesMax = 8 << 20;
constexpr uint64_t kLowestBulkLimit = 1 << 20;  // Of proto-max-bulk-len.

}  // namespace

absl::Status ClusterWriter::Find() {
  owners_.clear();
  ASSIGN_OR_RETURN(const Layout layout,
                   env_.one_server ? LayoutOfOneServer(env_.member) : finder_.Ask());
  routes_.emplace(layout);
  return absl::OkStatus();
}

absl::Status ClusterWriter::Connect(int owner) {
  if (owner == Routes::kNobody) return absl::UnavailableError("nobody has the key's slot");
  if (owners_.contains(owner)) return absl::OkStatus();
  const HostPort& address = routes_->primaries[static_cast<size_t>(owner)];
  absl::StatusOr<RespClient> client = env_.open(address);
  if (!client.ok()) return client.status();
  absl::StatusOr<RespClient> probe = env_.open(address);
  if (!probe.ok()) return probe.status();
  owners_.try_emplace(owner, target(), address, *std::move(client), *std::move(probe), env_.now);
  return absl::OkStatus();
}

slots::Slot ClusterWriter::SlotOf(const KeyState& state) const {
  if (!routes_->clustered) return 0;
  return state.slot.has_value() ? *state.slot : slots::HashSlot(state.key);
}

int ClusterWriter::ServerOf(const PendingKey& key) {
  if (!key.importer.has_value()) return routes_->owner[key.slot];
  std::vector<HostPort>& servers = routes_->primaries;
  auto found = std::ranges::find(servers, *key.importer);
  if (found == servers.end()) found = servers.insert(found, *key.importer);
  return static_cast<int>(found - servers.begin());
}

void ClusterWriter::DropIfFailed(int owner, const absl::Status& status) {
  if (status.ok()) return;
  if (absl::IsFailedPrecondition(status)) batch_.refused.Update(status);
  batch_.why = status;
  for (PendingKey* key : batch_.shares[owner])
    key->may_be_written = batch_.options.action == WriteAction::kAdd;
  owners_.erase(owner);
}

// All owners get their keys before any reply is read, so that they work in parallel.
void ClusterWriter::SendBatch() {
  const WriteAction action = batch_.options.action;
  std::map<int, std::vector<PendingKey*>> shares;
  for (PendingKey& key : batch_.keys) shares[ServerOf(key)].push_back(&key);
  batch_.why = absl::OkStatus();
  batch_.shares.clear();
  for (const auto& [owner, share] : shares) {
    if (const absl::Status connected = Connect(owner); !connected.ok()) {
      batch_.why = connected;
      for (PendingKey* key : share) key->importer.reset();
      continue;
    }
    const absl::Status entered = owners_.at(owner).Enter(*share.front()->state, action);
    if (!entered.ok()) return DropIfFailed(owner, entered);
  }
  batch_.shares = std::move(shares);
  for (const auto& [owner, share] : batch_.shares) {
    if (owners_.contains(owner)) DropIfFailed(owner, owners_.at(owner).Send(share, action));
  }
}

void ClusterWriter::ReceiveBatch() {
  for (const auto& [owner, share] : batch_.shares) {
    if (owners_.contains(owner))
      DropIfFailed(owner, owners_.at(owner).Receive(batch_.options, &batch_.why));
  }
  std::erase_if(batch_.keys, [](const PendingKey& key) { return key.done; });
}

absl::Status ClusterWriter::Recover(const absl::Status& why, absl::Time begin) {
  const Cause cause = CauseOf(why);
  if (env_.now() - begin > kWritePatience) {
    if (cause != Cause::kAsk) {
      return WithReply(
          absl::UnavailableError(absl::StrCat(env_.name, " does not take writes: ", why.message())),
          ReplyIn(why));
    }
    return absl::FailedPreconditionError(
        absl::StrCat("a slot of ", env_.name, " stays open (", why.message(),
                     "). Finish its move, for example with valkey-cli --cluster fix"));
  }
  if (why.ok() || cause == Cause::kNoReplicas) return absl::OkStatus();
  if (cause != Cause::kMoved) env_.sleep(kWriterPause);
  (void)Find();  // It also closes all connections, with the replies that are outstanding.
  return absl::OkStatus();
}

void ClusterWriter::WarnIfRuleBreaks(const KeyState& state) const {
  if (env_.warn == nullptr || !routes_->clustered || state.is_text) return;
  const std::optional<std::string> other = LinkToOtherSlot(state.key, state.payload);
  if (!other) return;
  const auto [first, second] = std::minmax(state.key, *other);
  env_.warn(absl::StrCat("The compaction rule between \"", absl::CHexEscape(first), "\" and \"",
                         absl::CHexEscape(second),
                         "\" will not run, because their slots differ. Give both keys one {hash "
                         "tag} at the source, or copy to a single port."));
}

absl::Status ClusterWriter::Start(absl::Span<KeyState> states, const WriteOptions& options) {
  if (absl::Status found = routes_ ? absl::OkStatus() : Find(); !found.ok()) return found;
  batch_ = {.options = options};
  batch_.keys.reserve(states.size());
  for (KeyState& state : states) {
    WarnIfRuleBreaks(state);
    if (state.payload.size() > RequestLimit::kBytesMin && options.action != WriteAction::kLookUp) {
      const absl::StatusOr<bool> written = WriteIfLarge(state, options);
      if (!written.ok()) return written.status();
      if (*written) continue;
    }
    batch_.keys.push_back({.state = &state, .slot = SlotOf(state)});
  }
  SendBatch();
  return absl::OkStatus();
}

absl::Status ClusterWriter::Finish() {
  for (const absl::Time begin = env_.now();; SendBatch()) {
    ReceiveBatch();
    if (!batch_.refused.ok() || batch_.keys.empty()) return batch_.refused;
    if (absl::Status ready = Recover(batch_.why, begin); !ready.ok()) return ready;
  }
}

absl::Status ClusterWriter::Write(std::vector<KeyState> states, const WriteOptions& options) {
  const absl::Status started = Start(absl::MakeSpan(states), options);
  return started.ok() ? Finish() : started;
}

absl::Status ClusterWriter::WithOwner(const KeyState& state, WriteAction action,
                                      absl::FunctionRef<absl::Status(OwnerLink&)> use) {
  absl::Status status = routes_ ? absl::OkStatus() : Find();
  for (absl::Time first_failure = absl::InfiniteFuture(); status.ok();) {
    const int owner = routes_->owner[SlotOf(state)];
    status = Connect(owner);
    if (status.ok()) {
      status = owners_.at(owner).Enter(state, action);
      if (status.ok()) status = use(owners_.at(owner));
      if (status.ok()) break;
      if (absl::IsFailedPrecondition(status) || absl::IsCancelled(status)) {
        owners_.erase(owner);
        break;
      }
    }
    first_failure = std::min(first_failure, env_.now());
    status = Recover(status, first_failure);
    if (!status.ok()) owners_.erase(owner);
  }
  return status;
}

absl::StatusOr<node::ReplyValue> ClusterWriter::Call(const KeyState& state, OwnerCall& call) {
  absl::StatusOr<node::ReplyValue> reply;
  const WriteAction action = call.changes ? WriteAction::kReplace : WriteAction::kLookUp;
  const absl::Status status = WithOwner(state, action, [&](OwnerLink& link) {
    reply = link.Call(call, state.key);
    call.may_have_run =
        call.may_have_run || (!reply.ok() && CauseOf(reply.status()) != Cause::kBulkTooLong);
    const bool transient = reply.ok() && reply->is_error() && IsTransientError(reply->text);
    return transient ? TransientRefusalOf(reply->text) : reply.status();
  });
  if (!status.ok()) return status;
  return reply;
}

absl::StatusOr<RequestLimit> ClusterWriter::LimitFor(const KeyState& state) {
  absl::StatusOr<RequestLimit> limit;
  const absl::Status status = WithOwner(state, WriteAction::kLookUp, [&limit](OwnerLink& link) {
    limit = link.Limit();
    return limit.status();
  });
  return status.ok() ? limit : status;
}

absl::StatusOr<LargeWrite> ClusterWriter::PrepareLarge(const KeyState& state,
                                                       const EncodedValue& value,
                                                       const WriteOptions& options) {
  const absl::StatusOr<RequestLimit> limit = LimitFor(state);
  if (!limit.ok()) return limit.status();
  const auto call = [this, &state](OwnerCall& one) { return Call(state, one); };
  return LargeWrite(
      {call, *limit, env_.now, options.go_on}, value,
      {state.key, options.action == WriteAction::kReplace, state.ttl_ms, state.absolute_ttl});
}

absl::Status ClusterWriter::NameKey(const KeyState& state, const absl::Status& status) const {
  if (status.ok() || absl::IsCancelled(status)) return status;
  const std::string key = absl::StrCat("key \"", absl::CHexEscape(state.key), "\": ");
  const std::string what =
      absl::IsFailedPrecondition(status) ? env_.name + " refuses the " : "cannot write the large ";
  return CausedBy(status, {status.code(), absl::StrCat(what, key, status.message())});
}

absl::Status ClusterWriter::CheckLarge(const KeyState& state, const EncodedValue& value) {
  const absl::StatusOr<LargeWrite> write = PrepareLarge(state, value, {});
  return write.ok() ? NameKey(state, write->Check()) : write.status();
}

absl::Status ClusterWriter::WriteLarge(const KeyState& state, const EncodedValue& value,
                                       const WriteOptions& options) {
  absl::StatusOr<LargeWrite> write = PrepareLarge(state, value, options);
  if (!write.ok()) return write.status();
  const absl::StatusOr<bool> written = write->Run();
  if (written.ok() && !*written) options.existing->push_back(state.key);
  if (options.unreadable == nullptr || CauseOf(written.status()) != Cause::kBadPayload)
    return NameKey(state, written.status());
  options.unreadable->push_back(state.key);
  return absl::OkStatus();
}

absl::StatusOr<bool> ClusterWriter::WriteIfLarge(const KeyState& state,
                                                 const WriteOptions& options) {
  const absl::StatusOr<RequestLimit> limit = LimitFor(state);
  if (!limit.ok()) return limit.status();
  // Only a LargeWrite recovers from a limit that is lower than assumed.
  const uint64_t safe_bytes = limit->assumed ? kLowestBulkLimit : limit->bytes;
  if (state.payload.size() <= std::min(safe_bytes, kBatchedValueBytesMax)) return false;
  const absl::Status written = WriteLarge(state, EncodedValue::OfPayload(state.payload), options);
  if (!written.ok()) return written;
  return true;
}

absl::StatusOr<bool> ClusterWriter::IsClustered() {
  if (const absl::Status found = Find(); !found.ok()) return found;
  return routes_->clustered;
}

absl::StatusOr<std::vector<HostPort>> ClusterWriter::Primaries() {
  if (const absl::Status found = Find(); !found.ok()) return found;
  return routes_->primaries;
}

absl::StatusOr<uint64_t> ClusterWriter::CountKeys(const std::set<int>& databases, bool* denied) {
  if (const absl::Status found = Find(); !found.ok()) return found;
  uint64_t count = 0;
  for (const HostPort& primary : routes_->primaries) {
    absl::StatusOr<RespClient> client = env_.open(primary);
    if (!client.ok()) return client.status();
    for (const int database : databases) {
      const absl::Status selected =
          database == 0 ? absl::OkStatus() : SelectOnTarget(*client, database, target());
      if (!selected.ok()) return selected;
      const absl::StatusOr<node::ReplyValue> keys = client->Ask({"DBSIZE"});
      if (!keys.ok()) return keys.status();
      *denied = *denied || keys->is_error();
      count += static_cast<uint64_t>(keys->integer);
    }
  }
  return count;
}

absl::StatusOr<bool> ClusterWriter::IsEmpty(int database) {
  bool denied = false;
  const absl::StatusOr<uint64_t> there = CountKeys({database}, &denied);
  if (!there.ok()) return there.status();
  return *there == 0 && !denied;
}

absl::Status ClusterWriter::CheckRoom(const std::set<int>& databases, bool replace) {
  bool denied = false;
  const absl::StatusOr<uint64_t> there = CountKeys(databases, &denied);
  if (!there.ok()) return there.status();
  if (*there > 0 && !replace) {
    return absl::AlreadyExistsError(
        absl::StrCat(env_.name, " has ", Counted(*there, "key"),
                     " already: with --replace they stay, and those of the same name get what "
                     "the source has"));
  }
  return absl::OkStatus();
}

absl::Status ClusterWriter::ForEachKey(
    int database, const std::function<void(absl::Span<const node::ReplyValue>)>& visit) {
  const absl::Time begin = env_.now();
  while (true) {
    absl::Status status = Find();
    if (status.ok()) status = ScanAll(database, visit);
    if (status.ok() || env_.now() - begin > kWritePatience) return status;
    env_.sleep(kWriterPause);
  }
}

absl::Status ClusterWriter::ScanAll(
    int database, const std::function<void(absl::Span<const node::ReplyValue>)>& visit) {
  for (const HostPort& primary : routes_->primaries) {
    absl::StatusOr<RespClient> client = env_.open(primary);
    if (!client.ok()) return client.status();
    const absl::StatusOr<node::ReplyValue> selected =
        client->Ask({"SELECT", absl::StrCat(database)});
    if (!selected.ok()) return selected.status();
    if (selected->text.starts_with("ERR ")) continue;  // It has no such database.
    if (selected->is_error()) return About(primary, TransientRefusalOf(selected->text));
    std::string cursor = "0";
    do {
      absl::StatusOr<node::ReplyValue> page =
          client->Ask({"SCAN", cursor, "COUNT", kScannedAtOnce});
      if (!page.ok()) return page.status();
      if (page->elements.size() != 2) return absl::UnavailableError(page->DebugString());
      cursor = page->elements[0].text;
      std::erase_if(page->elements[1].elements, [](const node::ReplyValue& key) {
        return key.text.starts_with(kPartialKeyPrefix);
      });
      visit(page->elements[1].elements);
    } while (cursor != "0");
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
