// Converts between bytes and the structs without padding that the modules' formats contain. Pure.
#ifndef SLOTMESH_NODE_SKETCHES_PACKED_H_
#define SLOTMESH_NODE_SKETCHES_PACKED_H_

#include <bit>
#include <cstring>
#include <string_view>

namespace slotmesh::node {

static_assert(std::endian::native == std::endian::little);

template <typename T>
std::string_view PackedBytes(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof(T)};
}

// Removes a T from the front of *bytes. Returns false if they are too few.
template <typename T>
bool TakePacked(std::string_view* bytes, T* value) {
  if (bytes->size() < sizeof(T)) return false;
  std::memcpy(value, bytes->data(), sizeof(T));
  bytes->remove_prefix(sizeof(T));
  return true;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_PACKED_H_
