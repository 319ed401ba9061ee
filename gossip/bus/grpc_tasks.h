// Runs gRPC's deferred tasks on one thread.
//
// gRPC 1.51 gives its EventEngine only short tasks, such as the retry of a failed connection. Its
// own engine keeps a thread for each core for them, up to 32, and one more for timers.
//
// Thread-safe. Tasks run one at a time, in the order of their due times.
#ifndef SLOTMESH_GOSSIP_BUS_GRPC_TASKS_H_
#define SLOTMESH_GOSSIP_BUS_GRPC_TASKS_H_

#include <grpcpp/version_info.h>

// The interface is experimental, and changes with gRPC's version. Other versions keep their engine.
#if GRPC_CPP_VERSION_MAJOR == 1 && GRPC_CPP_VERSION_MINOR == 51
#define SLOTMESH_HAS_TASK_ENGINE

#include <grpc/event_engine/event_engine.h>

#include <memory>

namespace slotmesh::bus {

// Returns an engine that supports Run, RunAfter and Cancel. gRPC 1.51 does its I/O elsewhere.
// The destructor discards the tasks that are not due. A task may destroy the engine.
std::unique_ptr<grpc_event_engine::experimental::EventEngine> MakeTaskEngine();

}  // namespace slotmesh::bus

#endif  // gRPC 1.51

#endif  // SLOTMESH_GOSSIP_BUS_GRPC_TASKS_H_
