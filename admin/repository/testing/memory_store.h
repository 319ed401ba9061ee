// An ObjectStore in memory. A test changes its objects behind the back of its users, and makes its
// requests fail. Single-threaded.
#ifndef SLOTMESH_ADMIN_REPOSITORY_TESTING_MEMORY_STORE_H_
#define SLOTMESH_ADMIN_REPOSITORY_TESTING_MEMORY_STORE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "admin/repository/repository.h"

namespace slotmesh::backup {

struct MemoryStore {
  // The repository borrows this store. See Repository::Open for `new_id`.
  absl::StatusOr<Repository> Open(const std::string& new_id = "");

  // As in S3, a name that ends with a slash makes a folder appear, and is no object in it.
  std::map<std::string, std::string> objects;
  // Decides whether a request fails. A write asks again after it has taken effect.
  std::function<bool()> fails = [] { return false; };
  uint64_t requests = 0;  // As S3 would count them.
};

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_TESTING_MEMORY_STORE_H_
