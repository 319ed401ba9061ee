// A module's shared library, loaded so that its own libraries win over the server's.
//
// RTLD_DEEPBIND does that, but it also binds the module's free() to libc while libc's strdup()
// allocates from the process's jemalloc. So the module is not opened directly. It is the second
// dependency of an empty library made in memory, whose first dependency is the process's allocator.
// The search order is then: allocator, module, the module's libraries, the server.
#ifndef SLOTMESH_MODULES_LIBRARY_H_
#define SLOTMESH_MODULES_LIBRARY_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"

namespace slotmesh::modules {

class Library {
 public:
  // NOT_FOUND with the dynamic loader's message.
  static absl::StatusOr<std::unique_ptr<Library>> Open(const std::string& path);
  ~Library();
  Library(const Library&) = delete;
  Library& operator=(const Library&) = delete;

  // Null if the module has no such symbol.
  void* Find(const std::string& symbol) const;

 private:
  Library() = default;

  void* handle_ = nullptr;
  int stub_file_ = -1;  // Stays open, because the loader knows the stub by this number.
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_LIBRARY_H_
