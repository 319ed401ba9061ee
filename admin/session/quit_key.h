// Lets the key q end the program, even while its other threads wait for a server.
//
// A thread reads the terminal without echo and without waiting for a whole line. It restores the
// terminal's mode before the program exits, and before a signal ends or suspends it. It leaves the
// terminal alone while the program runs in the background. Thread-compatible.
#ifndef SLOTMESH_ADMIN_SESSION_QUIT_KEY_H_
#define SLOTMESH_ADMIN_SESSION_QUIT_KEY_H_

#include <termios.h>

#include <optional>
#include <thread>

namespace slotmesh::admin {

class QuitKey {
 public:
  QuitKey() = default;
  QuitKey(const QuitKey&) = delete;
  QuitKey& operator=(const QuitKey&) = delete;
  ~QuitKey();

  // From now on, q exits with code 0. Does nothing unless input and output are terminals.
  // REQUIRES: the program has no other thread yet, because threads inherit the blocked signals.
  void Start();

 private:
  void Listen();
  void TakeTerminal();
  void RestoreTerminal();
  void DeliverSignal();

  int signals_ = -1;                 // A signalfd.
  int stop_ = -1;                    // An eventfd.
  std::optional<termios> original_;  // Set while the terminal's mode is changed.
  std::thread thread_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SESSION_QUIT_KEY_H_
