#include "node/app/version_line.h"

#include "node/app/version.h"
#include "node/commands/server.h"
#include "node/config/config.h"
#include "node/stats/memory.h"
#include "slots/strings.h"

namespace slotmesh::node {
namespace {

// ./package overwrites the zeros in its copy of the program, so a commit causes no rebuild. They
// become the commit's id, and 1 if the checkout had changes.
constexpr std::string_view kCommitStamp = "@(#)commit 00000000:0";

std::string Commit() {
  // Volatile reads keep the compiler from copying the zeros into the code.
  const volatile char* const stamp = kCommitStamp.data();
  std::string commit;
  for (size_t i = kCommitStamp.find(' ') + 1; i < kCommitStamp.size(); ++i) commit += stamp[i];
  return commit;
}

std::string Line(std::string_view product, std::string_view version) {
  return StrCat(product, " server v=", version, " sha=", Commit(), " malloc=", AllocatorName(),
                " bits=", 8 * sizeof(void*), " build=0");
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
