#include "node/json/cbor_parser.h"

#include <bit>
#include <cmath>
#include <cstring>
#include <utility>

#include "node/codec/rdb_reader.h"
#include "node/json/builder.h"
#include "node/json/narrow_float.h"

namespace slotmesh::node::json {
namespace {

enum class Major : uint8_t { kUnsigned, kNegative, kBytes, kText, kArray, kMap, kTag, kSimple };

struct ItemHead {
  Major major = Major::kUnsigned;
  size_t width = 0;  // The bytes of the argument. 0 if the first byte holds it.
  uint64_t argument = 0;
};

// `width` is 2, 4 or 8.
double FloatFromBits(uint64_t bits, size_t width) {
  if (width == 8) return std::bit_cast<double>(bits);
  if (width == 4) return std::bit_cast<float>(static_cast<uint32_t>(bits));
  const int exponent = bits >> 10 & 0x1f;
  const int fraction = bits & 0x3ff;
  if (exponent == 0x1f) return NAN;
  const double size =
      exponent == 0 ? std::ldexp(fraction, -24) : std::ldexp(fraction + 0x400, exponent - 25);
  return bits >> 15 != 0 ? -size : size;
}

// A typed array's tag has the bits 010fsell: float, signed, little-endian, and the width.
struct ElementType {
  static constexpr uint64_t kBfloat16Tag = 65536;  // Redis's own.

  bool is_float() const { return (tag & 0x10) != 0; }
  bool is_signed() const { return (tag & 0x08) != 0; }
  size_t width() const { return tag == kBfloat16Tag ? 2 : size_t{1} << ((tag & 3) + is_float()); }
  bool is_known() const {
    return tag == kBfloat16Tag || (tag >= 64 && tag <= 86 && ((tag & 0x04) != 0 || width() == 1));
  }

  std::optional<Value> Read(const char* element) const {
    uint64_t bits = 0;
    std::memcpy(&bits, element, width());
    if (tag == kBfloat16Tag) return Narrow(FloatFromBits(bits << 16, 4), kBfloat16);
    constexpr FloatFormat kFormats[] = {kFloat16, kFloat32, kFloat64};
    if (is_float()) return Narrow(FloatFromBits(bits, width()), kFormats[tag & 3]);
    if (!is_signed()) return Value::OfInteger(bits);
    const size_t unused = 64 - 8 * width();
    return Value::OfInteger(static_cast<int64_t>(bits << unused) >> unused);
  }

  uint64_t tag;
};

class CborReader {
 public:
  explicit CborReader(std::string_view bytes) : input_(bytes) {}

  std::optional<Value> Read() {
    if (!ReadValue() || !input_.at_end()) return std::nullopt;
    return builder_.Finish();
  }

 private:
  bool ReadHead(ItemHead* head) {
    constexpr int kFirstWidth = 24;
    uint8_t first = 0;
    if (!input_.Byte(&first)) return false;
    const uint8_t info = first & 0x1f;
    head->major = static_cast<Major>(first >> 5);
    head->width = info < kFirstWidth ? 0 : 1 << (info - kFirstWidth);
    head->argument = info < kFirstWidth ? info : 0;
    std::string_view bytes;
    if (head->width > sizeof(head->argument) || !input_.Raw(head->width, &bytes)) return false;
    for (const uint8_t byte : bytes) head->argument = head->argument << 8 | byte;
    return true;
  }

  bool ReadString(Major major, std::string_view* bytes) {
    ItemHead head;
    return ReadHead(&head) && head.major == major && input_.Raw(head.argument, bytes);
  }

  bool ReadValue() {
    ItemHead head;
    std::string_view text;
    if (!ReadHead(&head)) return false;
    switch (head.major) {
      case Major::kUnsigned:
        return Add(Value::OfInteger(head.argument));
      case Major::kNegative:
        return head.argument <= INT64_MAX && Add(Value::OfInteger(-1 - Integer{head.argument}));
      case Major::kText:
        if (!input_.Raw(head.argument, &text)) return false;
        builder_.AddString(text);
        return true;
      case Major::kArray:
      case Major::kMap:
        return ReadContainer(head.major == Major::kMap, head.argument);
      case Major::kTag:
        return ReadTypedArray({head.argument});
      case Major::kSimple:
        return Add(SimpleValue(head));
      case Major::kBytes:
        break;
    }
    return false;
  }

  static std::optional<Value> SimpleValue(const ItemHead& head) {
    constexpr uint64_t kFalse = 20, kTrue = 21, kNull = 22;
    if (head.width > 1) return Narrow(FloatFromBits(head.argument, head.width), kFloat64);
    if (head.argument < kFalse || head.argument > kNull) return std::nullopt;
    return head.argument == kNull ? Value() : Value::OfBoolean(head.argument == kTrue);
  }

  bool ReadContainer(bool is_object, uint64_t count) {
    if (!builder_.Open(is_object)) return false;
    for (std::string_view name; count > 0; --count) {
      if (is_object && !ReadString(Major::kText, &name)) return false;
      if (is_object) builder_.AddName(name);
      if (!ReadValue()) return false;
    }
    builder_.Close();
    return true;
  }

  bool ReadTypedArray(ElementType type) {
    std::string_view bytes;
    if (!type.is_known() || !ReadString(Major::kBytes, &bytes)) return false;
    if (bytes.size() % type.width() != 0 || !builder_.Open(/*is_object=*/false)) return false;
    for (; !bytes.empty(); bytes.remove_prefix(type.width())) {
      if (!Add(type.Read(bytes.data()))) return false;
    }
    builder_.Close();
    return true;
  }

  bool Add(std::optional<Value> scalar) {
    if (!scalar.has_value()) return false;
    builder_.Add(*std::move(scalar));
    return true;
  }

  RdbReader input_;
  Builder builder_;
};

}  // namespace

std::optional<Value> ParseCbor(std::string_view bytes) { return CborReader(bytes).Read(); }

}  // namespace slotmesh::node::json
