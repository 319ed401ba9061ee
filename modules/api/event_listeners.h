// Which modules have subscribed to which server events. Engine thread only.
#ifndef SLOTMESH_MODULES_API_EVENT_LISTENERS_H_
#define SLOTMESH_MODULES_API_EVENT_LISTENERS_H_

#include <cstdint>
#include <vector>

#include "modules/context.h"
#include "modules/modules.h"

namespace slotmesh::modules {

// The version of every event's data.
inline constexpr uint64_t kEventDataVersion = 1;

// Redis and Valkey number the events after REDISMODULE_EVENT_KEY differently. Inside the server
// Valkey's have this bit.
inline constexpr uint64_t kValkeyEvent = uint64_t{1} << 32;

// The context that an event's callbacks get, and the module that is not called.
struct EventScope {
  node::Client* client = nullptr;
  int database = 0;  // Selected if there is no client.
  const Module* except = nullptr;
};

class EventListeners : public ModulePart {
 public:
  explicit EventListeners(Modules& modules) : modules_(modules) {}

  // Replaces the module's callback for the event. A null callback unsubscribes.
  void Subscribe(Module* module, uint64_t event, RedisModuleEventCallback callback);
  void Forget(Module& module) override;

  bool Has(uint64_t event) const;
  // A module that unsubscribes meanwhile is not called. One that subscribes gets the next event.
  void Fire(uint64_t event, int subevent, void* data, const EventScope& scope = {});

 private:
  struct Listener {
    bool operator==(const Listener&) const = default;

    Module* module = nullptr;
    uint64_t event = 0;
    RedisModuleEventCallback callback = nullptr;
  };

  Modules& modules_;
  std::vector<Listener> listeners_;
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_API_EVENT_LISTENERS_H_
