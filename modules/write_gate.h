// Decides whether a module may change a key or replicate a command now (SAFETY 20 and 60).
//
// Requests are admitted by their declared keys. A module can also write without a request, and to
// any key, so its key handles, Call and Replicate ask here. A slot is closed while it is fenced.
// In a hand-over and without a lease, all slots are closed for Modules::runs_own_work().
//
// A change and its effect must pass or fail together, or the copies would differ. So the first
// change of a closed slot decides for the whole unit of the journal:
//
// - A function with a result refuses the change. The unit's effects in closed slots are dropped.
// - A change through a pointer cannot be refused. It passes with its effect, which aborts a move.
//
// It is too late for that once the commit of a move or a hand-over is proposed, or MIGRATE is
// sending the key. Everything is refused then, and a key that is opened for writing appears absent.
//
// Engine thread, or whoever holds the module lock.
#ifndef SLOTMESH_MODULES_WRITE_GATE_H_
#define SLOTMESH_MODULES_WRITE_GATE_H_

#include <cstdint>
#include <optional>

struct RedisModuleCtx;

namespace slotmesh::modules {

class Modules;

class WriteGate {
 public:
  // Where a write goes.
  struct Place {
    int database;
    int slot;           // A hash slot, or node::kNoSlot for an effect that has no single one.
    bool held = false;  // MIGRATE is sending one of its keys (node::HeldKeys).
  };

  explicit WriteGate(Modules& modules) : modules_(modules) {}

  // Call directly before the change.
  bool AdmitChange(RedisModuleCtx& ctx, Place place);
  // Call before the module gets a pointer through which it may change a value.
  bool AdmitChangeInPlace(RedisModuleCtx& ctx, Place place);
  bool AdmitEffect(RedisModuleCtx& ctx, Place place);
  // True if a key that is open for writing must appear absent.
  bool Hides(const RedisModuleCtx& ctx, Place place);

  // While this is on, all slots are open. A module may add keys for a save and remove them again,
  // and the file would be incomplete without them. Returns the previous value.
  bool set_saving(bool saving);

 private:
  enum class State : uint8_t { kOpen, kClosed, kLeaving };
  enum class Decision : uint8_t { kNone, kAccepted, kRefused };

  State StateOf(const RedisModuleCtx& ctx, Place place);
  // Forgets the decision and the lease of an earlier unit.
  void FollowUnit();
  bool StandsForRefusedChange(int slot);
  State StateForOwnWork(const RedisModuleCtx& ctx, int slot);
  void Refuse(RedisModuleCtx& ctx);

  Modules& modules_;
  bool saving_ = false;
  uint64_t unit_ = 0;  // The next three members belong to this value of Journal::units_begun().
  Decision decision_ = Decision::kNone;
  bool has_open_change_ = false;         // A slot that is not closed was changed.
  std::optional<State> own_work_state_;  // Read once, because a lease can end within a unit.
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_WRITE_GATE_H_
