#include "node/json/text_parser.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "node/json/limits.h"
#include "node/json/number_text.h"
#include "node/json/scratch.h"
#include "rapidjson/error/en.h"
#include "rapidjson/memorystream.h"
#include "rapidjson/reader.h"
#include "slots/base/strings.h"
#include "slots/base/text_lines.h"

namespace slotmesh::node::json {
namespace {

bool IsAscii(std::string_view text) {
  char bits = 0;
  for (const char c : text) bits |= c;
  return (bits & 0x80) == 0;
}

// Passes the events of RapidJSON's reader to a builder.
class ReaderEvents : public rapidjson::BaseReaderHandler<> {
 public:
  ReaderEvents(Builder& builder, size_t depth_max, bool checks_utf8)
      : builder_(builder), depth_max_(depth_max), checks_utf8_(checks_utf8) {}

  // Overwrites the text. The reader recurses, and Open() bounds its depth.
  rapidjson::ParseResult Read(Scratch& text) {
    constexpr unsigned kFlags = rapidjson::kParseInsituFlag | rapidjson::kParseNumbersAsStringsFlag;
    *text.Reserve(1) = '\0';
    rapidjson::InsituStringStream stream(text.data());
    const rapidjson::ParseResult result = rapidjson::Reader().Parse<kFlags>(stream, *this);
    if (result.IsError() || stream.Tell() == text.size()) return result;
    return {rapidjson::kParseErrorDocumentRootNotSingular, stream.Tell()};  // A NUL in the text.
  }

  // The reader cannot pause. To resume, a new one gets text that leads it into the builder's open
  // containers and behind a value. The events of that text are ignored.
  void LeadIn(Scratch& text) {
    leading_in_ = builder_.depth() > 0;
    for (size_t i = 0; i < builder_.depth(); ++i)
      text.Append(builder_.IsObject(i) ? "{\"\":" : "[");
    if (leading_in_) text.Append("null");
  }

  // Why a handler has returned false.
  const std::string& fault() const { return fault_; }

  bool Null() { return std::exchange(leading_in_, false) || Add(Value()); }
  bool Bool(bool value) { return Add(Value::OfBoolean(value)); }
  bool RawNumber(const char* text, size_t size, bool) {
    std::optional<Value> number = ParseNumber({text, size});
    return number.has_value() ? Add(*std::move(number)) : Fail("Number out of range");
  }
  bool String(const char* text, size_t size, bool) {
    builder_.AddString({text, size});
    return CheckUtf8({text, size});
  }
  bool Key(const char* text, size_t size, bool) {
    if (!leading_in_) builder_.AddName({text, size});
    return CheckUtf8({text, size});
  }
  bool StartObject() { return Open(/*is_object=*/true); }
  bool StartArray() { return Open(/*is_object=*/false); }
  bool EndObject(size_t) { return Close(); }
  bool EndArray(size_t) { return Close(); }

 private:
  bool Add(Value value) {
    builder_.Add(std::move(value));
    return true;
  }
  bool Open(bool is_object) {
    return leading_in_ || (builder_.depth() < depth_max_ && builder_.Open(is_object)) ||
           Fail(kTooDeep);
  }
  bool Close() {
    builder_.Close();
    return true;
  }
  // The reader's own check would miss a lone \uDC00.
  bool CheckUtf8(std::string_view text) {
    return !checks_utf8_ || IsUtf8(text) || Fail("Invalid UTF-8 in string");
  }
  bool Fail(std::string_view fault) {
    fault_ = fault;
    return false;
  }

  Builder& builder_;
  const size_t depth_max_;
  const bool checks_utf8_;
  bool leading_in_ = false;
  std::string fault_;
};

// Recognises the output of editors and lenient writers, which RapidJSON only calls invalid.
std::optional<std::string_view> CommonMistakeAt(std::string_view text, size_t offset) {
  if (text.starts_with("\xEF\xBB\xBF")) return "Byte order mark";
  if (!CheckTextEncoding(text).ok()) return "UTF-16 instead of UTF-8";
  const std::string_view rest = text.substr(std::min(offset, text.size()));
  if (rest.starts_with("NaN") || rest.starts_with("Infinity")) return "NaN or Infinity";
  if (rest.starts_with("//") || rest.starts_with("/*")) return "Comment";
  return std::nullopt;
}

absl::Status SyntaxError(std::string_view fault, std::string_view text, size_t offset) {
  if (fault.ends_with('.')) fault.remove_suffix(1);
  fault = CommonMistakeAt(text, offset).value_or(fault);
  const std::string_view before = text.substr(0, offset);
  const size_t line = 1 + std::count(before.begin(), before.end(), '\n');
  const size_t column = line == 1 ? offset + 1 : offset - before.rfind('\n');
  return absl::InvalidArgumentError(
      StrCat("invalid JSON: ", fault, " at line ", line, " column ", column));
}

}  // namespace

bool IsUtf8(std::string_view text) {
  if (IsAscii(text)) return true;
  rapidjson::MemoryStream stream(text.data(), text.size());
  for (unsigned code_point = 0; stream.Tell() < text.size();) {
    if (!rapidjson::UTF8<>::Decode(stream, &code_point)) return false;
  }
  return true;
}

absl::StatusOr<Value> ParseText(std::string_view text) {
  if (text.size() > kDocumentBytesMax) return absl::InvalidArgumentError(kTooLarge);
  Builder builder;
  ReaderEvents events(builder, kDepthMax, !IsAscii(text) || text.contains("\\u"));
  Scratch copy;
  copy.Append(text);
  const rapidjson::ParseResult result = events.Read(copy);
  if (!result.IsError()) return builder.Finish();
  return SyntaxError(
      events.fault().empty() ? rapidjson::GetParseError_En(result.Code()) : events.fault(), text,
      result.Offset());
}

size_t PieceParser::FindLastComma(std::string_view piece) {
  size_t comma = std::string_view::npos;
  for (size_t i = 0; i < piece.size(); ++i) {
    if (std::exchange(after_backslash_, false)) continue;
    after_backslash_ = piece[i] == '\\';
    in_string_ ^= piece[i] == '"';
    if (piece[i] == ',' && !in_string_) comma = i;
  }
  return comma;
}

bool PieceParser::Add(std::string_view piece, bool is_last) {
  const size_t cut = is_last ? piece.size() : FindLastComma(piece);
  if (cut == std::string_view::npos) {
    unparsed_ += piece;
    return true;
  }
  ReaderEvents events(builder_, kStoredDepthMax, /*checks_utf8=*/false);
  Scratch text;
  events.LeadIn(text);
  text.Append(unparsed_);
  text.Append(piece.substr(0, cut));
  unparsed_ = piece.substr(cut);
  const rapidjson::ParseResult result = events.Read(text);
  if (is_last) return !result.IsError();
  return result.Offset() == text.size() &&
         (result.Code() == rapidjson::kParseErrorArrayMissCommaOrSquareBracket ||
          result.Code() == rapidjson::kParseErrorObjectMissCommaOrCurlyBracket);
}

}  // namespace slotmesh::node::json
