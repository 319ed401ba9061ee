#include "modules/elf_symbols.h"

#include <elf.h>

#include <algorithm>
#include <cstring>

namespace slotmesh::modules {
namespace {

// Empty if the range does not lie within the file.
std::string_view RangeOfFile(std::string_view file, uint64_t offset, uint64_t bytes) {
  return offset <= file.size() && bytes <= file.size() - offset ? file.substr(offset, bytes)
                                                                : std::string_view();
}

// Copies the entries, because a damaged file may place them at any alignment.
template <typename Entry>
std::vector<Entry> EntriesOf(std::string_view table) {
  std::vector<Entry> entries(table.size() / sizeof(Entry));
  if (!entries.empty()) std::memcpy(entries.data(), table.data(), entries.size() * sizeof(Entry));
  return entries;
}

std::vector<Elf64_Shdr> SectionsOf(std::string_view file) {
  if (file.size() < sizeof(Elf64_Ehdr) || !file.starts_with(ELFMAG)) return {};
  const Elf64_Ehdr header = EntriesOf<Elf64_Ehdr>(file.substr(0, sizeof(Elf64_Ehdr))).front();
  if (header.e_ident[EI_CLASS] != ELFCLASS64) return {};
  return EntriesOf<Elf64_Shdr>(
      RangeOfFile(file, header.e_shoff, header.e_shnum * sizeof(Elf64_Shdr)));
}

}  // namespace

std::vector<DefinedSymbol> DefinedSymbols(std::string_view file) {
  const std::vector<Elf64_Shdr> sections = SectionsOf(file);
  const auto table = std::find_if(sections.begin(), sections.end(),
                                  [](const Elf64_Shdr& one) { return one.sh_type == SHT_DYNSYM; });
  if (table == sections.end() || table->sh_link >= sections.size()) return {};
  const Elf64_Shdr& strings = sections[table->sh_link];
  const std::string_view names = RangeOfFile(file, strings.sh_offset, strings.sh_size);
  if (!names.ends_with('\0')) return {};

  std::vector<DefinedSymbol> defined;
  const std::string_view entries = RangeOfFile(file, table->sh_offset, table->sh_size);
  for (const Elf64_Sym& symbol : EntriesOf<Elf64_Sym>(entries)) {
    const bool in_section = symbol.st_shndx != SHN_UNDEF && symbol.st_shndx < sections.size();
    if (!in_section || symbol.st_name >= names.size()) continue;
    defined.push_back({.name = &names[symbol.st_name],
                       .bytes = symbol.st_size,
                       .unique = symbol.st_info == ELF64_ST_INFO(STB_GNU_UNIQUE, STT_OBJECT),
                       .zeroed = sections[symbol.st_shndx].sh_type == SHT_NOBITS});
  }
  return defined;
}

}  // namespace slotmesh::modules
