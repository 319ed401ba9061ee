#include "node/app/version.h"

namespace slotmesh::node {
namespace {

// The version is stored once, behind the marker of what(1). `strings` finds it in a program or a
// core file, and the test of mixed versions changes it in a copy of the program.
constexpr std::string_view kStamp = "@(#)slotmesh 0.1.0";

}  // namespace

constexpr std::string_view kVersion = kStamp.substr(kStamp.find(' ') + 1);

}  // namespace slotmesh::node
