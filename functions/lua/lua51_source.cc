#include "functions/lua/lua51_source.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "slots/base/strings.h"

namespace slotmesh::functions::lua {
namespace {

constexpr std::string_view kArg = "arg";
constexpr std::string_view kDots = "...";

bool IsHexDigit(char c) { return std::isxdigit(static_cast<unsigned char>(c)) != 0; }

// Whether LuaJIT knows the escape sequence that begins the text, behind its backslash.
bool IsEscape(std::string_view text) {
  constexpr std::string_view kKnown = "abfnrtvz\\\"'\n\r0123456789";
  if (text.empty() || kKnown.contains(text[0])) return true;
  if (text[0] == 'x') return text.size() > 2 && IsHexDigit(text[1]) && IsHexDigit(text[2]);
  return text.starts_with("u{");
}

// Splits Lua source into words. Comments and strings give none. What is no valid Lua gives some
// words or other: the compiler refuses it anyway.
class Words {
 public:
  explicit Words(std::string_view source) : source_(source) {
    if (source_.starts_with('#')) at_ = std::min(source_.find('\n'), source_.size());
  }

  // A name, a keyword, "...", ".." or one character; empty at the end.
  std::string_view Next() {
    while (at_ < source_.size()) {
      const char c = source_[at_];
      const std::string_view rest = source_.substr(at_);
      if (rest.starts_with("--")) {
        at_ += 2;
        if (!SkipLongBracket()) at_ = std::min(source_.find('\n', at_), source_.size());
      } else if (c == '"' || c == '\'') {
        SkipString(c);
      } else if (c == '[' && SkipLongBracket()) {
        continue;
      } else if (IsNamePart(c)) {
        return TakeName();
      } else if (rest.starts_with(kDots)) {
        return Take(kDots.size());
      } else if (rest.starts_with("..")) {
        return Take(2);
      } else if (std::isspace(static_cast<unsigned char>(c)) != 0) {
        ++at_;
      } else {
        return Take(1);
      }
    }
    return {};
  }
  // Behind the word that was given last.
  size_t position() const { return at_; }
  // Where backslashes stand that mean nothing, up to there.
  const std::vector<size_t>& stray_backslashes() const { return stray_backslashes_; }

 private:
  static bool IsNamePart(char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || (c & 0x80) != 0;
  }
  std::string_view Take(size_t size) {
    const std::string_view word = source_.substr(at_, size);
    at_ += size;
    return word;
  }
  // A number, too; its dots belong to it: `1 ...` needs the space.
  std::string_view TakeName() {
    const bool number = std::isdigit(static_cast<unsigned char>(source_[at_])) != 0;
    size_t end = at_;
    while (end < source_.size() && (IsNamePart(source_[end]) || (number && source_[end] == '.'))) {
      ++end;
    }
    return Take(end - at_);
  }
  void SkipString(char quote) {
    for (++at_; at_ < source_.size() && source_[at_] != quote; ++at_) {
      if (source_[at_] != '\\') continue;
      if (!IsEscape(source_.substr(at_ + 1))) stray_backslashes_.push_back(at_);
      ++at_;
    }
    at_ = std::min(at_ + 1, source_.size());
  }
  // [[...]], [=[...]=] and so on; false, without a step, if there is none.
  bool SkipLongBracket() {
    if (at_ >= source_.size() || source_[at_] != '[') return false;
    const size_t inner = source_.find_first_not_of('=', at_ + 1);
    if (inner == std::string_view::npos || source_[inner] != '[') return false;
    const std::string end = StrCat("]", source_.substr(at_ + 1, inner - at_ - 1), "]");
    const size_t found = source_.find(end, inner + 1);
    at_ = found == std::string_view::npos ? source_.size() : found + end.size();
    return true;
  }

  std::string_view source_;
  size_t at_ = 0;
  std::vector<size_t> stray_backslashes_;
};

struct Edit {
  size_t position = 0;
  size_t removed = 0;  // Bytes.
  std::string added;
};

// Follows the blocks of a text, to find which function an `arg` belongs to.
class SourceReader {
 public:
  explicit SourceReader(std::string_view source) : words_(source) { blocks_.emplace_back(); }

  // What is to be changed, in order.
  std::vector<Edit> Read() {
    for (std::string_view word = words_.Next(); !word.empty(); word = words_.Next()) {
      Take(word);
      previous_ = word;
    }
    while (!blocks_.empty()) Close();
    for (const size_t position : words_.stray_backslashes()) edits_.push_back({position, 1, ""});
    std::sort(edits_.begin(), edits_.end(),
              [](const Edit& a, const Edit& b) { return a.position < b.position; });
    return std::move(edits_);
  }

 private:
  struct Block {
    bool declares_arg = false;
    bool function = false;
    bool variable = false;  // Its parameters end with `...`.
    bool uses_dots = false;
    bool needs_arg = false;
    size_t body = 0;  // Where its first statement goes.
  };

  void Take(std::string_view word) {
    // `local arg = arg`: the second one is not yet the first.
    if (declaring_.has_value() && word != "=") {
      const size_t block = *std::exchange(declaring_, std::nullopt);
      if (previous_ == "=" && word == kArg) UseArg();
      blocks_[block].declares_arg = true;
    }
    if (names_ != Names::kNone && TakeDeclared(word)) return;
    if (word == "function") {
      const bool local = previous_ == "local";
      OpenFunction(local);
    } else if (word == "if" || word == "do" || word == "repeat") {
      blocks_.push_back({.declares_arg = word == "do" && std::exchange(loop_arg_, false)});
    } else if (word == "end" || word == "until") {
      if (blocks_.size() > 1) Close();
    } else if (word == "local" || word == "for") {
      names_ = word == "local" ? Names::kLocal : Names::kLoop;
    } else if (word == kDots) {
      UseDots();
    } else if (word == kArg && previous_ != "." && previous_ != ":") {
      UseArg();
    }
  }
  // A word of `local a, b` or `for a, b`; false if the list has ended.
  bool TakeDeclared(std::string_view word) {
    if (word == ",") return true;
    if (word != "function" && (previous_ == "," || previous_ == "local" || previous_ == "for")) {
      if (word == kArg && names_ == Names::kLocal) declaring_ = blocks_.size() - 1;
      if (word == kArg && names_ == Names::kLoop) loop_arg_ = true;
      return true;
    }
    names_ = Names::kNone;
    return false;
  }
  // Reads on to the end of the parameters.
  void OpenFunction(bool local) {
    Block block{.function = true};
    std::string_view word = words_.Next();
    if (local && word == kArg) blocks_.back().declares_arg = true;
    while (!word.empty() && word != "(") word = words_.Next();
    while (!word.empty() && word != ")") {
      if (word == kArg) block.declares_arg = true;
      if (word == kDots) block.variable = true;
      word = words_.Next();
    }
    block.body = words_.position();
    blocks_.push_back(block);
  }
  void UseDots() {
    for (size_t i = blocks_.size(); i-- > 0;) {
      if (!blocks_[i].function) continue;
      blocks_[i].uses_dots = true;
      return;
    }
  }
  void UseArg() {
    Block* owner = nullptr;
    for (size_t i = blocks_.size(); i-- > 0;) {
      if (blocks_[i].declares_arg) return;
      if (owner == nullptr && blocks_[i].variable) owner = &blocks_[i];
    }
    if (owner != nullptr) owner->needs_arg = true;
  }
  void Close() {
    const Block& block = blocks_.back();
    if (block.needs_arg) {
      edits_.push_back({block.body, 0,
                        block.uses_dots ? std::string(" local arg;")
                                        : StrCat(" local arg=(''):", kArgMethod, "(...);")});
    }
    blocks_.pop_back();
  }

  enum class Names : uint8_t { kNone, kLocal, kLoop };

  Words words_;
  std::string_view previous_;
  Names names_ = Names::kNone;       // Which list of names goes on.
  bool loop_arg_ = false;            // The loop whose block comes next declares `arg`.
  std::optional<size_t> declaring_;  // The block that has an `arg` from the next word on.
  std::vector<Block> blocks_;        // The outermost is the text itself.
  std::vector<Edit> edits_;
};

}  // namespace

std::optional<std::string> AdaptSource(std::string_view source) {
  if (!source.contains('\\') && !(source.contains(kArg) && source.contains(kDots))) {
    return std::nullopt;
  }
  const std::vector<Edit> edits = SourceReader(source).Read();
  if (edits.empty()) return std::nullopt;
  std::string text;
  size_t copied = 0;
  for (const Edit& edit : edits) {
    text += source.substr(copied, edit.position - copied);
    text += edit.added;
    copied = edit.position + edit.removed;
  }
  text += source.substr(copied);
  return text;
}

}  // namespace slotmesh::functions::lua
