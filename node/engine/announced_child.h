// Tells modules that a child process has begun, and on destruction that it has ended.
//
// A module may suspend its threads at fork() until it gets the second event, so every fork needs
// one of these. Engine thread only. Borrows the engine.
#ifndef SLOTMESH_NODE_ENGINE_ANNOUNCED_CHILD_H_
#define SLOTMESH_NODE_ENGINE_ANNOUNCED_CHILD_H_

#include "node/engine/engine.h"
#include "node/engine/server_observer.h"

namespace slotmesh::node {

class AnnouncedChild {
 public:
  explicit AnnouncedChild(const Engine& engine) : engine_(engine) {
    Tell(engine_, &ServerObserver::OnSnapshot, true);
  }
  ~AnnouncedChild() { Tell(engine_, &ServerObserver::OnSnapshot, false); }
  AnnouncedChild(const AnnouncedChild&) = delete;
  AnnouncedChild& operator=(const AnnouncedChild&) = delete;

 private:
  const Engine& engine_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_ANNOUNCED_CHILD_H_
