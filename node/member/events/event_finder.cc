#include "node/member/events/event_finder.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "admin/view/cluster_view.h"
#include "node/cluster/link/peers.h"
#include "node/cluster/link/rotated_secret.h"
#include "node/cluster/shared/config_follower.h"
#include "node/member/events/event_text.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::node {
namespace {

using admin::ClusterEvent;
using admin::EventKind;

constexpr char kRequested[] = "on request";

class EventFinder {
 public:
  EventFinder(const ClusterPicture& before, const ClusterPicture& after)
      : before_(before), after_(after), old_map_(*before.map), map_(*after.map) {}

  std::vector<ClusterEvent> Find() && {
    if (slots::IsNewer(map_.version(), old_map_.version())) {
      FindMembers();
      FindFailovers();
      FindMoves();
      FindAborts();
      Stamp(0, old_map_.version(), map_.version());
    }
    const size_t first = events_.size();
    if (slots::IsNewer(after_.config.as_of, before_.config.as_of)) FindConfigChanges();
    Stamp(first, before_.config.as_of, after_.config.as_of);
    return std::move(events_);
  }

 private:
  ClusterEvent& Add(EventKind kind, std::string subject, const std::string& text) {
    return events_.emplace_back(ClusterEvent{
        .kind = kind, .subject = std::move(subject), .text = EventText(text), .cause = kRequested});
  }
  static void Observe(const std::string& cause, ClusterEvent& event) {
    event.cause = EventText(cause);
    event.source = ClusterEvent::Source::kObserved;
  }
  void Stamp(size_t first, const slots::MapVersion& from, const slots::MapVersion& to) {
    for (size_t i = first; i < events_.size(); ++i) {
      events_[i].generation = to.generation;
      events_[i].sequence = to.sequence;
      // A recovery may have gone back to an earlier sequence.
      events_[i].after = std::min(from.sequence, to.sequence - 1);
    }
  }

  std::string Address(const slots::NodeId& id) const {
    const slots::NodeInfo* node = map_.FindNode(id);
    if (node == nullptr) node = old_map_.FindNode(id);
    return node == nullptr ? id.ToHex() : admin::AddressOf(*node);
  }
  std::string Address(const slots::ShardId& id) const {
    const slots::ShardInfo* shard = map_.FindShard(id);
    if (shard == nullptr) shard = old_map_.FindShard(id);
    return shard == nullptr ? id.ToHex() : Address(shard->primary);
  }
  bool HasRestarted(const slots::NodeId& id) const {
    const slots::BootId old = before_.decided->BootOf(id);
    const slots::BootId now = after_.decided->BootOf(id);
    return old != 0 && now != 0 && old != now;
  }

  void FindMembers() {
    for (const slots::NodeInfo& node : map_.data().nodes) {
      const slots::NodeInfo* const old = old_map_.FindNode(node.id);
      if (old == nullptr) Add(EventKind::kJoin, node.id.ToHex(), Address(node.id) + " joined");
      if (HasRestarted(node.id)) {
        ClusterEvent& event =
            Add(EventKind::kRestart, node.id.ToHex(), Address(node.id) + " restarted");
        event.cause.clear();
        event.boot = before_.decided->BootOf(node.id);
      }
      const slots::ShardInfo* const shard = map_.ShardOf(node.id);
      if (shard == nullptr || shard->primary == node.id) continue;
      if (old != nullptr && old->shard == node.shard) continue;
      Add(EventKind::kRole, node.id.ToHex(),
          StrCat(Address(node.id), " became a replica of ", Address(shard->primary)));
    }
    for (const slots::NodeInfo& old : old_map_.data().nodes) {
      if (map_.FindNode(old.id) == nullptr)
        Add(EventKind::kRemoval, old.id.ToHex(), Address(old.id) + " left");
    }
  }

  void FindFailovers() {
    for (const slots::ShardInfo& shard : map_.data().shards) {
      const slots::ShardInfo* const old = old_map_.FindShard(shard.id);
      if (old == nullptr || old->primary == shard.primary || shard.primary.is_zero()) continue;
      const std::string former = Address(old->primary);
      ClusterEvent& event = Add(EventKind::kFailover, shard.id.ToHex(),
                                StrCat(Address(shard.primary), " took over from ", former));
      const PeerHealth* const peer = FindPeer(after_, old->primary);
      if (old->primary_boot != after_.decided->BootOf(old->primary)) {
        Observe(former + " had restarted", event);
      } else if (peer != nullptr && peer->state != gossip::State::kAlive) {
        Observe(former + " stopped answering", event);
      } else if (std::ranges::contains(shard.in_sync, old->primary)) {
        event.cause = "handed over on request, at a shutdown or at a script's limit";
      } else {
        event.cause = "forced, or the primary was out of reach";
      }
    }
  }

  void FindMoves() {
    for (const slots::ShardInfo& shard : map_.data().shards) {
      const slots::ShardInfo* const old = old_map_.FindShard(shard.id);
      if (old != nullptr && old->slots == shard.slots) continue;
      std::map<slots::ShardId, uint32_t> by_source;  // Zero stands for no owner.
      (old == nullptr ? shard.slots : shard.slots - old->slots).ForEach([&](slots::Slot slot) {
        const slots::ShardInfo* const source = old_map_.Owner(slot);
        if (!slots::IsWholeSlot(slot)) {
          ++by_source[source == nullptr ? slots::ShardId() : source->id];
        } else if (source != nullptr) {
          Add(EventKind::kMove, StrCat(slot),
              StrCat(slots::Describe(after_.decided->FindDatabase(slot)->name), " moved from ",
                     Address(source->id), " to ", Address(shard.id)));
        }
      });
      for (const auto& [source, count] : by_source) {
        const std::string verb =
            source.is_zero() ? "assigned" : StrCat("moved from ", Address(source));
        Add(EventKind::kMove, source.ToHex() + shard.id.ToHex(),
            StrCat(verb, " to ", Address(shard.id)))
            .slots = count;
      }
    }
  }

  void FindAborts() {
    for (const ledger::MovePlan& plan : before_.decided->moves) {
      const ledger::FinishedMove* const finished = after_.decided->FindFinished(plan.plan);
      if (finished == nullptr || finished->committed) continue;
      Observe(finished->reason, Add(EventKind::kMove, plan.plan.ToHex(),
                                    StrCat("a move of ", slots::DescribeOwned(plan.slots), " from ",
                                           Address(plan.source.shard), " to ",
                                           Address(plan.target.shard), " was aborted")));
    }
  }

  static std::string ShownValue(const ConfigRecord& record) {
    if (record.key.kind != ConfigKind::kSetting) return "";
    if (record.value.empty()) return " to nothing";
    return MayShowSetting(record.key.name, record.value) ? StrCat(" to ", record.value) : "";
  }

  // EventHistory::Condensed() shows only the last step that one request has reached.
  void FindRotationStep() {
    constexpr const char* kSteps[] = {"the secret was reset", "a rotation of the secret began",
                                      "the secret was rotated, and the old one is still accepted",
                                      "the secret was rotated"};
    const RotatedSecret secret = RotatedSecret::In(*after_.config.stored);
    if (secret == RotatedSecret::In(*before_.config.stored)) return;
    size_t step = secret.current.empty() ? 0 : 3;
    if (!secret.other().empty()) step = secret.next.empty() ? 2 : 1;
    Add(EventKind::kSetting, kSecretSubject, kSteps[step]).serial = step;
  }

  void FindConfigChanges() {
    constexpr size_t kListedMax = 10;  // An import must not push all else out of the history.
    const SharedConfig& config = *after_.config.stored;
    if (after_.config.stored == before_.config.stored) return;
    FindRotationStep();
    std::map<EventKind, std::vector<std::pair<std::string, std::string>>> changes;
    for (const ConfigKey& key : DifferingKeys(before_.config.stored->records(), config.records())) {
      if (key.kind == ConfigKind::kSecret || key.kind == ConfigKind::kIndex) continue;
      // A role's events are of the same kind as a user's.
      const bool is_role = key.kind == ConfigKind::kRole || key.kind == ConfigKind::kDeletedRole;
      const bool is_user =
          is_role || key.kind == ConfigKind::kUser || key.kind == ConfigKind::kDeletedUser;
      const auto [if_set, if_deleted] =
          is_role ? std::pair(ConfigKind::kRole, ConfigKind::kDeletedRole)
                  : std::pair(ConfigKind::kUser, ConfigKind::kDeletedUser);
      const ConfigRecord* const record = config.Find(is_user ? if_set : key.kind, key.name);
      const bool deleted = is_user && config.Find(if_deleted, key.name) != nullptr;
      const std::string what = record != nullptr ? " was set" + ShownValue(*record)
                               : deleted         ? " was deleted"
                                                 : " was reset";
      const std::pair change(EventText(key.name), DescribeRecord(key) + what);
      auto& list = changes[is_user ? EventKind::kUser : EventKind::kSetting];
      if (list.size() > kListedMax || !std::ranges::contains(list, change)) list.push_back(change);
    }
    for (const auto& [kind, list] : changes) {
      if (list.size() > kListedMax) {
        Add(kind, "", StrCat(Counted(list.size(), NameOf(kind)), " were changed"));
        continue;
      }
      for (const auto& [name, text] : list) Add(kind, name, text);
    }
  }

  const ClusterPicture& before_;
  const ClusterPicture& after_;
  const slots::SlotMap& old_map_;
  const slots::SlotMap& map_;
  std::vector<ClusterEvent> events_;
};

}  // namespace

std::vector<ClusterEvent> FindEvents(const ClusterPicture& before, const ClusterPicture& after) {
  return EventFinder(before, after).Find();
}

void PlaceEvent(const slots::MapVersion& version, ClusterEvent* event) {
  event->generation = version.generation;
  event->sequence = std::max<uint64_t>(version.sequence, 1);
  event->after = event->sequence - 1;
}

}  // namespace slotmesh::node
