#include "node/replication/backlog.h"

#include <algorithm>

#include "slots/base/check.h"

namespace slotmesh::node {

void Backlog::Restart(uint64_t offset) {
  blocks_.clear();
  begin_ = end_ = offset;
}

void Backlog::Append(std::string_view bytes) {
  while (!bytes.empty()) {
    const size_t filled = size() % kBlockBytes;
    // With its counter in the same allocation, a block would fall into the next size class.
    if (filled == 0) blocks_.emplace_back(std::make_unique_for_overwrite<Block>());
    const size_t part = bytes.copy(blocks_.back()->data() + filled, kBlockBytes - filled);
    end_ += part;
    bytes.remove_prefix(part);
  }
}

std::string_view Backlog::Read(uint64_t offset) const {
  CHECK(begin_ <= offset && offset <= end_);
  if (offset == end_) return {};
  const uint64_t position = offset - begin_;
  const std::string_view block(blocks_[position / kBlockBytes]->data(), kBlockBytes);
  return block.substr(position % kBlockBytes, end_ - offset);
}

Backlog::Piece Backlog::Share(uint64_t offset) const {
  const std::string_view bytes = Read(offset);
  if (bytes.empty()) return {};
  return {blocks_[(offset - begin_) / kBlockBytes], bytes};
}

void Backlog::Trim(uint64_t needed, size_t keep) {
  while (!blocks_.empty()) {
    const size_t first = std::min(size(), kBlockBytes);
    if (size() - first < keep || begin_ + first > needed) return;
    blocks_.pop_front();
    begin_ += first;
  }
}

}  // namespace slotmesh::node
