// Starts the log's next generation after a majority of the voters is permanently lost.
//
// Servers of the old generation may return. The two generations share no server id, so neither
// accepts the other's votes or entries. An old server learns from the map's version that its
// generation was abandoned (is_left_behind), and restarts as a new server.
#include <algorithm>
#include <utility>

#include "slots/base/check.h"
#include "slots/encoding.h"
#include "slots/ledger/ledger_impl.h"
#include "slots/ledger/map_codec.h"
#include "slots/ledger/protocol_in_use.h"

namespace slotmesh::ledger {
namespace {

// A new generation skips this many indexes, so that it reuses none of the lost servers' indexes.
// NoticeRemoval compares views by their index.
constexpr Index kIndexGap = Index{1} << 32;

// The entry that `logged` applies to the state. Absent for a no-op or an unreadable entry.
std::optional<Entry> EntryOf(const LogEntry& logged) {
  if (logged.kind == LogKind::kEntry) {
    absl::StatusOr<Entry> entry = DecodeEntry(logged.data);
    return entry.ok() ? std::optional(*std::move(entry)) : std::nullopt;
  }
  if (logged.kind != LogKind::kConfiguration) return std::nullopt;
  const absl::StatusOr<Configuration> configuration = DecodeConfiguration(logged.data);
  if (!configuration.ok()) return std::nullopt;
  VotersChanged change;
  for (const Server& voter : configuration->voters) change.voters.push_back(voter.node);
  return Entry{{}, std::move(change)};
}

}  // namespace

std::shared_ptr<const View> Ledger::Impl::CommittedView(
    const std::shared_ptr<const View>& stored) const {
  if (stored == nullptr || stored->map.version.log != log_) return SharedView();
  const slots::MapVersion& live = view().map.version;
  return live.log.is_zero() || slots::IsNewer(stored->map.version, live) ? stored : SharedView();
}

std::optional<State> Ledger::Impl::Replay(const View& committed,
                                          absl::FunctionRef<void(const View&)> on_later) const {
  State state = state_;
  bool reached = state.view() == committed;
  for (Index index = raft_.applied_index() + 1; index <= raft_.log().last_index(); ++index) {
    const LogEntry& logged = raft_.log().At(index);
    if (logged.kind == LogKind::kNoop) continue;
    const std::optional<Entry> entry = EntryOf(logged);
    if (!entry.has_value()) break;
    // The node that recovers must be a member.
    const auto* left = std::get_if<MemberLeft>(&entry->change);
    if (reached && left != nullptr && left->member.node == options_.self &&
        state.WouldChange(entry->change)) {
      break;
    }
    const ApplyResult result = state.Apply(*entry);
    if (!result.changed || result.repeated) continue;
    if (reached) {
      on_later(state.view());
    } else if (state.view().map.version == committed.map.version) {
      if (state.view() != committed) break;
      reached = true;
    }
  }
  return reached ? std::optional(std::move(state)) : std::nullopt;
}

std::shared_ptr<const View> Ledger::Impl::NewestView(
    const std::shared_ptr<const View>& stored) const {
  std::shared_ptr<const View> committed = CommittedView(stored);
  const std::optional<State> replayed = Replay(*committed, [](const View&) {});
  return replayed.has_value() ? replayed->SharedView() : committed;
}

Standing Ledger::Impl::StandingWith(const std::shared_ptr<const View>& stored) const {
  const std::shared_ptr<const View> committed = CommittedView(stored);
  Standing standing{.node = options_.self,
                    .server = server_,
                    .votes = raft_.is_voter(),
                    .generation = committed->map.version.generation,
                    .sequence = committed->map.version.sequence};
  const auto add = [&](const View& view) {
    standing.views.push_back(slots::Checksum(EncodeView(view)));
  };
  add(*committed);
  const std::optional<State> replayed = Replay(*committed, add);
  const View& newest = replayed.has_value() ? replayed->view() : *committed;
  if (newest.BootOf(options_.self) == 0) standing.views.clear();
  if (replayed.has_value()) {
    standing.last_term = raft_.log().last_term();
    standing.last_index = raft_.log().last_index();
    standing.voters = raft_.configuration().voters;
  } else {
    for (const NodeId& voter : newest.voters) standing.voters.push_back({0, voter});
  }
  return standing;
}

Recovery Ledger::Impl::Recover(const std::shared_ptr<const View>& stored, uint32_t protocol,
                               absl::BitGenRef random) const {
  const std::shared_ptr<const View> committed = CommittedView(stored);
  std::optional<State> replayed = Replay(*committed, [](const View&) {});
  State state = replayed.has_value() ? *std::move(replayed) : State::Of(committed);
  CHECK_NE(state.view().BootOf(options_.self), 0u);
  const uint64_t generation = state.view().map.version.generation;
  state.SetFork(protocol >= kForkSince ? state.view().map.version.sequence : 0);
  CHECK(state.Apply({{}, GenerationRaised{generation, generation + 1}}).ok());
  CHECK(state.Apply({{}, VotersChanged{{options_.self}}}).ok());
  const ServerId server = NewServerId(random);
  auto snapshot = std::make_shared<Snapshot>();
  // A stored view has no index, but its generation bounds the indexes that were used.
  snapshot->index = std::max(std::max(raft_.log().last_index(), pulled_index_) + kIndexGap,
                             generation * kIndexGap);
  snapshot->term = raft_.term() + 1;
  snapshot->configuration.voters = {{server, options_.self}};
  snapshot->data = state.Serialize();
  Recovery recovery{.server = server};
  recovery.persist = {.id = 1, .hard = {.term = snapshot->term}, .snapshot = std::move(snapshot)};
  return recovery;
}

bool Ledger::Impl::is_left_behind() const {
  if (raft_.log().last_index() == 0 || pulled_->map.version.log != log_) return false;
  // A restarted server may have applied nothing yet. Its log is then of the first generation,
  // because each later one begins with a snapshot.
  const uint64_t own = std::max<uint64_t>(state_.view().map.version.generation, 1);
  return pulled_->map.version.generation > own;
}

// No view is newer than the requested version, so the reply carries none.
void Ledger::Impl::Ping(const NodeId& node, LedgerOutput* out) const {
  SendTo(node, MapRequestFrame{UINT64_MAX, 0, server_}, out);
}

std::shared_ptr<const View> Ledger::NewestView(const std::shared_ptr<const View>& stored) const {
  return impl_->NewestView(stored);
}
Standing Ledger::StandingWith(const std::shared_ptr<const View>& stored) const {
  return impl_->StandingWith(stored);
}
Recovery Ledger::Recover(const std::shared_ptr<const View>& stored, uint32_t protocol,
                         absl::BitGenRef random) const {
  return impl_->Recover(stored, protocol, random);
}
bool Ledger::is_left_behind() const { return impl_->is_left_behind(); }
void Ledger::Ping(const NodeId& node, LedgerOutput* out) const { impl_->Ping(node, out); }

}  // namespace slotmesh::ledger
