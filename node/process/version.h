// This build's version and commit.
#ifndef SLOTMESH_NODE_PROCESS_VERSION_H_
#define SLOTMESH_NODE_PROCESS_VERSION_H_

#include <string>
#include <string_view>

namespace slotmesh::node {

extern const std::string_view kVersion;  // Such as "1.4.0".

// The commit from which ./package built this program.
struct SourceCommit {
  bool known() const { return id != "00000000"; }

  std::string id;        // Eight hexadecimal digits. All are 0 unless the program is packaged.
  bool changed = false;  // True if the checkout differed from the commit.
};
SourceCommit PackagedCommit();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_VERSION_H_
