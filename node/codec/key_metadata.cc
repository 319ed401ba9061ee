#include "node/codec/key_metadata.h"

#include <cstdint>
#include <string>
#include <string_view>

#include "node/codec/type_id.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr int kFlagBits = 3;
constexpr int kVersionMax = 31;
constexpr uint32_t kMayBeSkipped = 1;
constexpr int kNameShift = 8;
constexpr int kNameCharacters = 4;
constexpr int kCharacterBits = 6;

// How an item of what a module has written follows.
enum class Item : uint64_t {
  kEnd = 0,
  kSigned = 1,
  kUnsigned = 2,
  kFloat = 3,
  kDouble = 4,
  kString = 5
};

bool SkipItems(RdbReader& reader) {
  while (true) {
    uint64_t kind;
    uint64_t number;
    std::string_view raw;
    std::string scratch;
    if (!reader.Length(&kind)) return false;
    bool read = false;
    switch (static_cast<Item>(kind)) {
      case Item::kEnd:
        return true;
      case Item::kSigned:
      case Item::kUnsigned:
        read = reader.Length(&number);
        break;
      case Item::kFloat:
        read = reader.Raw(sizeof(float), &raw);
        break;
      case Item::kDouble:
        read = reader.Raw(sizeof(double), &raw);
        break;
      case Item::kString:
        read = reader.String(&raw, &scratch);
        break;
    }
    if (!read) return reader.status().ok() ? reader.Fail("metadata of a key is malformed") : false;
  }
}

}  // namespace

std::optional<MetadataClass> MetadataClass::Of(std::string_view name, int version, uint64_t flags) {
  if (name.size() != kNameCharacters || version < 0 || version > kVersionMax) return std::nullopt;
  uint32_t characters = 0;
  for (const char character : name) {
    const size_t at = kNameAlphabet.find(character);
    if (at == std::string_view::npos) return std::nullopt;
    characters = characters << kCharacterBits | static_cast<uint32_t>(at);
  }
  return MetadataClass{characters << kNameShift | static_cast<uint32_t>(version) << kFlagBits |
                       static_cast<uint32_t>(flags & kMayBeSkipped)};
}

std::string MetadataClass::name() const {
  std::string name;
  for (int i = kNameCharacters - 1; i >= 0; --i) {
    name.push_back(
        kNameAlphabet[(bits >> (kNameShift + i * kCharacterBits)) % kNameAlphabet.size()]);
  }
  return name;
}

int MetadataClass::version() const { return static_cast<int>(bits >> kFlagBits) & kVersionMax; }

absl::Status SkipMetadataItems(RdbReader& reader) {
  return SkipItems(reader) ? absl::OkStatus() : reader.status();
}

absl::Status DropMetadataItems(RdbReader& reader, MetadataClass of) {
  if ((of.bits & kMayBeSkipped) != 0) return SkipMetadataItems(reader);
  return absl::UnimplementedError(StrCat("a key has metadata of class '", of.name(),
                                         "', which only the module that wrote it can read"));
}

absl::Status ReadKeyMetadata(RdbReader& reader,
                             absl::FunctionRef<absl::Status(MetadataClass)> read_class) {
  uint64_t classes;
  if (!reader.Length(&classes)) return reader.status();
  if (classes > kMetadataClassesMax) {
    return absl::DataLossError("a key has metadata of too many classes");
  }
  while (classes-- > 0) {
    std::string_view raw;
    if (!reader.Raw(sizeof(uint32_t), &raw)) return reader.status();
    uint32_t encoded = 0;
    for (size_t i = 0; i < raw.size(); ++i) {
      encoded |= uint32_t{static_cast<uint8_t>(raw[i])} << (8 * i);
    }
    RETURN_IF_ERROR(read_class({encoded}));
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::node
