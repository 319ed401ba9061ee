#include "node/cluster/all_nodes/frames.h"

#include <utility>

#include "node/cluster/link/little_endian.h"
#include "node/cluster/link/pubsub_tag.h"
#include "slots/base/varint.h"

namespace slotmesh::node::all_nodes {
namespace {

constexpr char kOrdinary = ByteOf(PubSubTag::kAllNodes);
constexpr char kUrgent = ByteOf(PubSubTag::kAllNodesUrgent);

constexpr char kRequest = 1;
constexpr char kAnswer = 2;
constexpr char kMapRequest = 3;
constexpr char kMapReport = 4;

void AppendWords(std::string* out, const std::vector<std::string_view>& words) {
  AppendVarint(out, words.size());
  for (const std::string_view word : words) AppendBytes(out, word);
}

// The words must fill `bytes` exactly.
std::optional<std::vector<std::string_view>> ReadWords(std::string_view bytes) {
  const std::optional<uint64_t> count = TakeVarint(&bytes);
  if (!count || *count > bytes.size()) return std::nullopt;
  std::vector<std::string_view> words;
  words.reserve(*count);
  while (words.size() < *count) {
    const std::optional<std::string_view> word = TakeBytes(&bytes);
    if (!word) return std::nullopt;
    words.push_back(*word);
  }
  if (!bytes.empty()) return std::nullopt;
  return words;
}

std::string EncodeVersion(char kind, const slots::MapVersion& version) {
  std::string out{kOrdinary, kind};
  AppendBytes(&out, version.log.bytes());
  AppendVarint(&out, version.generation);
  AppendVarint(&out, version.sequence);
  return out;
}

std::optional<slots::MapVersion> ReadVersion(std::string_view bytes) {
  const std::optional<std::string_view> log = TakeBytes(&bytes);
  if (!log || log->size() != slots::LogId::kHexLength / 2) return std::nullopt;
  const std::optional<uint64_t> generation = TakeVarint(&bytes);
  const std::optional<uint64_t> sequence = TakeVarint(&bytes);
  if (!generation || !sequence || !bytes.empty()) return std::nullopt;
  return slots::MapVersion{slots::LogId::FromBytes(*log), *generation, *sequence};
}

std::string EncodeOne(const RequestFrame& frame) {
  std::string out{IsUrgent(frame.topic) ? kUrgent : kOrdinary, kRequest};
  AppendVarint(&out, frame.ticket);
  out += static_cast<char>(frame.topic);
  AppendWords(&out, frame.words);
  return out;
}

std::string EncodeOne(const AnswerFrame& frame) {
  std::string out{kOrdinary, kAnswer};
  AppendVarint(&out, frame.ticket);
  AppendWords(&out, frame.words);
  return out;
}

std::string EncodeOne(const MapRequestFrame& frame) {
  return EncodeVersion(kMapRequest, frame.version);
}

std::string EncodeOne(const MapReportFrame& frame) {
  return EncodeVersion(kMapReport, frame.version);
}

std::optional<Frame> DecodeRequest(std::string_view bytes, bool urgent) {
  const std::optional<uint64_t> ticket = TakeVarint(&bytes);
  if (!ticket || bytes.empty()) return std::nullopt;
  const auto topic = static_cast<Topic>(bytes[0]);
  // No other topic may run in the middle of a script.
  if (urgent != IsUrgent(topic)) return std::nullopt;
  std::optional<std::vector<std::string_view>> words = ReadWords(bytes.substr(1));
  if (!words) return std::nullopt;
  return RequestFrame{*ticket, topic, *std::move(words)};
}

std::optional<Frame> DecodeAnswer(std::string_view bytes) {
  const std::optional<uint64_t> ticket = TakeVarint(&bytes);
  if (!ticket) return std::nullopt;
  std::optional<std::vector<std::string_view>> words = ReadWords(bytes);
  if (!words) return std::nullopt;
  return AnswerFrame{*ticket, *std::move(words)};
}

}  // namespace

bool IsUrgentFrame(std::string_view bytes) { return bytes.starts_with(kUrgent); }

bool IsFrame(std::string_view bytes) {
  return bytes.starts_with(kOrdinary) || IsUrgentFrame(bytes);
}

std::string Encode(const Frame& frame) {
  return std::visit([](const auto& one) { return EncodeOne(one); }, frame);
}

std::optional<Frame> Decode(std::string_view bytes) {
  if (!IsFrame(bytes) || bytes.size() < 2) return std::nullopt;
  const bool urgent = IsUrgentFrame(bytes);
  const char kind = bytes[1];
  bytes.remove_prefix(2);
  if (kind == kRequest) return DecodeRequest(bytes, urgent);
  if (urgent) return std::nullopt;
  if (kind == kAnswer) return DecodeAnswer(bytes);
  const std::optional<slots::MapVersion> version = ReadVersion(bytes);
  if (version && kind == kMapRequest) return MapRequestFrame{*version};
  if (version && kind == kMapReport) return MapReportFrame{*version};
  return std::nullopt;
}

}  // namespace slotmesh::node::all_nodes
