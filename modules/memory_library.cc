#include "modules/memory_library.h"

#include <elf.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <iterator>

#include "slots/base/strings.h"

// The program's own ELF header. The linker defines this name.
extern "C" const Elf64_Ehdr __ehdr_start;  // NOLINT

namespace slotmesh::modules {
namespace {

// The start of the file. The tables follow it, and one segment maps everything.
struct ElfHeaders {
  Elf64_Ehdr file;
  Elf64_Phdr segments[3];
};

// Returns the table's offset in the file, which is also its address relative to the library.
template <typename Table>
size_t AppendElfTable(const Table& table, std::string* file) {
  constexpr size_t kAlignment = alignof(Elf64_Xword);
  const size_t offset = (file->size() + kAlignment - 1) / kAlignment * kAlignment;
  file->resize(offset);
  file->append(reinterpret_cast<const char*>(table.data()), table.size() * sizeof(table[0]));
  return offset;
}

// REQUIRES: the dynamic section ends the file.
ElfHeaders HeadersOfLibrary(size_t dynamic_offset, size_t file_size) {
  ElfHeaders headers = {
      .file = __ehdr_start,  // It has this machine's byte order and architecture.
      .segments = {{.p_type = PT_LOAD,
                    .p_flags = PF_R | PF_W,
                    .p_filesz = file_size,
                    .p_memsz = file_size,
                    .p_align = static_cast<size_t>(getpagesize())},
                   {.p_type = PT_DYNAMIC,
                    .p_flags = PF_R | PF_W,
                    .p_offset = dynamic_offset,
                    .p_vaddr = dynamic_offset,
                    .p_filesz = file_size - dynamic_offset,
                    .p_memsz = file_size - dynamic_offset},
                   // Without this segment the loader would make all stacks executable.
                   {.p_type = PT_GNU_STACK, .p_flags = PF_R | PF_W}},
  };
  Elf64_Ehdr& file = headers.file;
  file.e_type = ET_DYN;
  file.e_phoff = offsetof(ElfHeaders, segments);
  file.e_phnum = std::size(headers.segments);
  file.e_entry = file.e_shoff = file.e_shnum = file.e_shstrndx = 0;
  return headers;
}

std::string BytesOfLibrary(const MemoryLibrary& library) {
  std::string names(1, '\0');
  const auto add_name = [&names](const std::string& name) {
    const auto offset = static_cast<Elf64_Word>(names.size());
    names.append(name).push_back('\0');
    return offset;
  };
  std::vector<Elf64_Dyn> dynamic;
  if (!library.soname.empty()) dynamic.push_back({DT_SONAME, {add_name(library.soname)}});
  for (const std::string& name : library.needed) dynamic.push_back({DT_NEEDED, {add_name(name)}});

  // The hash table has one bucket. Its chain leads from the last symbol down to the null symbol.
  const auto count = static_cast<Elf64_Word>(library.symbols.size());
  std::vector<Elf64_Word> hash = {1, count + 1, count, STN_UNDEF};
  std::vector<Elf64_Sym> symbols(1);
  for (const auto& [name, address] : library.symbols) {
    hash.push_back(static_cast<Elf64_Word>(symbols.size() - 1));
    symbols.push_back({.st_name = add_name(name),
                       .st_info = ELF64_ST_INFO(STB_GLOBAL, STT_NOTYPE),
                       .st_shndx = SHN_ABS,
                       .st_value = reinterpret_cast<uintptr_t>(address)});
  }

  std::string file(sizeof(ElfHeaders), '\0');
  dynamic.push_back({DT_STRTAB, {AppendElfTable(names, &file)}});
  dynamic.push_back({DT_STRSZ, {names.size()}});
  dynamic.push_back({DT_SYMTAB, {AppendElfTable(symbols, &file)}});
  dynamic.push_back({DT_SYMENT, {sizeof(Elf64_Sym)}});
  dynamic.push_back({DT_HASH, {AppendElfTable(hash, &file)}});
  dynamic.push_back({DT_NULL, {0}});
  const size_t dynamic_offset = AppendElfTable(dynamic, &file);
  const ElfHeaders headers = HeadersOfLibrary(dynamic_offset, file.size());
  std::memcpy(file.data(), &headers, sizeof(headers));
  return file;
}

}  // namespace

int CreateLibraryFile(const MemoryLibrary& library) {
  const int descriptor = memfd_create("module", MFD_CLOEXEC);
  if (descriptor < 0) return -1;
  const std::string bytes = BytesOfLibrary(library);
  if (write(descriptor, bytes.data(), bytes.size()) == std::ssize(bytes) &&
      access(PathOfLibraryFile(descriptor).c_str(), R_OK) == 0) {
    return descriptor;
  }
  close(descriptor);
  return -1;
}

std::string PathOfLibraryFile(int descriptor) {
  // Not /proc/self, which a debugger would resolve to its own descriptors.
  return StrCat("/proc/", getpid(), "/fd/", descriptor);
}

}  // namespace slotmesh::modules
