// A command that a module runs (RM_Call): by which rules, and why it was refused.
//
// Made by the caller, which gives it to Dispatcher::ExecuteForModule. A plain value.
#ifndef SLOTMESH_NODE_DISPATCH_MODULE_CALL_H_
#define SLOTMESH_NODE_DISPATCH_MODULE_CALL_H_

#include <functional>
#include <optional>

#include "node/engine/refusal.h"
#include "node/engine/script_run.h"
#include "node/journal/journal.h"

namespace slotmesh::node {

struct ModuleCall {
  // Of the script in which a module's language runs it: what that may do holds for it, too.
  ScriptRun* script = nullptr;
  bool script_rules = false;    // What a script may not call, and when a script may not write.
  bool respect_memory = false;  // maxmemory holds for it.
  bool no_writes = false;
  // Nothing may change the keyspace now: scripts do not run, either.
  bool no_effects = false;
  bool check_access = false;  // As the client's user.
  bool obeys_routing = true;  // False: what comes from a primary or a file goes anywhere.
  bool dry_run = false;       // Only the checks.
  Audience audience = Audience::kNobody;  // Who hears of its effects.
  bool measure_memory = false;  // On a thread of the module's own: no request has looked before.
  bool redis_wording = false;   // The module expects Redis 8's error texts where Valkey's differ.
  // Decides about a write to the slot, which may be kNoSlot. Null admits all writes.
  std::function<bool(int slot)> admit_write = nullptr;

  std::optional<RefusalCode> refusal;  // Output. Empty if the command passed the checks.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DISPATCH_MODULE_CALL_H_
