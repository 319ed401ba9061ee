#include "node/search/indexes/stored_graph.h"

#include <algorithm>

namespace slotmesh::node::search {
namespace {

constexpr uint8_t kStoredGraphVersion = 1;
constexpr size_t kGraphPieceBytes = 64 << 10;
constexpr size_t kPieceChecksumBytes = 4;

struct PieceHeader {
  std::string_view name;
  uint32_t nodes = 0;  // Of the whole graph.
  uint32_t first = 0;  // The number of the piece's first node.
};

std::optional<PieceHeader> ReadPieceHeader(slots::Reader& reader) {
  uint8_t version = 0;
  reader(version);
  if (version != kStoredGraphVersion) return std::nullopt;
  PieceHeader header{.name = reader.GetBlob(reader.left())};
  reader(header.nodes, header.first);
  return reader.ok() ? std::optional(header) : std::nullopt;
}

}  // namespace

std::string GraphName(int database, const Definition& definition, const Field& field) {
  const VectorOptions& options = field.vector;
  slots::Writer writer;
  writer.PutVarint(database);
  writer(definition.name, field.name, options.dimensions, static_cast<uint8_t>(options.metric),
         options.links, options.ef_construction);
  return writer.Take();
}

uint64_t FingerprintOf(const VectorShape& shape, const VectorView& vector) {
  return slots::Checksum({vector.bytes, shape.plain_bytes()});
}

std::vector<StoredGraph> GroupPieces(std::vector<std::string> pieces) {
  std::vector<StoredGraph> graphs;
  for (std::string& piece : pieces) {
    slots::Reader reader(piece);
    const std::optional<PieceHeader> header = ReadPieceHeader(reader);
    if (!header) continue;
    if (header->first == 0) graphs.push_back({std::string(header->name), header->nodes});
    if (graphs.empty() || graphs.back().name != header->name) continue;
    graphs.back().bytes += piece.size();
    graphs.back().pieces.push_back(std::move(piece));
  }
  return graphs;
}

std::optional<std::string> GraphWriter::WriteNode(const VectorGraph& graph) {
  if (piece_.bytes().empty())
    piece_(kStoredGraphVersion, name_, static_cast<uint32_t>(graph.size()), nodes_);
  const uint32_t number = nodes_++;
  const VectorNode& node = graph.at(number);
  piece_.PutFixed64(FingerprintOf(graph.shape(), node.vector()));
  piece_.PutVarint(node.level());
  for (int level = 0; level <= node.level(); ++level) {
    const auto links = node.links(graph.shape(), level);
    piece_.PutVarint(std::ranges::count_if(links, [number](uint32_t to) { return to < number; }));
    for (const uint32_t to : links) {
      if (to < number) piece_.PutVarint(to);
    }
  }
  if (piece_.bytes().size() < kGraphPieceBytes && nodes_ < graph.size()) return std::nullopt;
  piece_.PutChecksum();
  return std::exchange(piece_, {}).Take();
}

bool GraphReader::OpenNextPiece() {
  if (pieces_ == graph_.pieces.size()) return false;
  const std::string_view piece = graph_.pieces[pieces_++];
  const std::string_view content = piece.substr(0, piece.size() - kPieceChecksumBytes);
  const uint32_t checksum = slots::Reader(piece.substr(content.size())).GetFixed32();
  if (checksum != static_cast<uint32_t>(slots::Checksum(content))) return false;
  rest_ = slots::Reader(content);
  const std::optional<PieceHeader> header = ReadPieceHeader(rest_);
  return header && header->nodes == graph_.nodes && header->first == nodes_;
}

bool GraphReader::ReadNode(Node* node) {
  if (rest_.left() == 0 && !OpenNextPiece()) return false;
  node->fingerprint = rest_.GetFixed64();
  const uint64_t top = rest_.GetVarint();
  if (top > VectorShape::kLevelMax) return false;
  node->level = static_cast<int>(top);
  node->links.clear();
  for (int level = 0; level <= node->level; ++level) {
    for (uint64_t left = rest_.GetVarint(); left > 0; --left) {
      const uint64_t to = rest_.GetVarint();
      if (!rest_.ok() || to >= nodes_) return false;
      node->links.push_back({level, static_cast<uint32_t>(to)});
    }
  }
  ++nodes_;
  return rest_.ok();
}

}  // namespace slotmesh::node::search
