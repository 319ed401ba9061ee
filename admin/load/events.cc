#include "admin/load/events.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// Moves that are further apart belong to different runs of a command.
constexpr absl::Duration kCondensedGapMax = absl::Minutes(10);
// An outage that began longer before a shutdown had another cause.
constexpr absl::Duration kShutdownLeadMax = absl::Seconds(2);

// Records of one event have the same key.
auto MergeKeyOf(const ClusterEvent& event) {
  return IsMapChange(event.kind)
             ? std::tuple(event.kind, event.generation, uint64_t{0},
                          std::string_view(event.subject))
             : std::tuple(event.kind, event.boot, event.serial, std::string_view(event.subject));
}

// The changes of a map precede all that happened under that map.
bool IsEarlierEvent(const ClusterEvent& a, const ClusterEvent& b) {
  if (a.generation != b.generation) return a.generation < b.generation;
  if (a.sequence != b.sequence) return a.sequence < b.sequence;
  if (!IsMapChange(a.kind) && !IsMapChange(b.kind) && a.time != b.time) return a.time < b.time;
  return MergeKeyOf(a) < MergeKeyOf(b);
}

// A member that has missed maps sees several changes as one, and late.
bool IsMorePrecise(const ClusterEvent& a, const ClusterEvent& b) {
  return a.after >= b.after && a.sequence <= b.sequence &&
         a.sequence - a.after < b.sequence - b.after;
}

// A record that has passed through an older member lacks its actor.
auto RankOfCause(const ClusterEvent& event) {
  return std::tuple(event.source == ClusterEvent::Source::kInitiator, event.source,
                    event.actor != Actor());
}

// REQUIRES: known.IsSameAs(other).
ClusterEvent CombineRecords(ClusterEvent known, ClusterEvent other) {
  if (!IsMapChange(known.kind)) {
    if (known.repeats != other.repeats) return other.repeats > known.repeats ? other : known;
    const auto rank = [](const ClusterEvent& one) {
      return std::tuple(one.source == ClusterEvent::Source::kPresumed, one.time, one.sequence,
                        one.cause);
    };
    return rank(other) < rank(known) ? other : known;
  }
  if (IsMorePrecise(other, known)) std::swap(other, known);
  if (other.text != known.text) return known;
  if (RankOfCause(other) > RankOfCause(known)) {
    known.cause = other.cause;
    known.source = other.source;
    known.actor = other.actor;
  }
  if (known.boot == 0) known.boot = other.boot;
  if (known.serial == 0) known.serial = other.serial;
  known.time = std::min(known.time, other.time);
  return known;
}

void DropExcessEvents(std::vector<ClusterEvent>* events) {
  if (events->size() <= EventHistory::kEventsMax) return;
  // The end of an outage counts with its beginning, so that the beginning is dropped first.
  const auto kind_of = [](const ClusterEvent& one) {
    return OutageOf(one.kind).value_or(one.kind);
  };
  const auto take_from_largest = [](auto& counts) {
    const auto largest =
        std::ranges::max_element(counts, {}, [](const auto& one) { return one.second; });
    --largest->second;
    return largest->first;
  };
  std::map<EventKind, int> kinds;
  std::map<EventKind, std::map<std::string, int>> commands;
  for (const ClusterEvent& one : *events) {
    ++kinds[kind_of(one)];
    ++commands[kind_of(one)][one.command];
  }
  for (size_t size = events->size(); size > EventHistory::kEventsMax; --size) {
    const EventKind kind = take_from_largest(kinds);
    const std::string command = take_from_largest(commands[kind]);
    events->erase(std::ranges::find_if(*events, [&](const ClusterEvent& one) {
      return kind_of(one) == kind && one.command == command;
    }));
  }
}

// Replaces the kStop events by causes of the restarts and outages that have followed them.
std::vector<ClusterEvent> WithCausesOfStops(const std::vector<ClusterEvent>& events) {
  std::map<slots::BootId, const ClusterEvent*> stops;
  std::vector<ClusterEvent> others;
  for (const ClusterEvent& event : events) {
    if (event.kind == EventKind::kStop) {
      stops[event.boot] = &event;
    } else {
      others.push_back(event);
    }
  }
  for (ClusterEvent& event : others) {
    const auto found = stops.find(event.boot);
    if (found == stops.end()) continue;
    const ClusterEvent& stop = *found->second;
    const bool is_its_outage =
        OutageOf(event.kind) == event.kind && event.time >= stop.time - kShutdownLeadMax;
    if (!is_its_outage && event.kind != EventKind::kRestart) continue;
    event.cause = stop.cause;
    event.actor = stop.actor;
    if (event.kind == EventKind::kNodeDown) event.text = stop.text;
  }
  return others;
}

}  // namespace

std::optional<EventKind> OutageOf(EventKind kind) {
  using enum EventKind;
  if (kind == kNodeDown || kind == kNodeUp) return kNodeDown;
  if (kind == kShardDown || kind == kShardUp) return kShardDown;
  if (kind == kMajorityLost || kind == kMajorityBack) return kMajorityLost;
  return std::nullopt;
}

std::string_view NameOf(EventKind kind) {
  constexpr std::string_view kNames[] = {
      "other",    "failover",      "move",          "join",      "removal", "role",
      "restart",  "user",          "setting",       "node-down", "node-up", "shard-down",
      "shard-up", "majority-lost", "majority-back", "request",   "stop"};
  static_assert(std::size(kNames) == static_cast<size_t>(EventKind::kStop) + 1);
  return kNames[kind <= EventKind::kStop ? static_cast<size_t>(kind) : 0];
}

std::string ClusterEvent::Sentence() const {
  if (repeats > 0) return StrCat(text, ", ", Counted(repeats, "more time"));
  return slots == 0 ? text : StrCat(Counted(slots, "slot"), " ", text);
}

bool ClusterEvent::IsSameAs(const ClusterEvent& other) const {
  if (kind != other.kind) return false;
  if (IsMapChange(kind) && (after >= other.sequence || other.after >= sequence)) return false;
  return MergeKeyOf(*this) == MergeKeyOf(other);
}

bool EventHistory::Merge(const EventHistory& other) {
  if (other.log != log) return false;
  std::map<decltype(MergeKeyOf({})), std::vector<size_t>> places;  // Its keys borrow from `other`.
  for (const ClusterEvent& one : other.events) places[MergeKeyOf(one)];
  for (size_t i = 0; i < events.size(); ++i) {
    if (const auto found = places.find(MergeKeyOf(events[i])); found != places.end())
      found->second.push_back(i);
  }
  bool changed = false;
  for (const ClusterEvent& one : other.events) {
    std::vector<size_t>& known = places[MergeKeyOf(one)];
    const auto same =
        std::ranges::find_if(known, [&](size_t i) { return events[i].IsSameAs(one); });
    if (same == known.end()) {
      known.push_back(events.size());
      events.push_back(one);
      changed = true;
    } else if (ClusterEvent both = CombineRecords(events[*same], one); both != events[*same]) {
      events[*same] = std::move(both);
      changed = true;
    }
  }
  if (!std::ranges::is_sorted(events, IsEarlierEvent))
    std::ranges::stable_sort(events, IsEarlierEvent);
  DropExcessEvents(&events);
  return changed;
}

std::vector<ClusterEvent> EventHistory::Condensed() const {
  const std::vector<ClusterEvent> all = WithCausesOfStops(events);
  std::vector<ClusterEvent> condensed;
  const ClusterEvent* later_step = nullptr;
  for (auto event = all.rbegin(); event != all.rend(); ++event) {
    if (event->kind == EventKind::kSetting && event->serial > 0) {
      const ClusterEvent* const next = std::exchange(later_step, &*event);
      if (next != nullptr && next->serial > event->serial && next->actor == event->actor) continue;
    }
    ClusterEvent* const later = condensed.empty() ? nullptr : &condensed.back();
    const bool continues = later != nullptr && later->slots > 0 && event->slots > 0 &&
                           later->subject == event->subject && later->cause == event->cause &&
                           later->actor == event->actor &&
                           std::prev(event)->time - event->time < kCondensedGapMax;
    if (continues) {
      later->slots += event->slots;
    } else {
      condensed.push_back(*event);
    }
  }
  return condensed;
}

}  // namespace slotmesh::admin
