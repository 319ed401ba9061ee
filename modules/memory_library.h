// A shared library without code, which exists only in memory. It has dependencies, and symbols that
// stand for given addresses. Loading one arranges the order in which the loader searches libraries.
//
// Thread-compatible. It needs /proc, through which the loader opens it. The format is that of the
// System V ABI, chapter "Dynamic Linking".
#ifndef SLOTMESH_MODULES_MEMORY_LIBRARY_H_
#define SLOTMESH_MODULES_MEMORY_LIBRARY_H_

#include <string>
#include <utility>
#include <vector>

namespace slotmesh::modules {

struct MemoryLibrary {
  std::string soname;               // May be empty.
  std::vector<std::string> needed;  // Paths or sonames, in the order of the search.
  std::vector<std::pair<std::string, void*>> symbols;
};

// Returns a descriptor that the caller owns, or -1 if the system refuses or has no /proc. The
// loader identifies a library by its path, so keep the descriptor open while the library is loaded.
int CreateLibraryFile(const MemoryLibrary& library);

// The path for dlopen.
std::string PathOfLibraryFile(int descriptor);

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_MEMORY_LIBRARY_H_
