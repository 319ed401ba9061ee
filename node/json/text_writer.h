// Writes JSON text as RedisJSON does. Thread-compatible.
#ifndef SLOTMESH_NODE_JSON_TEXT_WRITER_H_
#define SLOTMESH_NODE_JSON_TEXT_WRITER_H_

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "node/json/scratch.h"
#include "node/json/view.h"

namespace slotmesh::node::json {

// The options of JSON.GET. The default gives text without white space.
struct TextStyle {
  std::string_view indent;   // Once for each level.
  std::string_view newline;  // Before each child, and behind the last.
  std::string_view space;    // Behind each colon.
};

class TextWriter {
 public:
  // The writer stops once the text is longer than `size_max`. It borrows the style's strings.
  explicit TextWriter(const TextStyle& style = {}, size_t size_max = SIZE_MAX)
      : style_(style),
        size_max_(size_max),
        breaks_lines_(!style.indent.empty() || !style.newline.empty()) {}

  std::string_view text() const { return out_.view(); }
  bool overflowed() const { return out_.size() > size_max_; }

  void Write(View value);
  // Writes the next part of the value, and returns true after the last one. `trail` is empty at
  // first, and keeps the place between the parts. REQUIRES: a new writer with the default style.
  bool WritePart(View value, size_t bytes, std::vector<uint32_t>* trail);

  // For containers that the caller composes. Each Begin precedes one value.
  void Open(char bracket);
  void BeginElement();
  void BeginMember(std::string_view name);
  void Close(char bracket);

 private:
  void WriteString(View string);
  bool WriteStringPart(std::string_view text, size_t bytes, std::vector<uint32_t>* trail);
  void WriteQuoted(std::string_view text);
  void WriteEscaped(std::string_view text);
  void WriteColon();
  void BeginChild(const Child& child, bool is_member);
  void BreakLine();

  const TextStyle style_;
  const size_t size_max_;
  const bool breaks_lines_;
  bool just_opened_ = false;
  size_t depth_ = 0;
  Scratch out_;
};

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_TEXT_WRITER_H_
