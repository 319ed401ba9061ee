#include "admin/load/events.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include "slots/base/strings.h"
#include "slots/encoding.h"

namespace slotmesh::admin {
namespace {

constexpr uint8_t kEventsVersion = 1;
// Moves that are further apart belong to different runs of a command.
constexpr absl::Duration kCondensedGapMax = absl::Minutes(10);

bool Overlap(const ClusterEvent& a, const ClusterEvent& b) {
  return a.after < b.sequence && b.after < a.sequence;
}

// A member that has missed maps sees several changes as one, and late.
bool IsMorePrecise(const ClusterEvent& a, const ClusterEvent& b) {
  return a.after >= b.after && a.sequence <= b.sequence &&
         a.sequence - a.after < b.sequence - b.after;
}

void TakeBetterCause(const ClusterEvent& from, ClusterEvent* event) {
  if (from.source <= event->source) return;
  event->cause = from.cause;
  event->source = from.source;
}

// All of `known` have the kind, the subject and the generation of `event`.
void MergeEvent(ClusterEvent event, std::vector<ClusterEvent>* known) {
  const auto same =
      std::ranges::find_if(*known, [&](const ClusterEvent& one) { return Overlap(one, event); });
  if (same == known->end()) return known->push_back(std::move(event));
  if (IsMorePrecise(event, *same)) std::swap(event, *same);
  if (event.text != same->text) return;
  TakeBetterCause(event, &*same);
  same->time = std::min(same->time, event.time);
}

}  // namespace

// slots::Writer and slots::Reader find this function by argument-dependent lookup.
template <typename Archive>
void Fields(Archive& a, ClusterEvent& x) {
  auto kind = static_cast<uint8_t>(x.kind);
  auto source = static_cast<uint8_t>(x.source);
  a(x.time, kind, x.subject, x.text, x.slots, x.cause, source, x.generation, x.after, x.sequence);
  if constexpr (Archive::kReading) {
    x.kind = static_cast<EventKind>(kind);
    x.source = static_cast<ClusterEvent::Source>(source);
    if (x.after >= x.sequence) a.Fail("an event is in no map");
  }
}

std::string_view NameOf(EventKind kind) {
  switch (kind) {
    case EventKind::kFailover:
      return "failover";
    case EventKind::kMove:
      return "move";
    case EventKind::kJoin:
      return "join";
    case EventKind::kRemoval:
      return "removal";
    case EventKind::kRole:
      return "role";
    case EventKind::kRestart:
      return "restart";
    case EventKind::kUser:
      return "user";
    case EventKind::kSetting:
      return "setting";
  }
  return "other";
}

std::string ClusterEvent::Sentence() const {
  return slots == 0 ? text : StrCat(Counted(slots, "slot"), " ", text);
}

bool EventHistory::Merge(const EventHistory& other) {
  if (other.log != log) return false;
  std::map<std::tuple<uint64_t, EventKind, std::string>, std::vector<ClusterEvent>, std::less<>>
      groups;
  const auto key = [](const ClusterEvent& one) {
    return std::tie(one.generation, one.kind, one.subject);
  };
  for (const ClusterEvent& one : other.events) groups[key(one)];
  for (const ClusterEvent& one : events) {
    if (const auto group = groups.find(key(one)); group != groups.end())
      group->second.push_back(one);
  }
  const auto before = groups;
  for (const ClusterEvent& one : other.events) MergeEvent(one, &groups[key(one)]);
  if (groups == before) return false;
  std::erase_if(events, [&](const ClusterEvent& one) { return groups.contains(key(one)); });
  for (auto& [name, group] : groups) std::ranges::move(group, std::back_inserter(events));
  const auto order = [](const ClusterEvent& one) {
    return std::tie(one.generation, one.sequence, one.kind, one.subject);
  };
  if (!std::ranges::is_sorted(events, {}, order)) std::ranges::stable_sort(events, {}, order);
  if (events.size() > kEventsMax) events.erase(events.begin(), events.end() - kEventsMax);
  return true;
}

std::vector<ClusterEvent> EventHistory::Condensed() const {
  std::vector<ClusterEvent> condensed;
  for (auto event = events.rbegin(); event != events.rend(); ++event) {
    ClusterEvent* const later = condensed.empty() ? nullptr : &condensed.back();
    const bool continues = later != nullptr && later->slots > 0 && event->slots > 0 &&
                           later->subject == event->subject && later->cause == event->cause &&
                           std::prev(event)->time - event->time < kCondensedGapMax;
    if (continues) {
      later->slots += event->slots;
    } else {
      condensed.push_back(*event);
    }
  }
  return condensed;
}

std::string EncodeEvents(const EventHistory& history) {
  slots::Writer writer;
  writer(kEventsVersion, history.log, history.events);
  writer.PutChecksum();
  return writer.Take();
}

std::optional<EventHistory> DecodeEvents(std::string_view bytes) {
  slots::Reader reader(bytes);
  uint8_t version = 0;
  EventHistory history;
  reader(version, history.log, history.events);
  const auto sum =
      static_cast<uint32_t>(slots::Checksum(bytes.substr(0, bytes.size() - reader.left())));
  const bool valid = reader.GetFixed32() == sum && reader.Finish("events").ok() &&
                     version == kEventsVersion && history.events.size() <= EventHistory::kEventsMax;
  return valid ? std::optional(std::move(history)) : std::nullopt;
}

}  // namespace slotmesh::admin
