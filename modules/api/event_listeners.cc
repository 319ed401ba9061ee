#include "modules/api/event_listeners.h"

#include <algorithm>

namespace slotmesh::modules {

void EventListeners::Subscribe(Module* module, uint64_t event, RedisModuleEventCallback callback) {
  std::erase_if(listeners_,
                [&](const Listener& one) { return one.module == module && one.event == event; });
  if (callback != nullptr) listeners_.push_back({module, event, callback});
}

void EventListeners::Forget(Module& module) {
  std::erase_if(listeners_, [&](const Listener& one) { return one.module == &module; });
}

bool EventListeners::Has(uint64_t event) const {
  return std::any_of(listeners_.begin(), listeners_.end(),
                     [event](const Listener& one) { return one.event == event; });
}

void EventListeners::Fire(uint64_t event, int subevent, void* data, const EventScope& scope) {
  if (!Has(event)) return;
  for (const Listener& listener : std::vector(listeners_)) {
    if (listener.event != event || listener.module == scope.except ||
        std::find(listeners_.begin(), listeners_.end(), listener) == listeners_.end()) {
      continue;
    }
    modules_.CallBack(listener.module, [&](RedisModuleCtx& ctx) {
      ctx.client = scope.client;
      ctx.database = scope.client == nullptr ? scope.database : scope.client->database;
      listener.callback(&ctx, {event & ~kValkeyEvent, kEventDataVersion},
                        static_cast<uint64_t>(subevent), data);
    });
  }
}

}  // namespace slotmesh::modules
