#include "node/data/listpack_repeats.h"

#include <bit>
#include <string_view>

#include "absl/container/fixed_array.h"
#include "node/data/hash.h"

namespace slotmesh::node {

// An open-addressed table of positions needs no allocation for a listpack of the usual size.
bool HasRepeatedText(const ListpackView& listpack, size_t stride, uint64_t hash_seed) {
  constexpr size_t kInlinePlaces = 512;
  absl::FixedArray<ListpackPos, kInlinePlaces> seen(std::bit_ceil(listpack.count() / stride * 3),
                                                    nullptr);
  const size_t mask = seen.size() - 1;
  ListpackText scratch;
  ListpackText other_scratch;
  for (ListpackPos at = listpack.First(); at != nullptr;) {
    const std::string_view text = ListpackView::Get(at).Text(scratch);
    size_t place = HashBytes(text, hash_seed) & mask;
    for (; seen[place] != nullptr; place = (place + 1) & mask) {
      if (ListpackView::Get(seen[place]).Text(other_scratch) == text) return true;
    }
    seen[place] = at;
    for (size_t i = 0; i < stride; ++i) at = listpack.Next(at);
  }
  return false;
}

}  // namespace slotmesh::node
