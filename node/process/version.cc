#include "node/process/version.h"

namespace slotmesh::node {
namespace {

// The version is stored once, behind the marker of what(1). `strings` finds it in a program or a
// core file, and the test of mixed versions changes it in a copy of the program.
constexpr std::string_view kStamp = "@(#)slotmesh 0.3.0";

// ./package overwrites the zeros in its copies of the programs, so a commit causes no rebuild. They
// become the commit's id, and 1 if the checkout had changes.
constexpr std::string_view kCommitStamp = "@(#)commit 00000000:0";

}  // namespace

constexpr std::string_view kVersion = kStamp.substr(kStamp.find(' ') + 1);

SourceCommit PackagedCommit() {
  // Volatile reads keep the compiler from copying the zeros into the code.
  const volatile char* const stamp = kCommitStamp.data();
  SourceCommit commit = {.changed = stamp[kCommitStamp.size() - 1] == '1'};
  for (size_t i = kCommitStamp.find(' ') + 1; i < kCommitStamp.find(':'); ++i) {
    commit.id += stamp[i];
  }
  return commit;
}

}  // namespace slotmesh::node
