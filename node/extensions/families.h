// The one table of the built-in types that Redis and Valkey provide as modules.
//
// The server and the tool take these types from here, and pass them on in TypeSettings.
// families_test.cc checks what each type must provide. Thread-safe.
#ifndef SLOTMESH_NODE_EXTENSIONS_FAMILIES_H_
#define SLOTMESH_NODE_EXTENSIONS_FAMILIES_H_

#include <vector>

#include "node/commands/timeseries/timeseries.h"
#include "node/engine/extension_family.h"
#include "node/types/type_settings.h"

namespace slotmesh::node {

// Without `label_queries`, which is borrowed, commands such as TS.MGET must not run.
std::vector<ExtensionFamily> ExtensionFamilies(timeseries::LabelQueries* label_queries = nullptr);

// The types of all families, for a reader of files or payloads that has no node.
const ExtensionTypes& AllExtensionTypes();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_EXTENSIONS_FAMILIES_H_
