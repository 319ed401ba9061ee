// The ValueType of vector sets, for vector_set.cc, and how files have them.
//
// To Redis they are values of a module's type (form kModule2). Each item comes behind its kind:
//
//   type id | dimensions | elements | form + M * 256 | parts | [reduced from | matrix]
//   each element: name | [attributes] | vector | how many numbers follow |
//     number of the element | highest level + version * 2^24 |
//     each level: links | room for links | numbers of the linked ones | the farthest of them |
//     norm + scale * 2^32, both as the bits of a float
//   end
//
// "The farthest" is its place among the links, and 2^32 times the bits of its distance. We number
// elements from 1 on.
#ifndef SLOTMESH_NODE_TYPES_VECTOR_SET_TYPE_H_
#define SLOTMESH_NODE_TYPES_VECTOR_SET_TYPE_H_

#include <cstdint>
#include <memory>

#include "node/types/module_form.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

// "vectorset" in version 0, coded as ids of modules' types are.
inline constexpr uint64_t kVectorSetTypeId = 0xbde72da2bb1eb400;

// Parts that a set may have or not, as bits.
inline constexpr uint64_t kHasReduction = 1;
inline constexpr uint64_t kHasAttributes = 2;

inline constexpr uint64_t kNodeVersion = 1;
inline constexpr int kNodeVersionShift = 24;

const ModuleFormType& VectorSetType();
// See ModuleFormType::NewLoader. The loader needs the whole value in one part.
std::unique_ptr<ValueLoader> NewVectorSetLoader();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_VECTOR_SET_TYPE_H_
