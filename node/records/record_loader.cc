#include "node/records/record_loader.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "node/codec/module_items.h"

namespace slotmesh::node {

RecordLoader::~RecordLoader() {
  if (value_ != nullptr) value_->type()->Free(value_);
}

bool RecordLoader::Add(RdbReader& part) {
  while (!complete_ && !part.at_end()) {
    if (value_ != nullptr) {
      complete_ = ItemReader(part).End();
      return complete_;
    }
    if (!ReadField(part, fields_[fields_read_])) return false;
    if (missing_bytes_ > 0 || ++fields_read_ < fields_.size()) continue;
    if (!(this->*step_)()) return part.Fail("a value that is inconsistent or exceeds a limit");
  }
  return true;
}

bool RecordLoader::ReadField(RdbReader& part, Field field) {
  if (auto* number = std::get_if<uint64_t*>(&field)) return ItemReader(part).Unsigned(*number);
  if (auto* number = std::get_if<double*>(&field)) return ItemReader(part).Double(*number);
  return ReadStringPiece(part, std::get<Block*>(field));
}

// The block is allocated once, when a fraction of the string has arrived. A block that grew by
// doubling would copy half of a huge string in one call.
bool RecordLoader::ReadStringPiece(RdbReader& part, Block* block) {
  constexpr uint64_t kTrustedBytesPerByte = 256;
  if (missing_bytes_ == 0) *block = Block();
  std::string scratch;
  std::string_view piece;
  if (!ItemReader(part).StringPiece(&piece, &scratch, &missing_bytes_)) return false;
  if (block->size() == 0) {
    const uint64_t arrived = staged_.size() + piece.size();
    if (arrived + missing_bytes_ > kStringBytesMax) return part.Fail("a value that is too large");
    if (missing_bytes_ > arrived * kTrustedBytesPerByte) {
      staged_ += piece;
      return true;
    }
    absl::StatusOr<Block> whole = Block::Zeroed(arrived + missing_bytes_);
    if (!whole.ok()) return part.Fail("a value that does not fit into memory");
    *block = *std::move(whole);
    staged_.copy(block->data(), staged_.size());
    staged_.clear();
  }
  piece.copy(block->data() + (block->size() - missing_bytes_ - piece.size()), piece.size());
  return true;
}

}  // namespace slotmesh::node
