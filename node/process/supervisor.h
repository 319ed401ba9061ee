// Who has started the process and wants to know how it is (supervised): systemd, which gets
// datagrams as sd_notify(3) describes them, or Upstart, for which the process stops once.
//
// Engine thread only. Borrows the log.
#ifndef SLOTMESH_NODE_PROCESS_SUPERVISOR_H_
#define SLOTMESH_NODE_PROCESS_SUPERVISOR_H_

#include <string>
#include <string_view>

#include "node/config/config.h"
#include "slots/base/log.h"

namespace slotmesh::node {

class Supervisor {
 public:
  // Finds out whether there is one. Before there are other threads.
  explicit Supervisor(Supervised wanted);

  // Somebody is there: the process is to stay where it was started, not to become a daemon.
  bool present() const { return kind_ != Supervised::kNo; }
  // "systemd", "upstart" or "no".
  std::string name() const;
  // Says in the log who is there, or who is missing, and from now on what goes wrong.
  void Begin(Log& log);
  // For people (systemctl status). Sent if it is another one than before.
  void SetStatus(std::string_view status);
  // The node serves.
  void TellReady();
  // The process is about to end.
  void TellStopping();

 private:
  void Send(const std::string& state);

  const Supervised wanted_;
  Supervised kind_ = Supervised::kNo;  // Never kAuto.
  std::string socket_;                 // systemd's.
  std::string status_;
  Log* log_ = nullptr;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_SUPERVISOR_H_
