// What the command line touches of the outside, so that tests can stand in for it.
#ifndef SLOTMESH_ADMIN_SESSION_ENVIRONMENT_H_
#define SLOTMESH_ADMIN_SESSION_ENVIRONMENT_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/time/time.h"

namespace slotmesh::admin {

struct CliEnvironment {
  std::function<void(const std::string&)> out;
  std::function<void(const std::string&)> err;
  std::function<std::string()> read_line;  // The user's answer, without its newline; "" at the end.
  // As read_line, but a terminal does not show what the user types. Null: read_line stands in.
  std::function<std::string()> read_hidden_line = nullptr;
  bool in_terminal = false;
  bool out_terminal = false;
  bool in_script = false;  // Another program has started this one, perhaps on its own terminal.
  int width = 80;
  int height = 0;  // Of the terminal. 0 if it is unknown.
  std::function<absl::Time()> now;
  std::function<void(absl::Duration)> sleep;
  // From the first call on, the user's first Ctrl-C (or a SIGTERM) ends nothing: this says whether
  // there was one. The second one ends the program at once.
  std::function<bool()> interrupted;
  // From now on, a Ctrl-C or a SIGTERM that ends the program says what becomes of its change.
  std::function<void()> explain_interrupts = [] {};
  // Lets the key q end the program. A live view calls it before it connects (quit_key.h).
  std::function<void()> quit_on_key = [] {};
  std::function<uint64_t()> random;  // Unpredictable.
  std::function<std::optional<std::string>(const char*)> getenv;
  std::string own_path;  // Of this program's file.
  // Returns the IP addresses of a host name. Null: host names are not resolved.
  std::function<std::vector<std::string>(const std::string&)> resolve;
  // Returns the port to dial for a client port that a member announces, or for a bus port that is
  // only presumed. Tests redirect these to their own ports. Null: no such port is dialled.
  std::function<uint16_t(uint16_t)> port_to_dial;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SESSION_ENVIRONMENT_H_
