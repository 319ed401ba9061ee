// The bytes of an EventHistory, in both versions.
#include <utility>

#include "admin/load/events.h"
#include "slots/base/strings.h"
#include "slots/encoding.h"

namespace slotmesh::admin {
namespace {

constexpr uint8_t kEventsVersion = 2;

// Version 2 appends the further fields of all events to the list of version 1.
template <typename Archive, typename History>
void HistoryFields(Archive& a, uint8_t version, History& history) {
  a(history.log, history.events);
  if (version < 2) return;
  for (auto& x : history.events)
    a(x.actor.user, x.actor.address, x.boot, x.serial, x.command, x.repeats);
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

namespace {

std::string EncodeEventsAs(uint8_t version, const EventHistory& history) {
  slots::Writer writer;
  writer(version);
  HistoryFields(writer, version, history);
  writer.PutChecksum();
  return writer.Take();
}

}  // namespace

std::string EncodeEvents(const EventHistory& history) {
  return EncodeEventsAs(kEventsVersion, history);
}

std::string EncodeEventsForOldMembers(EventHistory history) {
  std::erase_if(history.events, [](const ClusterEvent& one) { return !IsMapChange(one.kind); });
  return EncodeEventsAs(1, history);
}

std::string EncodeEventsForOldTools(EventHistory history) {
  std::vector<ClusterEvent> shown = history.Condensed();
  // The tool joins the parts of a move itself, after it has merged the members' histories.
  std::erase_if(history.events, [](const ClusterEvent& one) { return one.slots == 0; });
  for (ClusterEvent& event : shown) {
    if (event.slots > 0) continue;
    if (!IsMapChange(event.kind)) {
      // The tool recognises an event by its subject and by overlapping versions.
      event.subject = StrCat(event.subject, " ", event.boot, " ", event.serial);
      event.after = 0;
      event.text = event.Sentence();
    }
    history.events.push_back(std::move(event));
  }
  return EncodeEventsAs(1, history);
}

std::optional<EventHistory> DecodeEvents(std::string_view bytes) {
  slots::Reader reader(bytes);
  uint8_t version = 0;
  EventHistory history;
  reader(version);
  HistoryFields(reader, version, history);
  const auto sum =
      static_cast<uint32_t>(slots::Checksum(bytes.substr(0, bytes.size() - reader.left())));
  const bool valid = reader.GetFixed32() == sum && reader.Finish("events").ok() && version >= 1 &&
                     version <= kEventsVersion && history.events.size() <= EventHistory::kEventsMax;
  return valid ? std::optional(std::move(history)) : std::nullopt;
}

}  // namespace slotmesh::admin
