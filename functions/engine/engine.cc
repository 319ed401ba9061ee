#include "functions/engine/engine.h"

#include <algorithm>

#include "slots/base/strings.h"

namespace slotmesh::functions {

ScriptEngine* FindEngine(std::string_view name, absl::Span<ScriptEngine* const> engines) {
  const auto found = std::find_if(engines.begin(), engines.end(), [&](const ScriptEngine* engine) {
    return EqualsIgnoreCase(engine->name(), name);
  });
  return found == engines.end() ? nullptr : *found;
}

void ServeOthers(const Host& host, const CallRequest& request) {
  node::Engine& engine = host.engine;
  // Clients cannot be told BUSY for a script that runs in a slot move's staging area.
  if (&request.command.engine() != &engine) return;
  node::ScriptRun& run = request.run;
  if (!std::exchange(run.busy, true)) {
    host.log.Warning(StrCat("Slow script detected: still in execution after ",
                            engine.config.busy_reply_threshold,
                            " milliseconds. You can try killing the script using the ",
                            run.eval ? "SCRIPT KILL" : "FUNCTION KILL",
                            " command. Script name is: ", request.name, "."));
  }
  if (!host.serve_others) return;
  // Time stands still for the script, not for the others.
  const int64_t now_ms = engine.now_ms;
  const int64_t turn_ns = engine.turn_ns;
  host.serve_others();
  engine.now_ms = now_ms;
  engine.turn_ns = turn_ns;
}

}  // namespace slotmesh::functions
