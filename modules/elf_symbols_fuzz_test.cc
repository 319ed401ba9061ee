// Reads arbitrary bytes as a shared library. Each name must lie within them, before a null byte.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "modules/elf_symbols.h"
#include "slots/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view file(reinterpret_cast<const char*>(data), size);
  for (const slotmesh::modules::DefinedSymbol& symbol : slotmesh::modules::DefinedSymbols(file)) {
    CHECK(symbol.name.begin() >= file.begin() && symbol.name.end() < file.end());
    CHECK(*symbol.name.end() == '\0');
  }
  return 0;
}
