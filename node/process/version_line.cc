#include "node/process/version_line.h"

#include "node/commands/server/server.h"
#include "node/config/config.h"
#include "node/process/version.h"
#include "node/stats/memory.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

std::string Line(std::string_view product, std::string_view version) {
  const SourceCommit commit = PackagedCommit();
  return StrCat(product, " server v=", version, " sha=", commit.id, commit.changed ? ":1" : ":0",
                " malloc=", AllocatorName(), " bits=", 8 * sizeof(void*), " build=0");
}

}  // namespace

std::string VersionLine(std::string_view called_as) {
  const std::string_view program = called_as.substr(called_as.rfind('/') + 1);
  const std::string own = StrCat(" (slotmesh ", kVersion, ")");
  if (program.starts_with("redis-server")) {
    return Line("Redis", Config().reported_redis_version) + own;
  }
  if (program.starts_with("valkey-server")) return Line("Valkey", kValkeyVersion) + own;
  return Line("slotmesh", kVersion);
}

}  // namespace slotmesh::node
