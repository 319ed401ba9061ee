// A module's shared library, loaded so that its own libraries win over the server's.
//
// The server links gRPC, Protobuf and Abseil statically and hides them (node/app/exports.lds). No
// flag of dlopen could hide shared ones: glibc binds each STB_GNU_UNIQUE symbol to its first
// definition in the process, and loads one library for each soname. dlmopen lifts both rules, but
// gives the module a second libc, whose pthread keys collide with the first one's and whose fork
// handlers never run.
//
// RTLD_DEEPBIND hides the server's other shared libraries. But it would also bind the module's
// free() to libc, while libc's strdup() allocates from the server's jemalloc. So the module is
// opened as a dependency of an empty library, the stub, after a library that names the server's
// allocator. The search order is then: allocator, module, the module's libraries, the server.
//
// A second library before the module decides whose libstdc++ state it uses. A module that links
// libstdc++ statically gets variables of its own there, so their lookup never meets a unique
// symbol.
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
