#include "node/cluster/migration/out_stream.h"

#include <algorithm>
#include <utility>

namespace slotmesh::node {

void OutStream::Append(std::string_view bytes, bool live) {
  end_ += bytes.size();
  if (live) live_end_ += bytes.size();
  while (!bytes.empty()) {
    if (chunks_.empty() || chunks_.back().bytes.size() == kStreamChunkBytes) {
      chunks_.emplace_back().bytes.reserve(kStreamChunkBytes);
    }
    Chunk& chunk = chunks_.back();
    const size_t taken = std::min(bytes.size(), kStreamChunkBytes - chunk.bytes.size());
    chunk.bytes += bytes.substr(0, taken);
    if (live) chunk.live += taken;
    bytes.remove_prefix(taken);
  }
}

std::optional<std::string> OutStream::TakeChunk() {
  if (chunks_.empty() || sent_ - acknowledged_ >= kStreamWindowBytes) return std::nullopt;
  Chunk chunk = std::move(chunks_.front());
  chunks_.pop_front();
  sent_ += chunk.bytes.size();
  sent_chunks_.push_back({sent_, chunk.live});
  return std::move(chunk.bytes);
}

bool OutStream::Acknowledge(uint64_t offset) {
  if (offset > sent_ || offset < acknowledged_) return false;
  acknowledged_ = offset;
  for (; !sent_chunks_.empty() && sent_chunks_.front().end <= offset; sent_chunks_.pop_front()) {
    live_acknowledged_ += sent_chunks_.front().live;
  }
  return true;
}

void OutStream::Clear() {
  for (const Chunk& chunk : chunks_) live_end_ -= chunk.live;
  chunks_.clear();
  end_ = sent_;
}

}  // namespace slotmesh::node
