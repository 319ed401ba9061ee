#include "node/search/parser/vector_blob.h"

#include <bit>
#include <cmath>
#include <cstdint>
#include <cstring>

namespace slotmesh::node::search {
namespace {

static_assert(std::endian::native == std::endian::little);

// The binary16 of IEEE 754.
struct BlobFloat16 {
  explicit operator float() const {
    const int exponent = bits >> 10 & 0x1f;
    if (exponent == 0x1f) return NAN;  // Infinities too, because the caller refuses both.
    const auto fraction = static_cast<float>(bits & 0x3ff);
    // In units of the smallest subnormal number, 2^-24. A normal number has an implied leading 1.
    const float units =
        exponent == 0 ? fraction : (fraction + 0x400) * static_cast<float>(1 << (exponent - 1));
    return units * ((bits & 0x8000) == 0 ? 0x1p-24f : -0x1p-24f);
  }
  uint16_t bits;
};

// The upper half of a float.
struct BlobBfloat16 {
  explicit operator float() const { return std::bit_cast<float>(uint32_t{bits} << 16); }
  uint16_t bits;
};

// Calls `visit` with a value of the element's type.
template <typename Visit>
auto WithElementType(VectorOptions::Element element, Visit visit) {
  switch (element) {
    case VectorOptions::Element::kFloat32:
      break;
    case VectorOptions::Element::kFloat64:
      return visit(double{});
    case VectorOptions::Element::kFloat16:
      return visit(BlobFloat16{});
    case VectorOptions::Element::kBfloat16:
      return visit(BlobBfloat16{});
    case VectorOptions::Element::kInt8:
      return visit(int8_t{});
    case VectorOptions::Element::kUint8:
      return visit(uint8_t{});
  }
  return visit(float{});
}

}  // namespace

size_t VectorBlobSize(const VectorOptions& options) {
  return options.dimensions *
         WithElementType(options.element, [](auto one) { return sizeof(one); });
}

bool DecodeVector(std::string_view blob, const VectorOptions& options,
                  std::vector<float>* appended) {
  if (blob.size() != VectorBlobSize(options)) return false;
  const size_t before = appended->size();
  appended->resize(before + options.dimensions);
  float* const numbers = appended->data() + before;
  const bool valid = WithElementType(options.element, [blob, numbers](auto element) {
    bool finite = true;
    for (size_t i = 0; i < blob.size() / sizeof(element); ++i) {
      std::memcpy(&element, blob.data() + i * sizeof(element), sizeof(element));
      numbers[i] = static_cast<float>(element);
      finite &= std::isfinite(numbers[i]);
    }
    return finite;
  });
  if (!valid) appended->resize(before);
  return valid;
}

}  // namespace slotmesh::node::search
