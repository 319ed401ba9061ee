#include "modules/library.h"

#include <dlfcn.h>
#include <unistd.h>

#include "modules/memory_library.h"

namespace slotmesh::modules {
namespace {

constexpr char kAllocatorSoname[] = "slotmesh-allocator";
// Without operator new, which a module may define. node/app/exports.lds has the same list.
constexpr const char* kAllocatorFunctions[] = {
    "aligned_alloc", "calloc",         "free",    "malloc", "malloc_usable_size",
    "memalign",      "posix_memalign", "realloc", "valloc"};
// Debian's static libraries make the linker copy such an object into the program. The original in
// libstdc++ is then never initialised, so a module must get the program's.
constexpr const char* kStandardStreams[] = {"_ZSt3cin", "_ZSt4cerr", "_ZSt4clog", "_ZSt4cout"};

bool IsLibraryLoaded(const char* soname) {
  void* const handle = dlopen(soname, RTLD_NOW | RTLD_NOLOAD);
  if (handle != nullptr) dlclose(handle);
  return handle != nullptr;
}

// Loads a library with the process's allocator and streams, once. It and its descriptor stay for
// good, because libraries that outlive their module are bound to it.
bool LoadAllocatorLibrary() {
  if (IsLibraryLoaded(kAllocatorSoname)) return true;
  MemoryLibrary allocator = {.soname = kAllocatorSoname};
  for (const char* name : kAllocatorFunctions) {
    allocator.symbols.emplace_back(name, dlsym(RTLD_DEFAULT, name));
  }
  for (const char* name : kStandardStreams) {
    allocator.symbols.emplace_back(name, dlsym(RTLD_DEFAULT, name));
  }
  const int file = CreateLibraryFile(allocator);
  if (file < 0) return false;
  if (dlopen(PathOfLibraryFile(file).c_str(), RTLD_NOW | RTLD_LOCAL) != nullptr) return true;
  close(file);
  return false;
}

}  // namespace

absl::StatusOr<std::unique_ptr<Library>> Library::Open(const std::string& path) {
  // A sanitizer refuses RTLD_DEEPBIND.
  const bool sanitized = dlsym(RTLD_DEFAULT, "__sanitizer_get_allocated_size") != nullptr;
  std::unique_ptr<Library> library(new Library);
  if (!sanitized && LoadAllocatorLibrary()) {
    library->stub_file_ = CreateLibraryFile({.needed = {kAllocatorSoname, path}});
  }
  library->handle_ = library->stub_file_ < 0
                         ? dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL)
                         : dlopen(PathOfLibraryFile(library->stub_file_).c_str(),
                                  RTLD_NOW | RTLD_LOCAL | RTLD_DEEPBIND);
  if (library->handle_ == nullptr) return absl::NotFoundError(dlerror());
  return library;
}

Library::~Library() {
  if (handle_ != nullptr) dlclose(handle_);
  if (stub_file_ >= 0) close(stub_file_);
}

void* Library::Find(const std::string& symbol) const { return dlsym(handle_, symbol.c_str()); }

}  // namespace slotmesh::modules
