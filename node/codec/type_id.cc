#include "node/codec/type_id.h"

namespace slotmesh::node {

uint64_t TypeId::Of(std::string_view name, int encoding_version) {
  if (name.size() != kNameSize || encoding_version < 0 || encoding_version > kEncodingMax) return 0;
  uint64_t id = 0;
  for (const char character : name) {
    const size_t at = kNameAlphabet.find(character);
    if (at == std::string_view::npos) return 0;
    id = id << kCharacterBits | at;
  }
  return id << kEncodingBits | static_cast<uint64_t>(encoding_version);
}

std::string TypeId::NameOf(uint64_t id) {
  std::string name(kNameSize, ' ');
  uint64_t bits = NameBits(id);
  for (size_t i = kNameSize; i > 0; --i) {
    name[i - 1] = kNameAlphabet[bits & (kNameAlphabet.size() - 1)];
    bits >>= kCharacterBits;
  }
  return name;
}

}  // namespace slotmesh::node
