// The frames of AllNodes, as bytes on the bus's pub/sub channel. They exist since protocol 3.
//
//   request       7 or 8, 1, ticket, topic, words
//   answer        7, 2, ticket, words
//   map request   7, 3, version       the receiver reports its map once that is as new
//   map report    7, 4, version
//
// A first byte of 8 marks an urgent request, which a node answers even while a script keeps it
// busy. Numbers are varints, and a topic is one byte. Words have their count before them, and each
// word its length. A version is the log's id as a word, the generation and the sequence. Pure
// functions; damaged bytes decode to nothing.
#ifndef SLOTMESH_NODE_CLUSTER_ALL_NODES_FRAMES_H_
#define SLOTMESH_NODE_CLUSTER_ALL_NODES_FRAMES_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/engine/all_nodes.h"
#include "slots/slot_map.h"

namespace slotmesh::node::all_nodes {

inline constexpr uint32_t kSince = 3;

// The words of a decoded frame point into its bytes.
struct RequestFrame {
  uint64_t ticket = 0;
  Topic topic = Topic::kPublish;  // May be a topic that only a later release knows.
  std::vector<std::string_view> words;
};
struct AnswerFrame {
  uint64_t ticket = 0;
  std::vector<std::string_view> words;
};
struct MapRequestFrame {
  slots::MapVersion version;
};
struct MapReportFrame {
  slots::MapVersion version;
};
using Frame = std::variant<RequestFrame, AnswerFrame, MapRequestFrame, MapReportFrame>;

constexpr bool IsUrgent(Topic topic) { return topic == Topic::kScriptKill; }

// These two look at the first byte only, which differs for the other users of the channel.
bool IsFrame(std::string_view bytes);
bool IsUrgentFrame(std::string_view bytes);

std::string Encode(const Frame& frame);
std::optional<Frame> Decode(std::string_view bytes);

}  // namespace slotmesh::node::all_nodes

#endif  // SLOTMESH_NODE_CLUSTER_ALL_NODES_FRAMES_H_
