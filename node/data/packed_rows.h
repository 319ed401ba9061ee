// PackedRows: an array of rows of 64-bit cells, in one allocation. Each column stores only the
// bytes in which its cells differ.
//
//   header: a base, a shift and a width for each column | rows (2) | allocation (2)
//   row:    the stored bytes of each cell
//
// A cell equals `base ^ (stored << shift)`. So an id of nine digits takes four bytes, and a double
// that holds a Unix time of the last months takes three. A cell that does not fit makes the array
// encode all its rows again.
//
// Thread-compatible. A handle of one pointer, without spare room. Cost: At O(1); Find and changes
// O(n).
#ifndef SLOTMESH_NODE_DATA_PACKED_ROWS_H_
#define SLOTMESH_NODE_DATA_PACKED_ROWS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "node/data/memory_mover.h"

namespace slotmesh::node {

// Exists for one and two columns.
template <size_t kColumns>
class PackedRows {
 public:
  using Row = std::array<uint64_t, kColumns>;
  // It holds the rows of the usual arrays without an allocation.
  using Rows = absl::InlinedVector<Row, 160>;

  static constexpr uint32_t kSizeMax = 1 << 15;
  // With fewer rows, the header takes more than the rows save over a listpack.
  static constexpr uint32_t kWorthwhileSize = 8;

  PackedRows() = default;
  // REQUIRES: at most kSizeMax rows.
  explicit PackedRows(std::span<const Row> rows);
  PackedRows(const PackedRows& other);
  PackedRows(PackedRows&& other) noexcept : header_(std::exchange(other.header_, &kEmpty)) {}
  PackedRows& operator=(PackedRows other) noexcept {
    std::swap(header_, other.header_);
    return *this;
  }
  ~PackedRows();

  // True if two rows have the same first cell. O(n) for up to some hundred rows, then O(n^2).
  static bool HasRepeatedKey(std::span<const Row> rows);

  uint32_t size() const { return header_->size; }
  size_t row_bytes() const { return header_->row_bytes(); }
  // REQUIRES: index < size().
  Row At(uint32_t index) const {
    Row row;
    const uint8_t* cell_end = RowAt(index);
    for (size_t column = 0; column < kColumns; ++column) {
      const size_t width = header_->widths[column];
      cell_end += width;
      row[column] = header_->bases[column] ^ (LoadCell(cell_end, width) << header_->shifts[column]);
    }
    return row;
  }
  void AppendTo(Rows* rows) const;
  // The index of the first row whose first cell is `key`.
  std::optional<uint32_t> Find(uint64_t key) const;

  // REQUIRES: index <= size() < kSizeMax.
  void Insert(uint32_t index, const Row& row);
  // REQUIRES: index < size().
  void Replace(uint32_t index, const Row& row);
  // REQUIRES: index + count <= size().
  void Erase(uint32_t index, uint32_t count = 1);

  // Bytes allocated.
  size_t MemoryUsage() const { return header_->granules * kGranuleBytes; }
  // Defragmentation.
  void Relocate(MemoryMover& mover) {
    if (header_ != &kEmpty) header_ = mover.Move(mutable_header());
  }

 private:
  struct Header {
    size_t row_bytes() const { return kColumns == 1 ? widths[0] : widths[0] + widths.back(); }

    Row bases = {};
    std::array<uint8_t, kColumns> shifts = {};
    std::array<uint8_t, kColumns> widths = {};  // From 1 to 8.
    uint16_t size = 0;
    uint16_t granules = 0;  // The size of the allocation.
  };
  static_assert(kColumns <= 2);
  // The rows begin in the header's padding.
  static constexpr size_t kHeaderBytes = offsetof(Header, granules) + sizeof(uint16_t);
  // Every size class is a multiple of it.
  static constexpr size_t kGranuleBytes = 16;
  // All empty arrays share it.
  static constexpr Header kEmpty = {};

  // Loads the word that ends with the cell. It lies within the allocation, because the header
  // precedes the first cell.
  static uint64_t LoadCell(const uint8_t* cell_end, size_t width) {
    uint64_t word = 0;
    std::memcpy(&word, cell_end - sizeof(word), sizeof(word));
    return word >> (64 - 8 * width);
  }

  const uint8_t* RowAt(uint32_t index) const {
    return reinterpret_cast<const uint8_t*>(header_) + kHeaderBytes + index * row_bytes();
  }
  uint8_t* MutableRowAt(uint32_t index) { return const_cast<uint8_t*>(RowAt(index)); }
  Header* mutable_header() { return const_cast<Header*>(header_); }
  // The bits to store for a cell. Absent if they do not fit the column.
  std::optional<uint64_t> Narrow(size_t column, uint64_t cell) const;
  bool Fits(const Row& row) const;
  // REQUIRES: Fits(row).
  void Store(uint32_t index, const Row& row);
  // Keeps the first rows. REQUIRES: neither size is 0.
  void Resize(uint32_t size);

  const Header* header_ = &kEmpty;
};

extern template class PackedRows<1>;
extern template class PackedRows<2>;

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_PACKED_ROWS_H_
