#include "node/data/packed_rows.h"

#include <algorithm>
#include <bit>
#include <bitset>
#include <cstdlib>
#include <new>

#include "node/data/reallocate.h"
#include "node/data/size_class.h"
#include "slots/base/check.h"

#ifdef __SSE2__
#include <emmintrin.h>
#endif

namespace slotmesh::node {

static_assert(std::endian::native == std::endian::little);

template <size_t kColumns>
PackedRows<kColumns>::PackedRows(std::span<const Row> rows) {
  if (rows.empty()) return;
  CHECK_LE(rows.size(), kSizeMax);
  Header header = {.bases = rows[0], .size = static_cast<uint16_t>(rows.size())};
  for (size_t column = 0; column < kColumns; ++column) {
    uint64_t differing = 0;
    for (const Row& row : rows) differing |= row[column] ^ header.bases[column];
    const int shift = differing == 0 ? 0 : std::countr_zero(differing);
    const int width = std::max(1, (static_cast<int>(std::bit_width(differing >> shift)) + 7) / 8);
    const int spare_bits = 8 * width - static_cast<int>(std::bit_width(differing >> shift));
    // Later cells may differ in lower or in higher bits, so each side gets half of the spare ones.
    header.shifts[column] = static_cast<uint8_t>(std::max(0, shift - (spare_bits + 1) / 2));
    header.widths[column] = static_cast<uint8_t>(width);
  }
  const size_t bytes = RoundToSizeClass(kHeaderBytes + rows.size() * header.row_bytes());
  header.granules = static_cast<uint16_t>(bytes / kGranuleBytes);
  void* const memory = std::malloc(bytes);
  CHECK(memory != nullptr);
  header_ = new (memory) Header(header);
  // A whole word is faster to store than a few bytes. The next cells overwrite its excess.
  uint8_t* out = MutableRowAt(0);
  const uint8_t* const last_word = RowAt(header.size) - sizeof(uint64_t);
  uint32_t index = 0;
  for (; out + header.row_bytes() <= last_word; ++index) {
    for (size_t column = 0; column < kColumns; ++column) {
      const uint64_t stored = (rows[index][column] ^ header.bases[column]) >> header.shifts[column];
      std::memcpy(out, &stored, sizeof(stored));
      out += header.widths[column];
    }
  }
  for (; index < header.size; ++index) Store(index, rows[index]);
}

template <size_t kColumns>
PackedRows<kColumns>::PackedRows(const PackedRows& other) {
  if (other.size() == 0) return;
  void* const memory = std::malloc(other.MemoryUsage());
  CHECK(memory != nullptr);
  header_ = static_cast<Header*>(std::memcpy(memory, other.header_, other.MemoryUsage()));
}

template <size_t kColumns>
PackedRows<kColumns>::~PackedRows() {
  if (header_ != &kEmpty) std::free(mutable_header());
}

template <size_t kColumns>
bool PackedRows<kColumns>::HasRepeatedKey(std::span<const Row> rows) {
  // Only a key whose bit is already set needs a search.
  constexpr int kFilterShift = 12;
  constexpr uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;
  std::bitset<size_t{1} << kFilterShift> filter;
  for (size_t i = 0; i < rows.size(); ++i) {
    auto bit = filter[rows[i][0] * kGoldenRatio >> (64 - kFilterShift)];
    const auto has_key = [&](const Row& earlier) { return earlier[0] == rows[i][0]; };
    if (bit && std::ranges::any_of(rows.first(i), has_key)) return true;
    bit = true;
  }
  return false;
}

template <size_t kColumns>
void PackedRows<kColumns>::AppendTo(Rows* rows) const {
  const size_t old_size = rows->size();
  rows->resize(old_size + size());
  Row* __restrict const added = rows->data() + old_size;
  for (uint32_t index = 0; index < size(); ++index) added[index] = At(index);
}

template <size_t kColumns>
inline std::optional<uint64_t> PackedRows<kColumns>::Narrow(size_t column, uint64_t cell) const {
  const uint64_t differing = cell ^ header_->bases[column];
  const uint64_t mask = UINT64_MAX >> (64 - 8 * header_->widths[column]);
  const uint64_t stored = differing >> header_->shifts[column] & mask;
  if (stored << header_->shifts[column] != differing) return std::nullopt;
  return stored;
}

template <size_t kColumns>
std::optional<uint32_t> PackedRows<kColumns>::Find(uint64_t key) const {
  if (size() == 0) return std::nullopt;
  const std::optional<uint64_t> stored = Narrow(0, key);
  if (!stored.has_value()) return std::nullopt;
  const size_t width = header_->widths[0];
  const auto is_key = [&](uint32_t index) {
    return LoadCell(RowAt(index) + width, width) == *stored;
  };
#ifdef __SSE2__
  // Searches the whole allocation, 16 bytes at a time, for the first two bytes of the cell.
  const auto* const blocks = reinterpret_cast<const __m128i*>(header_);
  const size_t end = kHeaderBytes + size() * row_bytes();
  const __m128i first = _mm_set1_epi8(static_cast<char>(*stored));
  const __m128i second = _mm_set1_epi8(static_cast<char>(*stored >> 8));
  // The byte behind a block's last one is not known yet.
  const uint32_t any_second = width == 1 ? 0xffff : 0x8000;
  for (size_t block = 0; block * sizeof(__m128i) < end; ++block) {
    const __m128i bytes = _mm_loadu_si128(blocks + block);
    uint32_t starts = _mm_movemask_epi8(_mm_cmpeq_epi8(bytes, first)) &
                      (_mm_movemask_epi8(_mm_cmpeq_epi8(bytes, second)) >> 1 | any_second);
    for (; starts != 0; starts &= starts - 1) {
      // A start within the header wraps around to an index beyond the rows.
      const auto offset =
          static_cast<uint32_t>(block * sizeof(__m128i) + std::countr_zero(starts) - kHeaderBytes);
      const uint32_t index = offset / static_cast<uint32_t>(row_bytes());
      if (index < size() && is_key(index)) return index;
    }
  }
#else
  for (uint32_t index = 0; index < size(); ++index) {
    if (is_key(index)) return index;
  }
#endif
  return std::nullopt;
}

template <size_t kColumns>
bool PackedRows<kColumns>::Fits(const Row& row) const {
  return size() > 0 && Narrow(0, row[0]).has_value() &&
         Narrow(kColumns - 1, row.back()).has_value();
}

template <size_t kColumns>
void PackedRows<kColumns>::Store(uint32_t index, const Row& row) {
  uint8_t* out = MutableRowAt(index);
  for (size_t column = 0; column < kColumns; ++column) {
    uint64_t stored = (row[column] ^ header_->bases[column]) >> header_->shifts[column];
    for (size_t left = header_->widths[column]; left > 0; --left, stored >>= 8)
      *out++ = static_cast<uint8_t>(stored);
  }
}

template <size_t kColumns>
void PackedRows<kColumns>::Resize(uint32_t size) {
  const size_t bytes = RoundToSizeClass(kHeaderBytes + size * row_bytes());
  if (bytes != MemoryUsage()) {
    header_ = static_cast<Header*>(Reallocate(mutable_header(), MemoryUsage(), bytes));
    CHECK(header_ != nullptr);
    mutable_header()->granules = static_cast<uint16_t>(bytes / kGranuleBytes);
  }
  mutable_header()->size = static_cast<uint16_t>(size);
}

template <size_t kColumns>
void PackedRows<kColumns>::Insert(uint32_t index, const Row& row) {
  CHECK_LT(size(), kSizeMax);
  if (!Fits(row)) {
    Rows rows;
    AppendTo(&rows);
    rows.insert(rows.begin() + index, row);
    *this = PackedRows(rows);
    return;
  }
  const size_t bytes_behind = (size() - index) * row_bytes();
  Resize(size() + 1);
  if (bytes_behind > 0) std::memmove(MutableRowAt(index + 1), RowAt(index), bytes_behind);
  Store(index, row);
}

template <size_t kColumns>
void PackedRows<kColumns>::Replace(uint32_t index, const Row& row) {
  if (Fits(row)) return Store(index, row);
  Erase(index);
  Insert(index, row);
}

template <size_t kColumns>
void PackedRows<kColumns>::Erase(uint32_t index, uint32_t count) {
  if (count == size()) {
    *this = PackedRows();
    return;
  }
  std::memmove(MutableRowAt(index), RowAt(index + count), (size() - index - count) * row_bytes());
  Resize(size() - count);
}

template class PackedRows<1>;
template class PackedRows<2>;

}  // namespace slotmesh::node
