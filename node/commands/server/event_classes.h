// Keeps the notify-keyspace-events that an application has set on the single port in force on all
// nodes, also on those that start later. Any of them may become the owner of its database.
//
// Each node that has such a value sends it to the others every second, and the newest value wins.
// It therefore lasts as long as one such node runs. Engine thread only; borrows its parts.
#ifndef SLOTMESH_NODE_COMMANDS_SERVER_EVENT_CLASSES_H_
#define SLOTMESH_NODE_COMMANDS_SERVER_EVENT_CLASSES_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "node/config/config_store.h"
#include "node/engine/engine.h"
#include "slots/base/log.h"

namespace slotmesh::node {

class EventClasses {
 public:
  static constexpr std::string_view kDirective = "notify-keyspace-events";
  static constexpr int64_t kRepeatNanos = 1'000'000'000;

  // Answers the requests of other nodes from now on. REQUIRES: cluster mode.
  void Serve(Engine& engine, ConfigStore& settings, Log& log);
  // A client of the single port has set this value here. It is the text as typed, because the
  // directive's own text form omits some classes beside "A".
  void Share(Engine& engine, std::string_view value);
  // Call several times a second.
  void Tick(Engine& engine);

 private:
  std::string value_;
  int64_t set_at_ms_ = 0;  // Wall time. 0 while there is no value.
  int64_t sent_at_ns_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SERVER_EVENT_CLASSES_H_
