// The base of Bloom and cuckoo filters, which grow by adding a layer when they are full.
//
// SCANDUMP and LOADCHUNK copy such a filter as a header and then in chunks. A chunk's offset counts
// the bytes of all layers in order. Any bytes are valid in a layer. Thread-compatible.
#ifndef SLOTMESH_NODE_SKETCHES_LAYERED_FILTER_H_
#define SLOTMESH_NODE_SKETCHES_LAYERED_FILTER_H_

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/data/memory_mover.h"
#include "node/records/block_list.h"
#include "node/sketches/sketch.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node {

inline constexpr size_t kFilterLayersMax = 2048;
inline constexpr size_t kFilterChunkBytesMax = 16 << 20;

enum class FilterAdd : uint8_t { kAdded, kPresent, kFull };
enum class ChunkFit : uint8_t { kFits, kBeyondFilter, kBeyondLayer };

template <typename Layer, SketchKind... kKinds>
class LayeredFilter : public Sketch<kKinds...> {
 public:
  using Sketch<kKinds...>::Sketch;

  // From the oldest to the newest. A complete filter has at least one.
  const BlockList<Layer>& layers() const { return layers_; }
  uint64_t LayerBytes() const {
    uint64_t bytes = 0;
    for (const Layer& layer : layers_) bytes += layer.block.size();
    return bytes;
  }

  // Returns no bytes for an offset behind the last layer.
  std::string_view ReadChunk(uint64_t offset) const {
    const size_t index = Seek(&offset);
    if (index == layers_.size()) return "";
    return layers_[index].block.view().substr(offset, kFilterChunkBytesMax);
  }
  // Changes nothing unless the chunk fits.
  ChunkFit WriteChunk(uint64_t offset, std::string_view chunk) {
    const size_t index = Seek(&offset);
    if (index == layers_.size()) return ChunkFit::kBeyondFilter;
    Block& block = layers_[index].block;
    if (chunk.size() > block.size() - offset) return ChunkFit::kBeyondLayer;
    chunk.copy(block.data() + offset, chunk.size());
    return ChunkFit::kFits;
  }

  size_t allocated_bytes() const { return layers_.allocated_bytes(); }
  bool Relocate(MemoryMover& mover, uint64_t* next) { return layers_.Relocate(mover, next); }
  const void* first_needed() const { return &layers_.back(); }

 protected:
  absl::StatusOr<Block> AllocateLayer(double bytes, AdmitBytes admit) const {
    if (layers_.size() == kFilterLayersMax) return SketchLimitError(kFilterLayersMax, "layers");
    RETURN_IF_ERROR(CheckSketchGrowth(LayerBytes(), bytes, admit));
    return Block::Zeroed(static_cast<size_t>(bytes));
  }

  BlockList<Layer> layers_;

 private:
  // Returns the index of the layer that holds *offset, and makes *offset relative to that layer.
  size_t Seek(uint64_t* offset) const {
    size_t index = 0;
    for (; index < layers_.size() && *offset >= layers_[index].block.size(); ++index) {
      *offset -= layers_[index].block.size();
    }
    return index;
  }
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_LAYERED_FILTER_H_
