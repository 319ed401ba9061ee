// The names of modules' data types in RDB files and DUMP payloads. Pure functions.
#ifndef SLOTMESH_NODE_CODEC_TYPE_ID_H_
#define SLOTMESH_NODE_CODEC_TYPE_ID_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace slotmesh::node {

// A character of a name is stored as its position here.
inline constexpr std::string_view kNameAlphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

// The 64 bits by which files name a type: nine characters and the version of its encoding.
class TypeId {
 public:
  static constexpr size_t kNameSize = 9;
  static constexpr int kEncodingMax = 1023;

  // 0 for a name or version that is none.
  static uint64_t Of(std::string_view name, int encoding_version);
  static std::string NameOf(uint64_t id);
  static int EncodingOf(uint64_t id) { return static_cast<int>(id & kEncodingMax); }
  static uint64_t NameBits(uint64_t id) { return id >> kEncodingBits; }

 private:
  static constexpr int kEncodingBits = 10;
  static constexpr int kCharacterBits = 6;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CODEC_TYPE_ID_H_
