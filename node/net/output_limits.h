// Applies client-output-buffer-limit to one client. Engine thread only.
#ifndef SLOTMESH_NODE_NET_OUTPUT_LIMITS_H_
#define SLOTMESH_NODE_NET_OUTPUT_LIMITS_H_

#include <cstdint>
#include <string>

#include "node/clients/client.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

class OutputLimits {
 public:
  // In bytes; 0 means none.
  static uint64_t Hard(const Engine& engine, const Client& client);
  static bool PastHard(const Engine& engine, const Client& client);
  // Also checks the soft limit, and the fixed limit for clients that have yet to log in. The soft
  // limit's time starts at the first call that finds the client above it.
  bool PastAny(const Engine& engine, const Client& client);
  // Names the limit that the client has passed, for the log.
  static std::string Describe(const Engine& engine, const Client& client);

 private:
  int64_t over_soft_since_ms_ = 0;  // 0 while the client is below the soft limit.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_OUTPUT_LIMITS_H_
