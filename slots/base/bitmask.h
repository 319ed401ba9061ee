// The operations of an enum whose values are sets of bits. Pure functions.
//
// An enum gets them by a declaration in its own namespace, which needs no definition:
//
//   std::true_type IsBitmask(Flag);
#ifndef SLOTMESH_SLOTS_BASE_BITMASK_H_
#define SLOTMESH_SLOTS_BASE_BITMASK_H_

#include <concepts>
#include <type_traits>

namespace slotmesh {

template <typename Enum>
concept Bitmask = std::is_enum_v<Enum> && requires(Enum value) {
  { IsBitmask(value) } -> std::same_as<std::true_type>;
};

template <Bitmask Enum>
constexpr Enum operator|(Enum a, Enum b) {
  using Bits = std::underlying_type_t<Enum>;
  return static_cast<Enum>(static_cast<Bits>(a) | static_cast<Bits>(b));
}

template <Bitmask Enum>
constexpr Enum operator&(Enum a, Enum b) {
  using Bits = std::underlying_type_t<Enum>;
  return static_cast<Enum>(static_cast<Bits>(a) & static_cast<Bits>(b));
}

template <Bitmask Enum>
constexpr bool Has(Enum set, Enum any_of) {
  return (set & any_of) != Enum{};
}

}  // namespace slotmesh

#endif  // SLOTMESH_SLOTS_BASE_BITMASK_H_
