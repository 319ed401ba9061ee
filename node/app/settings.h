// Makes settings take effect that are more than a field somebody reads: at start, and when CONFIG
// SET changes them.
//
// Engine thread only. Borrows all; the store must not be changed once they are gone.
#ifndef SLOTMESH_NODE_APP_SETTINGS_H_
#define SLOTMESH_NODE_APP_SETTINGS_H_

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "node/config/config_store.h"
#include "node/engine/engine.h"
#include "node/net/server.h"
#include "node/process/oom_score.h"
#include "node/tls/tls.h"
#include "slots/base/log.h"

namespace slotmesh::node {

class Settings {
 public:
  Settings(ConfigStore& store, Engine& engine, Tls& tls, Server& server, Log& log)
      : store_(store), engine_(engine), tls_(tls), server_(server), log_(log) {}

  // Once, before the node serves. Warns of directives that have no effect. An error names what
  // makes a start impossible.
  absl::Status Begin();
  // From the timer.
  void Tick() { ReloadTls(); }
  // The engine is a replica's now, or a primary's.
  void FollowRole() { SetOomScore().IgnoreError(); }
  // Call in a forked child. With oom-score-adj, the kernel then kills the child before the node.
  void FollowFork();
  // `loaded` runs whenever the node has loaded its TLS files again.
  void set_on_tls_loaded(std::function<void()> loaded) { on_tls_loaded_ = std::move(loaded); }

 private:
  // Each logs its warning now, and again when CONFIG SET gives cause for it.
  void WarnOfInert();
  void WarnOfBusTls();
  absl::Status CheckCpuLists() const;
  void FollowTls();
  absl::Status ApplyTls(const Config& config);
  // If its files have changed (tls-auto-reload-interval).
  void ReloadTls();
  void FollowPorts();
  void FollowProcess();
  absl::Status SetOomScore();

  ConfigStore& store_;
  Engine& engine_;
  Tls& tls_;
  Server& server_;
  Log& log_;
  std::string tls_files_;  // As TLS has them (DescribeTlsFiles).
  int64_t tls_files_looked_at_s_ = 0;
  std::function<void()> on_tls_loaded_ = [] {};
  OomScore oom_score_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_SETTINGS_H_
