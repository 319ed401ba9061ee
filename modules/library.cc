#include "modules/library.h"

#include <dlfcn.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/types/span.h"
#include "modules/elf_symbols.h"
#include "modules/memory_library.h"
#include "node/persist/mapped_file.h"
#include "slots/base/strings.h"

namespace slotmesh::modules {
namespace {

// Without operator new, which a module may define. node/app/exports.lds has the same list.
constexpr const char* kAllocatorFunctions[] = {
    "aligned_alloc", "calloc",         "free",    "malloc", "malloc_usable_size",
    "memalign",      "posix_memalign", "realloc", "valloc"};
// Debian's static libraries make the linker copy such an object into the program. The original in
// libstdc++ is then never initialised, so a module must get the program's.
constexpr const char* kStandardStreams[] = {"_ZSt3cin", "_ZSt4cerr", "_ZSt4clog", "_ZSt4cout"};
// std::locale::classic(). A module that defines it exports a libstdc++ of its own.
constexpr std::string_view kClassicLocale = "_ZNSt6locale7classicEv";

bool IsLibraryLoaded(const std::string& soname) {
  void* const handle = dlopen(soname.c_str(), RTLD_NOW | RTLD_NOLOAD);
  if (handle != nullptr) dlclose(handle);
  return handle != nullptr;
}

// Returns the library's path. It and its descriptor stay for good, because code that outlives its
// module is bound to it.
std::optional<std::string> LoadForGood(const MemoryLibrary& library) {
  const int file = CreateLibraryFile(library);
  if (file < 0) return std::nullopt;
  std::string path = PathOfLibraryFile(file);
  if (dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL) != nullptr) return path;
  close(file);
  return std::nullopt;
}

// Loads a library with these symbols of the process, once, and returns `soname`.
std::optional<std::string> ShareSymbols(const std::string& soname,
                                        absl::Span<const char* const> names) {
  if (IsLibraryLoaded(soname)) return soname;
  MemoryLibrary library = {.soname = soname};
  for (const char* name : names) library.symbols.emplace_back(name, dlsym(RTLD_DEFAULT, name));
  return LoadForGood(library).has_value() ? std::optional(soname) : std::nullopt;
}

// Loads a library with fresh storage for each unique variable that the process has too. These are
// mostly the indexes of locale facets, which each libstdc++ assigns anew. The other unique symbols
// are constants. The storage, about a kilobyte, is never freed.
std::optional<std::string> SeparateVariables(absl::Span<const DefinedSymbol> symbols) {
  MemoryLibrary library;
  for (const DefinedSymbol& symbol : symbols) {
    if (!symbol.unique || !symbol.zeroed) continue;
    const std::string name(symbol.name);
    if (dlsym(RTLD_DEFAULT, name.c_str()) == nullptr) continue;
    library.symbols.emplace_back(name, std::calloc(1, symbol.bytes));
  }
  return LoadForGood(library);
}

// Returns the name of the library that holds the libstdc++ state for the module at `path`.
std::optional<std::string> LoadCppState(const std::string& path) {
  const absl::StatusOr<node::MappedFile> file = node::MappedFile::Open(path);
  const std::vector<DefinedSymbol> symbols = DefinedSymbols(file.ok() ? file->bytes() : "");
  const bool has_own = std::any_of(symbols.begin(), symbols.end(), [](const DefinedSymbol& symbol) {
    return symbol.name == kClassicLocale;
  });
  return has_own ? SeparateVariables(symbols) : ShareSymbols("slotmesh-streams", kStandardStreams);
}

// Returns the stub's descriptor, or -1 if the system cannot load libraries from memory.
int CreateStub(const std::string& path) {
  const std::optional<std::string> allocator =
      ShareSymbols("slotmesh-allocator", kAllocatorFunctions);
  if (!allocator.has_value()) return -1;
  const std::optional<std::string> cpp_state = LoadCppState(path);
  if (!cpp_state.has_value()) return -1;
  return CreateLibraryFile({.needed = {*allocator, *cpp_state, path}});
}

absl::Status LoaderError(std::string_view message) {
  const bool too_old = message.contains(": version `");
  constexpr std::string_view kAdvice =
      ". If the module ships a newer copy of that library, start the node with LD_PRELOAD set to "
      "that file.";
  return absl::NotFoundError(StrCat(message, too_old ? kAdvice : ""));
}

}  // namespace

absl::StatusOr<std::unique_ptr<Library>> Library::Open(const std::string& path) {
  // A sanitizer refuses RTLD_DEEPBIND.
  const bool sanitized = dlsym(RTLD_DEFAULT, "__sanitizer_get_allocated_size") != nullptr;
  std::unique_ptr<Library> library(new Library);
  if (!sanitized) library->stub_file_ = CreateStub(path);
  library->handle_ = library->stub_file_ < 0
                         ? dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL)
                         : dlopen(PathOfLibraryFile(library->stub_file_).c_str(),
                                  RTLD_NOW | RTLD_LOCAL | RTLD_DEEPBIND);
  if (library->handle_ == nullptr) return LoaderError(dlerror());
  return library;
}

Library::~Library() {
  if (handle_ != nullptr) dlclose(handle_);
  if (stub_file_ >= 0) close(stub_file_);
}

void* Library::Find(const std::string& symbol) const { return dlsym(handle_, symbol.c_str()); }

}  // namespace slotmesh::modules
