#include "node/commands/vector_sets/vector_words.h"

#include <cmath>
#include <cstring>
#include <optional>

namespace slotmesh::node {
namespace {

std::vector<float> FromBytes(std::string_view bytes) {
  const size_t size = bytes.size() / sizeof(float);
  if (bytes.size() % sizeof(float) != 0 || size > VectorShape::kDimensionsMax) return {};
  std::vector<float> vector(size);
  if (size > 0) std::memcpy(vector.data(), bytes.data(), bytes.size());
  return vector;
}

std::vector<float> FromWords(Args words) {
  std::vector<float> vector;
  vector.reserve(words.size());
  for (const std::string_view word : words) {
    const std::optional<double> number = ParseDouble(word);
    if (!number) return {};
    vector.push_back(static_cast<float>(*number));
  }
  return vector;
}

// So is its length.
bool IsFinite(absl::Span<const float> vector) {
  float squares = 0;
  for (const float number : vector) squares += number * number;
  return std::isfinite(squares);
}

}  // namespace

std::vector<float> ParseVector(Args args, size_t* at) {
  if (*at + 1 >= args.size()) return {};
  const std::string_view format = args[*at];
  std::vector<float> vector;
  if (EqualsIgnoreCase(format, "FP32")) {
    vector = FromBytes(args[*at + 1]);
    *at += 2;
  } else if (EqualsIgnoreCase(format, "VALUES")) {
    const std::optional<int64_t> size = ParseInt64(args[*at + 1]);
    *at += 2;
    if (!size || *size < 1 || *size > VectorShape::kDimensionsMax ||
        static_cast<size_t>(*size) > args.size() - *at) {
      return {};
    }
    vector = FromWords(args.subspan(*at, *size));
    *at += *size;
  }
  if (!IsFinite(vector)) return {};
  return vector;
}

}  // namespace slotmesh::node
