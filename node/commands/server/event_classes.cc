#include "node/commands/server/event_classes.h"

#include <algorithm>

#include "node/engine/all_nodes.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

void EventClasses::Serve(Engine& engine, ConfigStore& settings, Log& log) {
  const auto apply = [&settings, &log](std::string_view value) {
    const absl::Status status = settings.Set({kDirective, value});
    if (status.ok()) return;
    log.Warning(StrCat("Ignoring a setting from another node: ", ToStd(status.message())));
  };
  // The request of protocol 3 is the value. Both answers are empty.
  engine.all_nodes->Serve(Topic::kNotifyClasses, [apply](const AllNodes::Caller&, Args request) {
    if (request.size() == 1) apply(request[0]);
    return AllNodes::Answer();
  });
  // The request is the time at which the value was set, and the value.
  engine.all_nodes->Serve(
      Topic::kEventClasses, [this, apply](const AllNodes::Caller&, Args request) {
        const int64_t set_at_ms = request.size() == 2 ? ParseInt64(request[0]).value_or(0) : 0;
        if (set_at_ms > set_at_ms_ ||
            (set_at_ms != 0 && set_at_ms == set_at_ms_ && request[1] > value_)) {
          set_at_ms_ = set_at_ms;
          value_ = request[1];
          apply(value_);
        }
        return AllNodes::Answer();
      });
}

// The time rises even if this node's clock is behind that of the last setter.
void EventClasses::Share(Engine& engine, std::string_view value) {
  value_ = value;
  set_at_ms_ = std::max(engine.now_ms - 1, std::min(set_at_ms_, INT64_MAX - 1)) + 1;
  engine.all_nodes->Call(Topic::kNotifyClasses, {value_});
  engine.all_nodes->Call(Topic::kEventClasses, {StrCat(set_at_ms_), value_});
}

void EventClasses::Tick(Engine& engine) {
  if (set_at_ms_ == 0 || engine.turn_ns - sent_at_ns_ < kRepeatNanos) return;
  sent_at_ns_ = engine.turn_ns;
  engine.all_nodes->Call(Topic::kEventClasses, {StrCat(set_at_ms_), value_});
}

}  // namespace slotmesh::node
