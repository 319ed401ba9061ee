#include "node/codec/lzf.h"

#include <cstddef>
#include <cstdint>
#include <cstring>

namespace slotmesh::node {
namespace {

constexpr size_t kLiteralsMax = 32;
constexpr size_t kLongRun = 7;
constexpr size_t kRunStep = 8;

// Appends `length` bytes that repeat the output from `distance` bytes back. `room` is the space at
// `to`. Bytes behind the run may be overwritten. Most runs are too short for wider loops to pay.
inline void RepeatOutput(char* to, size_t distance, size_t length, size_t room) {
  const char* const from = to - distance;
  if (distance >= kRunStep && length + kRunStep <= room) [[likely]] {
#pragma GCC novector
    for (size_t i = 0; i < length; i += kRunStep) std::memcpy(to + i, from + i, kRunStep);
  } else if (distance == 1) {
    std::memset(to, *from, length);
  } else {
#pragma GCC novector
    for (size_t i = 0; i < length; ++i) to[i] = from[i];
  }
}

}  // namespace

bool ExpandLzf(std::string_view packed, std::span<char> out) {
  const auto* in = reinterpret_cast<const uint8_t*>(packed.data());
  const uint8_t* const in_end = in + packed.size();
  size_t written = 0;
  while (in != in_end) {
    const size_t head = *in++;
    const auto left = static_cast<size_t>(in_end - in);
    const size_t room = out.size() - written;
    char* const to = out.data() + written;
    const size_t kind = head / kLiteralsMax;
    if (kind == 0) {
      const size_t length = head + 1;
      if (left >= kLiteralsMax && room >= kLiteralsMax) [[likely]] {
        std::memcpy(to, in, kLiteralsMax);
      } else if (length <= left && length <= room) {
        std::memcpy(to, in, length);
      } else {
        return false;
      }
      in += length;
      written += length;
      continue;
    }
    if (left < (kind == kLongRun ? 2 : 1)) return false;
    const size_t length = kind + 2 + (kind == kLongRun ? *in++ : 0);
    const size_t distance = (head % kLiteralsMax << 8 | *in++) + 1;
    if (distance > written || length > room) return false;
    RepeatOutput(to, distance, length, room);
    written += length;
  }
  return written == out.size();
}

}  // namespace slotmesh::node
