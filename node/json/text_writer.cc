#include "node/json/text_writer.h"

#include <algorithm>
#include <utility>

#include "node/json/number_text.h"

namespace slotmesh::node::json {

void TextWriter::BreakLine() {
  out_.Append(style_.newline);
  for (size_t i = 0; i < depth_ && !overflowed(); ++i) out_.Append(style_.indent);
}

void TextWriter::Open(char bracket) {
  out_.Append(bracket);
  ++depth_;
  just_opened_ = true;
}

void TextWriter::Close(char bracket) {
  --depth_;
  if (!std::exchange(just_opened_, false) && breaks_lines_ && !overflowed()) BreakLine();
  out_.Append(bracket);
}

void TextWriter::BeginElement() {
  if (!std::exchange(just_opened_, false)) out_.Append(',');
  if (breaks_lines_ && !overflowed()) BreakLine();
}

void TextWriter::WriteColon() {
  out_.Append(':');
  if (!style_.space.empty() && !overflowed()) out_.Append(style_.space);
}

void TextWriter::BeginMember(std::string_view name) {
  BeginElement();
  WriteQuoted(name);
  WriteColon();
}

void TextWriter::BeginChild(const Child& child, bool is_member) {
  BeginElement();
  if (!is_member) return;
  WriteString(child.name());
  WriteColon();
}

void TextWriter::WriteEscaped(std::string_view text) {
  constexpr std::string_view kNamed = "\"\\\b\f\n\r\t";
  constexpr std::string_view kNames = "\"\\bfnrt";
  constexpr std::string_view kHex = "0123456789abcdef";
  for (;;) {
    const size_t plain = PlainPrefix(text);
    out_.Append(text.substr(0, plain));
    if (plain == text.size()) break;
    const char c = text[plain];
    text.remove_prefix(plain + 1);
    out_.Append('\\');
    if (const size_t named = kNamed.find(c); named != std::string_view::npos) {
      out_.Append(kNames[named]);
    } else {
      out_.Append(c < 0x10 ? "u000" : "u001");
      out_.Append(kHex[c % 0x10]);
    }
  }
}

void TextWriter::WriteQuoted(std::string_view text) {
  out_.Append('"');
  WriteEscaped(text);
  out_.Append('"');
}

void TextWriter::WriteString(View string) {
  const std::string_view text = string.string();
  if (string.tag() == Tag::kString) return WriteQuoted(text);
  char* const out = out_.Reserve(text.size() + 2);
  out_.Advance(text.size() + 2);
  out[0] = out[text.size() + 1] = '"';
  text.copy(out + 1, text.size());
}

void TextWriter::Write(View value) {
  if (overflowed()) return;
  switch (value.kind()) {
    case Kind::kNull:
      return out_.Append("null");
    case Kind::kBoolean:
      return value.boolean() ? out_.Append("true") : out_.Append("false");
    case Kind::kInteger:
    case Kind::kDouble:
      return out_.Advance(FormatNumber(value, out_.Reserve(kNumberTextMax)));
    case Kind::kString:
      return WriteString(value);
    case Kind::kArray:
    case Kind::kObject:
      break;
  }
  const bool is_object = value.is_object();
  Open(is_object ? '{' : '[');
  for (const Child child : value) {
    BeginChild(child, is_object);
    Write(child.value);
  }
  Close(is_object ? '}' : ']');
}

// The last number of the trail is the offset in the text.
bool TextWriter::WriteStringPart(std::string_view text, size_t bytes,
                                 std::vector<uint32_t>* trail) {
  if (trail->size() == depth_) {
    trail->push_back(0);
    out_.Append('"');
  }
  const std::string_view piece = text.substr(trail->back(), std::max(bytes, kPackedBytesMax));
  WriteEscaped(piece);
  trail->back() += piece.size();
  if (trail->back() < text.size()) return false;
  trail->pop_back();
  out_.Append('"');
  return true;
}

// A part ends in a long string or before a comma, so the next writer needs nothing but the trail.
bool TextWriter::WritePart(View value, size_t bytes, std::vector<uint32_t>* trail) {
  if (value.tag() == Tag::kString) return WriteStringPart(value.string(), bytes, trail);
  if (!value.is_branch()) {
    Write(value);
    return true;
  }
  const bool is_object = value.is_object();
  const size_t level = depth_;
  if (trail->size() == level) {
    trail->push_back(0);
    Open(is_object ? '{' : '[');
  } else {
    ++depth_;
  }
  for (auto next = value.begin((*trail)[level]); next != value.end(); ++next) {
    const Child child = *next;
    (*trail)[level] = child.position;
    const bool resumes_inside = trail->size() > depth_;
    if (!resumes_inside) {
      if (!just_opened_ && out_.size() > bytes) return false;
      BeginChild(child, is_object);
    }
    if (!WritePart(child.value, bytes, trail)) return false;
  }
  trail->pop_back();
  Close(is_object ? '}' : ']');
  return true;
}

}  // namespace slotmesh::node::json
