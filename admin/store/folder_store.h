// Keeps objects as the files of a folder, which may be on a network file system.
//
// It creates folders without rights for other users. It creates the top folder only for an object
// directly in it, so that a file system that is not mounted causes an error.
#ifndef SLOTMESH_ADMIN_STORE_FOLDER_STORE_H_
#define SLOTMESH_ADMIN_STORE_FOLDER_STORE_H_

#include <memory>
#include <string>

#include "admin/store/object_store.h"

namespace slotmesh::backup {

std::unique_ptr<ObjectStore> OpenFolderStore(std::string folder);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_FOLDER_STORE_H_
