// The dynamic symbols that a shared library defines, read from its file before it is loaded.
//
// Thread-safe. The format is that of the System V ABI, chapters "Sections" and "Symbol Table", in
// 64 bits and this machine's byte order.
#ifndef SLOTMESH_MODULES_ELF_SYMBOLS_H_
#define SLOTMESH_MODULES_ELF_SYMBOLS_H_

#include <cstdint>
#include <string_view>
#include <vector>

namespace slotmesh::modules {

struct DefinedSymbol {
  std::string_view name;  // Points into the file, where a null byte follows it.
  uint64_t bytes = 0;
  bool unique = false;  // It is a variable with the binding STB_GNU_UNIQUE.
  bool zeroed = false;  // It lies in a section that the loader fills with zeros.
};

// Empty if `file` is no such library, or has no section headers. Skips damaged entries.
std::vector<DefinedSymbol> DefinedSymbols(std::string_view file);

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_ELF_SYMBOLS_H_
