#include "node/json/json_type.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "node/codec/module_items.h"
#include "node/codec/type_id.h"
#include "node/data/size_class.h"
#include "node/json/cbor_parser.h"
#include "node/json/document.h"
#include "node/json/text_parser.h"
#include "node/json/text_writer.h"

namespace slotmesh::node::json {
namespace {

constexpr int kTextVersion = 3;
constexpr int kCborVersion = 4;
// It keeps the lengths of strings and containers within 32 bits.
constexpr uint64_t kStoredBytesMax = UINT32_MAX;
// A large document passes through buffers of this size.
constexpr size_t kPieceBytes = 256 << 10;

const Value& RootOf(const Object& object) { return static_cast<const Document&>(object).root; }

class Loader final : public ValueLoader {
 public:
  explicit Loader(bool is_cbor) : is_cbor_(is_cbor) {}

  bool Add(RdbReader& part) override {
    if (document_ == nullptr && !part.at_end() && !ReadPiece(part)) return false;
    if (complete_ || part.at_end()) return true;
    complete_ = ItemReader(part).End();
    return complete_;
  }
  bool complete() const override { return complete_; }
  Object* Release() override { return document_.release(); }

 private:
  bool ReadPiece(RdbReader& part) {
    std::string scratch;
    std::string_view piece;
    if (!ItemReader(part).StringPiece(&piece, &scratch, &missing_)) return false;
    if (missing_ + piece.size() > kStoredBytesMax) return part.Fail("a JSON document above 4 GiB");
    return (is_cbor_ ? AddCbor(piece) : AddText(piece)) ||
           part.Fail("a JSON document that is malformed or has too many levels");
  }

  bool AddText(std::string_view piece) {
    for (; piece.size() > kPieceBytes; piece.remove_prefix(kPieceBytes)) {
      if (!text_.Add(piece.substr(0, kPieceBytes), /*is_last=*/false)) return false;
    }
    if (!text_.Add(piece, /*is_last=*/missing_ == 0)) return false;
    if (missing_ == 0) document_ = std::make_unique<Document>(text_.Finish());
    return true;
  }

  // Only a member that runs RedisJSON sends CBOR in pieces.
  bool AddCbor(std::string_view piece) {
    if (missing_ > 0 || !cbor_.empty()) piece = cbor_.append(piece);
    if (missing_ > 0) return true;
    std::optional<Value> root = ParseCbor(piece);
    if (root.has_value()) document_ = std::make_unique<Document>(*std::move(root));
    return document_ != nullptr;
  }

  const bool is_cbor_;
  bool complete_ = false;
  uint64_t missing_ = 0;
  PieceParser text_;
  std::string cbor_;
  std::unique_ptr<Document> document_;
};

// The pieces have a fixed size, because the places where parts end differ between equal documents.
void DigestText(View root, DigestSink& sink) {
  std::vector<uint32_t> trail;
  std::string pending;
  for (bool done = false; !done;) {
    TextWriter part;
    done = part.WritePart(root, kPieceBytes, &trail);
    std::string_view rest = pending.append(part.text());
    for (; rest.size() > kPieceBytes; rest.remove_prefix(kPieceBytes))
      sink.Ordered(rest.substr(0, kPieceBytes));
    pending.erase(0, pending.size() - rest.size());
  }
  sink.Ordered(pending);
}

class DocumentType final : public ExtensionType {
 public:
  std::string_view name() const override { return "ReJSON-RL"; }
  void Free(Object* object) const override { delete static_cast<Document*>(object); }
  size_t FreeEffort(const Object& object) const override {
    constexpr size_t kUsualBlockBytes = 128;
    const Value& root = RootOf(object);
    return 1 + (root.view().is_branch() ? root.bytes() / kUsualBlockBytes : 0);
  }
  size_t MemoryUsage(const Object& object, size_t) const override {
    return RoundToSizeClass(sizeof(Document)) + RootOf(object).bytes();
  }
  Object* Copy(const Object& object) const override {
    return new Document(Value::CopyOf(RootOf(object).view()));
  }
  void Prefetch(const Object& object) const override {
    constexpr size_t kLineBytes = 64;
    const char* const begin = RootOf(object).view().encoded();
    for (size_t line = 0; line < 3; ++line) __builtin_prefetch(begin + line * kLineBytes);
  }

  Object* Relocate(Object* object, MemoryMover& mover, RelocationPlace* place,
                   const KeyPlace&) const override {
    constexpr int kCellsPerStep = 128;
    Document* const moved = mover.Move(static_cast<Document*>(object));
    place->done = moved->root.Relocate({mover, place->trail, kCellsPerStep});
    return moved;
  }

  // The length of the text precedes it. So a document of several parts takes two passes, and the
  // first one only adds up the length in `place->next`.
  bool SerialisePart(const Object& object, SerialPlace* place, size_t bytes,
                     RdbWriter& writer) const override {
    uint64_t& is_measured = place->further[0];
    ItemWriter items(writer);
    TextWriter part;
    const bool is_last = part.WritePart(RootOf(object).view(), bytes, &place->trail);
    const bool is_first = !std::exchange(place->begun, true);
    if (is_first) writer.Length(TypeId::Of(name(), kTextVersion));
    if (is_first && is_last) {
      items.Text(part.text());
    } else if (is_measured) {
      writer.Raw(part.text());
    } else {
      place->next += part.text().size();
      is_measured = is_last;
      if (is_last) items.BeginBytes(place->next);
      return false;
    }
    if (is_last) items.End();
    return is_last;
  }

  void Digest(const Object& object, DigestSink& sink) const override {
    DigestText(RootOf(object).view(), sink);
  }

  std::unique_ptr<ValueLoader> NewLoader(int version) const override {
    if (version != kTextVersion && version != kCborVersion) return nullptr;
    return std::make_unique<Loader>(version == kCborVersion);
  }
};

const DocumentType kDocumentType;

}  // namespace
}  // namespace slotmesh::node::json

namespace slotmesh::node {

const ExtensionType& JsonType() { return json::kDocumentType; }

std::optional<std::string_view> ReadJsonText(RdbReader reader, std::string* scratch) {
  uint64_t id = 0;
  std::string_view text;
  const bool is_text = reader.Length(&id) &&
                       id == TypeId::Of(JsonType().name(), json::kTextVersion) &&
                       ItemReader(reader).String(&text, scratch);
  return is_text ? std::optional(text) : std::nullopt;
}

}  // namespace slotmesh::node
