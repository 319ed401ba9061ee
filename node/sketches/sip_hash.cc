#include "node/sketches/sip_hash.h"

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "node/data/murmur_hash.h"

namespace slotmesh::node {
namespace {

class SipState {
 public:
  SipState(uint64_t key0, uint64_t key1)
      : v0_(key0 ^ 0x736f6d6570736575),
        v1_(key1 ^ 0x646f72616e646f6d),
        v2_(key0 ^ 0x6c7967656e657261),
        v3_(key1 ^ 0x7465646279746573) {}

  void Absorb(uint64_t word) {
    v3_ ^= word;
    Round();
    v0_ ^= word;
  }
  uint64_t Finish() {
    v2_ ^= 0xff;
    for (int i = 0; i < 3; ++i) Round();
    return v0_ ^ v1_ ^ v2_ ^ v3_;
  }

 private:
  void Round() {
    v0_ += v1_;
    v2_ += v3_;
    v1_ = std::rotl(v1_, 13) ^ v0_;
    v3_ = std::rotl(v3_, 16) ^ v2_;
    v0_ = std::rotl(v0_, 32) + v3_;
    v2_ += v1_;
    v1_ = std::rotl(v1_, 17) ^ v2_;
    v3_ = std::rotl(v3_, 21) ^ v0_;
    v2_ = std::rotl(v2_, 32);
  }

  uint64_t v0_, v1_, v2_, v3_;
};

}  // namespace

uint64_t SipHashOfSlice(std::string_view key, std::string_view bytes) {
  SipState state(LoadLittleEndian<uint64_t>(key.data()),
                 LoadLittleEndian<uint64_t>(key.data() + 8));
  uint64_t last = (8 + bytes.size()) << 56;
  state.Absorb(bytes.size());
  for (; bytes.size() >= 8; bytes.remove_prefix(8))
    state.Absorb(LoadLittleEndian<uint64_t>(bytes.data()));
  for (size_t i = 0; i < bytes.size(); ++i)
    last |= uint64_t{static_cast<uint8_t>(bytes[i])} << 8 * i;
  state.Absorb(last);
  return state.Finish();
}

}  // namespace slotmesh::node
