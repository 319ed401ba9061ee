// Keyspace notifications as messages, as `notify-keyspace-events` says:
//
//   K  __keyspace@<db>__:<key>                   <event>
//   E  __keyevent@<db>__:<event>                 <key>
//
// and if the event is about fields of a hash, <fields> being <length>:<field>,<length>:<field>...
//
//   S  __subkeyspace@<db>__:<key>                <event>|<fields>
//   T  __subkeyevent@<db>__:<event>              <length of key>:<key>|<fields>
//   I  __subkeyspaceitem@<db>__:<key>\n<field>   <event>, one message a field
//   V  __subkeyspaceevent@<db>__:<event>|<key>   <fields>
//
// Events of an ordinary database reach the ordinary port of the node where they arise. Those of a
// whole database come from its primary and carry the number that clients know. They reach the
// single-port subscribers of all nodes that see the database. Engine thread only; borrows the
// engine.
#ifndef SLOTMESH_NODE_ENGINE_KEYSPACE_EVENTS_H_
#define SLOTMESH_NODE_ENGINE_KEYSPACE_EVENTS_H_

#include <cstdint>
#include <string_view>

#include "node/clients/pubsub.h"
#include "node/engine/notify.h"

namespace slotmesh::node {

struct Engine;

class KeyspaceEvents : public NotifyListener {
 public:
  explicit KeyspaceEvents(Engine& engine) : engine_(engine) {}

  void OnEvent(const KeyEvent& event) override;

 private:
  // `number` is the database as the receivers know it.
  void PublishAll(const KeyEvent& event, uint32_t number, const Receivers& receivers);
  // `place` is what stands between a channel's kind and its name.
  void PublishFields(const KeyEvent& event, std::string_view place, const Receivers& receivers);
  void Publish(std::string_view channel, std::string_view message, const Receivers& receivers);

  Engine& engine_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_KEYSPACE_EVENTS_H_
