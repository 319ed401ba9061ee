#include "node/engine/keyspace_events.h"

#include <string>

#include "node/engine/engine.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Calls visit(std::string_view) for each field.
template <typename Visit>
void ForEach(const EventFields& fields, Visit visit) {
  for (size_t i = 0; i < fields.words.size(); i += fields.step) visit(fields.words[i]);
}

// A text that may hold any bytes: its length stands before it.
std::string WithLength(std::string_view text) { return StrCat(text.size(), ":", text); }

std::string ListOf(const EventFields& fields) {
  std::string list;
  ForEach(fields, [&](std::string_view field) {
    if (!list.empty()) list += ',';
    list += WithLength(field);
  });
  return list;
}

}  // namespace

void KeyspaceEvents::OnEvent(const KeyEvent& event) {
  if ((engine_.config.notify_keyspace_events & event.kind) == 0) return;
  if (!engine_.keyspace.IsWhole(event.database)) {
    if (engine_.messages.pubsub.quiet()) return;
    return PublishAll(event, static_cast<uint32_t>(event.database),
                      {.port = Receivers::Port::kOrdinary, .namespace_name = {}});
  }
  // A replica or a file repeats writes whose events the primary has published.
  if (engine_.replication.is_replica || engine_.loading.active) return;
  const auto& record = engine_.keyspace.database(event.database).record();
  if (!record.has_value()) return;
  PublishAll(event, record->name.number,
             {.port = Receivers::Port::kSingle, .namespace_name = record->name.user});
}

void KeyspaceEvents::PublishAll(const KeyEvent& event, uint32_t number,
                                const Receivers& receivers) {
  const uint32_t wanted = engine_.config.notify_keyspace_events;
  const std::string place = StrCat("@", number, "__:");
  if ((wanted & kNotifyKeyspace) != 0) {
    Publish(StrCat("__keyspace", place, event.key), event.name, receivers);
  }
  if ((wanted & kNotifyKeyevent) != 0) {
    Publish(StrCat("__keyevent", place, event.name), event.key, receivers);
  }
  if (!event.fields.empty()) PublishFields(event, place, receivers);
}

void KeyspaceEvents::PublishFields(const KeyEvent& event, std::string_view place,
                                   const Receivers& receivers) {
  const uint32_t wanted = engine_.config.notify_keyspace_events;
  // Names that hold the separator would be ambiguous.
  const bool plain_name = event.name.find('|') == std::string_view::npos;
  if ((wanted & kNotifySubkeyspace) != 0 && plain_name) {
    Publish(StrCat("__subkeyspace", place, event.key),
            StrCat(event.name, "|", ListOf(event.fields)), receivers);
  }
  if ((wanted & kNotifySubkeyevent) != 0) {
    Publish(StrCat("__subkeyevent", place, event.name),
            StrCat(WithLength(event.key), "|", ListOf(event.fields)), receivers);
  }
  if ((wanted & kNotifySubkeyspaceItem) != 0 && event.key.find('\n') == std::string_view::npos) {
    ForEach(event.fields, [&](std::string_view field) {
      Publish(StrCat("__subkeyspaceitem", place, event.key, "\n", field), event.name, receivers);
    });
  }
  if ((wanted & kNotifySubkeyspaceEvent) != 0 && plain_name) {
    Publish(StrCat("__subkeyspaceevent", place, event.name, "|", event.key), ListOf(event.fields),
            receivers);
  }
}

void KeyspaceEvents::Publish(std::string_view channel, std::string_view message,
                             const Receivers& receivers) {
  PubSub& pubsub = engine_.messages.pubsub;
  pubsub.Deliver(ChannelKind::kChannel, channel, message, receivers);
  if (receivers.port == Receivers::Port::kSingle && pubsub.remote() != nullptr &&
      pubsub.remote()->PublishEvent(receivers.namespace_name, channel, message)) {
    engine_.messages.pushes.NoteSentToNodes();
  }
}

}  // namespace slotmesh::node
