// Where the server writes what happened: one line an event, levels as in redis.conf's loglevel.
//
// Thread-safe. Implemented in node/process; tests collect lines.
#ifndef SLOTMESH_SLOTS_BASE_LOG_H_
#define SLOTMESH_SLOTS_BASE_LOG_H_

#include <cstdint>
#include <mutex>
#include <string_view>

namespace slotmesh {

class Log {
 public:
  enum class Severity : uint8_t { kDebug = 0, kVerbose = 1, kNotice = 2, kWarning = 3 };

  virtual ~Log() = default;
  virtual void Write(Severity severity, std::string_view line) = 0;
  // Blocks other threads' writes until the lock is released. Held across fork(), so that the child
  // does not inherit a log that is locked in the middle of a line.
  virtual std::unique_lock<std::mutex> Pause() { return {}; }

  void Verbose(std::string_view line) { Write(Severity::kVerbose, line); }
  void Notice(std::string_view line) { Write(Severity::kNotice, line); }
  void Warning(std::string_view line) { Write(Severity::kWarning, line); }
};

}  // namespace slotmesh

#endif  // SLOTMESH_SLOTS_BASE_LOG_H_
