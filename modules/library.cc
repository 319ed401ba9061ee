#include "modules/library.h"

#include <dlfcn.h>
#include <link.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstddef>
#include <cstring>

#include "slots/strings.h"

namespace slotmesh::modules {
namespace {

// A shared object without code or symbols. Its string table follows it.
struct Stub {
  ElfW(Ehdr) header;
  ElfW(Phdr) segments[3];
  ElfW(Dyn) dynamic[8];
  ElfW(Sym) null_symbol;
  uint32_t hash[4];
};

std::string StubBytes(const Dl_info& allocator, const std::string& module) {
  const std::string first = allocator.dli_fname;
  const std::string names = '\0' + first + '\0' + module + '\0';
  const size_t size = sizeof(Stub) + names.size();
  constexpr size_t kDynamic = offsetof(Stub, dynamic);
  Stub stub = {
      // The allocator's header has this machine's class, byte order and architecture.
      .header = *static_cast<const ElfW(Ehdr)*>(allocator.dli_fbase),
      .segments = {{.p_type = PT_LOAD,
                    .p_flags = PF_R | PF_W,
                    .p_filesz = size,
                    .p_memsz = size,
                    .p_align = static_cast<size_t>(getpagesize())},
                   {.p_type = PT_DYNAMIC,
                    .p_flags = PF_R | PF_W,
                    .p_offset = kDynamic,
                    .p_vaddr = kDynamic,
                    .p_filesz = sizeof(Stub::dynamic),
                    .p_memsz = sizeof(Stub::dynamic)},
                   // Without this segment the loader would make all stacks executable.
                   {.p_type = PT_GNU_STACK, .p_flags = PF_R | PF_W}},
      .dynamic = {{DT_NEEDED, {1}},
                  {DT_NEEDED, {first.size() + 2}},
                  {DT_STRTAB, {sizeof(Stub)}},
                  {DT_STRSZ, {names.size()}},
                  {DT_SYMTAB, {offsetof(Stub, null_symbol)}},
                  {DT_SYMENT, {sizeof(Stub::null_symbol)}},
                  {DT_HASH, {offsetof(Stub, hash)}},
                  {DT_NULL, {0}}},
      .hash = {1, 1, 0, 0},  // One bucket and one chain, both empty.
  };
  stub.header.e_phoff = offsetof(Stub, segments);
  stub.header.e_phnum = std::size(stub.segments);
  stub.header.e_entry = stub.header.e_shoff = stub.header.e_shnum = stub.header.e_shstrndx = 0;
  return std::string(reinterpret_cast<const char*>(&stub), sizeof(stub)) + names;
}

// The path of the stub, which *file holds. Empty under a sanitizer, which refuses RTLD_DEEPBIND,
// and on a system without /proc.
std::string WriteStub(const std::string& module, int* file) {
  Dl_info allocator;
  if (dlsym(RTLD_DEFAULT, "__sanitizer_get_allocated_size") != nullptr ||
      dladdr(dlsym(RTLD_DEFAULT, "malloc"), &allocator) == 0) {
    return "";
  }
  const std::string bytes = StubBytes(allocator, module);
  *file = memfd_create("module", MFD_CLOEXEC);
  // Not /proc/self, which a debugger would resolve to its own descriptors.
  const std::string path = StrCat("/proc/", getpid(), "/fd/", *file);
  const bool written = *file >= 0 &&
                       write(*file, bytes.data(), bytes.size()) == std::ssize(bytes) &&
                       access(path.c_str(), R_OK) == 0;
  return written ? path : "";
}

}  // namespace

absl::StatusOr<std::unique_ptr<Library>> Library::Open(const std::string& path) {
  std::unique_ptr<Library> library(new Library);
  const std::string stub = WriteStub(path, &library->stub_file_);
  library->handle_ = stub.empty() ? dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL)
                                  : dlopen(stub.c_str(), RTLD_NOW | RTLD_LOCAL | RTLD_DEEPBIND);
  if (library->handle_ == nullptr) return absl::NotFoundError(dlerror());
  return library;
}

Library::~Library() {
  if (handle_ != nullptr) dlclose(handle_);
  if (stub_file_ >= 0) close(stub_file_);
}

void* Library::Find(const std::string& symbol) const { return dlsym(handle_, symbol.c_str()); }

}  // namespace slotmesh::modules
