#include "node/search/cluster/messages.h"

#include <utility>

#include "node/cluster/link/pubsub_tag.h"
#include "slots/encoding.h"

namespace slotmesh::node::search {
namespace {

using slots::Reader;
using slots::Writer;

// Each pair of overloads lets one Fields() function both write and read a frame.
void Blob(Writer& out, const std::string& text) { out.PutBlob(text); }
void Blob(Reader& in, std::string& text) { text = in.GetBlob(in.left()); }

void Blobs(Writer& out, const std::vector<std::string>& texts) { out(texts); }
void Blobs(Reader& in, std::vector<std::string>& texts) {
  // The count comes from a peer, so the list grows only with the texts that are really there.
  for (uint64_t left = in.GetVarint(); left > 0 && in.ok(); --left) Blob(in, texts.emplace_back());
}

template <typename Enum>
void Choice(Writer& out, Enum value, Enum /*last*/) {
  out(static_cast<uint8_t>(value));
}
template <typename Enum>
void Choice(Reader& in, Enum& value, Enum last) {
  const uint64_t number = in.GetVarint();
  if (number > static_cast<uint64_t>(last)) return in.Fail("an unknown choice");
  value = static_cast<Enum>(number);
}

// Protocol 7 knows the kinds up to kInfo. A later kind travels as kInfo with its command's name
// behind the index's, so that an older node refuses it by that name, and does not drop the frame.
constexpr std::pair<RequestKind, std::string_view> kNamedKinds[] = {
    {RequestKind::kHybrid, "FT.HYBRID"}, {RequestKind::kTagValues, "FT.TAGVALS"}};

void NameKind(QueryCall& query_call) {
  for (const auto& [kind, name] : kNamedKinds) {
    if (query_call.kind != kind) continue;
    query_call.kind = RequestKind::kInfo;
    query_call.words.emplace(query_call.words.begin() + 1, name);
  }
}

void RestoreKind(QueryCall& query_call) {
  for (const auto& [kind, name] : kNamedKinds) {
    const bool is_named = query_call.words.size() > 1 && query_call.words[1] == name;
    if (query_call.kind != RequestKind::kInfo || !is_named) continue;
    query_call.kind = kind;
    query_call.words.erase(query_call.words.begin() + 1);
  }
}

}  // namespace

template <typename Archive>
void Fields(Archive& a, IndexVersion& version) {
  a(version.map_sequence, version.replication_offset);
}

template <typename Archive>
void Fields(Archive& a, CallFrame& frame) {
  QueryCall& query_call = frame.query_call;
  Choice(a, query_call.purpose, Purpose::kSeries);
  Choice(a, query_call.kind, RequestKind::kInfo);
  a(query_call.database, query_call.default_dialect, query_call.synced, query_call.digest);
  Blobs(a, query_call.words);
  Blob(a, query_call.statistics);
  Assignment& assignment = frame.assignment;
  Choice(a, assignment.kind, CallKind::kConfirmReplica);
  a(assignment.slots, assignment.peer, assignment.first_version, frame.timeout_ms);
  Blobs(a, assignment.excluded_keys);
  // Without a user, the frame ends here, as it does in protocol 7.
  if constexpr (Archive::kReading) {
    if (a.left() > 0) {
      Blob(a, query_call.user);
      if (query_call.user.empty()) a.Fail("the user is empty");
    }
    if (query_call.words.empty()) a.Fail("no index is named");
  } else if (!query_call.user.empty()) {
    Blob(a, query_call.user);
  }
}

template <typename Archive>
void Fields(Archive& /*a*/, ProbeFrame& /*frame*/) {}

template <typename Archive>
void Fields(Archive& /*a*/, CancelFrame& /*frame*/) {}

template <typename Archive>
void Fields(Archive& a, PartFrame& frame) {
  Blob(a, frame.bytes);
  a(frame.ends_window);
}

template <typename Archive>
void Fields(Archive& a, AnswerFrame& frame) {
  Choice(a, frame.answer.outcome, CallOutcome::kFailed);
  Blob(a, frame.answer.reason);
  a(frame.answer.served, frame.answer.version, frame.part_count);
  Blobs(a, frame.answer.keys);
}

namespace {

// Reads the alternative of Frame::Body at the position `type`.
template <size_t kType = 0>
void ReadBody(Reader& in, size_t type, Frame::Body& body) {
  if constexpr (kType == std::variant_size_v<Frame::Body>) {
    in.Fail("an unknown type");
  } else if (type == kType) {
    in(body.emplace<kType>());
  } else {
    ReadBody<kType + 1>(in, type, body);
  }
}

}  // namespace

std::string EncodeFrame(Frame frame) {
  if (auto* call = std::get_if<CallFrame>(&frame.body)) NameKind(call->query_call);
  Writer out;
  out(static_cast<uint8_t>(PubSubTag::kSearch), static_cast<uint8_t>(frame.body.index()),
      frame.id.round, frame.id.call);
  std::visit([&](const auto& body) { out(body); }, frame.body);
  return out.Take();
}

std::optional<Frame> DecodeFrame(std::string_view bytes) {
  if (slotmesh::node::TagOf(bytes) != PubSubTag::kSearch) return std::nullopt;
  Reader in(bytes.substr(1));
  Frame frame;
  uint8_t type = 0;
  in(type, frame.id.round, frame.id.call);
  ReadBody(in, type, frame.body);
  if (!in.Finish("a frame of search").ok()) return std::nullopt;
  if (auto* call = std::get_if<CallFrame>(&frame.body)) RestoreKind(call->query_call);
  return frame;
}

}  // namespace slotmesh::node::search
