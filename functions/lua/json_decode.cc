#include "functions/lua/json_decode.h"

#include <array>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <string>

#include "slots/base/strings.h"

namespace slotmesh::functions::lua {
namespace {

// Of the grammar; the names are those of lua-cjson's messages.
enum class Token : uint8_t {
  kObjectBegin,
  kObjectEnd,
  kArrayBegin,
  kArrayEnd,
  kString,
  kNumber,
  kBoolean,
  kNull,
  kColon,
  kComma,
  kEnd,
  kError,
};
constexpr std::array<const char*, 11> kTokenNames = {
    "T_OBJ_BEGIN", "T_OBJ_END", "T_ARR_BEGIN", "T_ARR_END", "T_STRING", "T_NUMBER",
    "T_BOOLEAN",   "T_NULL",    "T_COLON",     "T_COMMA",   "T_END"};

std::optional<uint32_t> HexDigits(const char* at) {
  uint32_t value = 0;
  for (int i = 0; i < 4; ++i) {
    const auto c = static_cast<unsigned char>(at[i]);
    if (std::isxdigit(c) == 0) return std::nullopt;
    value = value << 4 | static_cast<uint32_t>(c <= '9' ? c - '0' : (c | 0x20) - 'a' + 10);
  }
  return value;
}

void AppendUtf8(std::string* out, uint32_t code) {
  const auto rest = [&](int shift) { return static_cast<char>(0x80 | (code >> shift & 0x3f)); };
  if (code < 0x80) {
    *out += static_cast<char>(code);
  } else if (code < 0x800) {
    *out += {static_cast<char>(0xc0 | code >> 6), rest(0)};
  } else if (code < 0x10000) {
    *out += {static_cast<char>(0xe0 | code >> 12), rest(6), rest(0)};
  } else {
    *out += {static_cast<char>(0xf0 | code >> 18), rest(12), rest(6), rest(0)};
  }
}

// What follows a backslash and stands for one byte; 0: none does.
char Unescape(char c) {
  switch (c) {
    case '"':
    case '\\':
    case '/':
      return c;
    case 'b':
      return '\b';
    case 'f':
      return '\f';
    case 'n':
      return '\n';
    case 'r':
      return '\r';
    case 't':
      return '\t';
    default:
      return 0;
  }
}

// Reads a text that ends with a zero byte, as Lua's strings do; one within it ends it, too.
class Decoder {
 public:
  Decoder(lua_State* L, const char* text, const JsonOptions& options)
      : L_(L), options_(options), begin_(text), at_(text) {}

  void Whole() {
    if (options_.marks_arrays) {
      // Each text gets a new metatable, so that no script can change that of another.
      lua_createtable(L_, 0, 1);
      lua_pushboolean(L_, 1);
      lua_setfield(L_, -2, kJsonArrayMark);
      array_metatable_ = lua_gettop(L_);
    }
    Next();
    Value(0);
    Next();
    if (token_ != Token::kEnd) Refuse("the end");
    if (array_metatable_ != 0) lua_remove(L_, array_metatable_);
  }

 private:
  void Next();
  void NextString();
  // The escape sequence at at_, whose code is appended to scratch_; false if it is wrong.
  bool TakeCode();
  void NextNumber();
  bool IsNoJsonNumber() const;
  void Fail(const char* why) {
    token_ = Token::kError;
    error_ = why;
    index_ = at_ - begin_;
  }
  void Refuse(const char* expected) {
    const char* found = token_ == Token::kError ? error_ : kTokenNames[static_cast<size_t>(token_)];
    luaL_error(L_, "Expected %s but found %s at character %d", expected, found,
               static_cast<int>(index_ + 1));
  }
  // `slots` of Lua's stack are needed.
  void Descend(int depth, int slots) {
    if (depth <= options_.decode_depth_max && lua_checkstack(L_, slots) != 0) return;
    luaL_error(L_, "Found too many nested data structures (%d) at character %d", depth,
               static_cast<int>(at_ - begin_));
  }
  // Pushes the value that begins with the token.
  void Value(int depth);
  void Object(int depth);
  void Array(int depth);

  lua_State* L_;
  const JsonOptions& options_;
  const char* begin_;
  const char* at_;
  int array_metatable_ = 0;  // Its index on the stack, or 0.

  Token token_ = Token::kEnd;
  ptrdiff_t index_ = 0;  // Where it begins, or what is wrong with it.
  std::string_view string_;
  double number_ = 0;
  bool boolean_ = false;
  const char* error_ = nullptr;
  std::string scratch_;
};

bool Decoder::TakeCode() {
  std::optional<uint32_t> code = HexDigits(at_ + 2);
  if (!code) return false;
  at_ += 6;
  if ((*code & 0xf800) == 0xd800) {
    // Two halves of a character beyond 16 bits.
    if ((*code & 0x400) != 0 || at_[0] != '\\' || at_[1] != 'u') return false;
    const std::optional<uint32_t> low = HexDigits(at_ + 2);
    if (!low || (*low & 0xfc00) != 0xdc00) return false;
    code = ((*code & 0x3ff) << 10 | (*low & 0x3ff)) + 0x10000;
    at_ += 6;
  }
  AppendUtf8(&scratch_, *code);
  return true;
}

void Decoder::NextString() {
  const char* copied = ++at_;
  scratch_.clear();
  while (*at_ != '"') {
    if (*at_ == '\0') return Fail("unexpected end of string");
    if (*at_ != '\\') [[likely]] {
      ++at_;
      continue;
    }
    scratch_.append(copied, at_);
    if (at_[1] == 'u') {
      const char* escape = at_;
      if (!TakeCode()) {
        at_ = escape;
        return Fail("invalid unicode escape code");
      }
    } else {
      const char byte = Unescape(at_[1]);
      if (byte == 0) return Fail("invalid escape code");
      scratch_ += byte;
      at_ += 2;
    }
    copied = at_;
  }
  string_ = {copied, static_cast<size_t>(at_ - copied)};
  if (!scratch_.empty()) {
    scratch_ += string_;
    string_ = scratch_;
  }
  ++at_;
  token_ = Token::kString;
}

// Which strtod reads all the same, unlike those that are no numbers at all.
bool Decoder::IsNoJsonNumber() const {
  const char* at = at_;
  if (*at == '+') return true;
  if (*at == '-') ++at;
  if (*at == '0') return (at[1] | 0x20) == 'x' || (at[1] >= '0' && at[1] <= '9');
  const std::string_view word(at, ::strnlen(at, 3));
  return EqualsIgnoreCase(word, "inf") || EqualsIgnoreCase(word, "nan");
}

void Decoder::NextNumber() {
  constexpr int kExactDigits = 15;
  const bool negative = *at_ == '-';
  const char* digits = at_ + (negative ? 1 : 0);
  const char* end = digits;
  int64_t whole = 0;
  while (*end >= '0' && *end <= '9' && end - digits < kExactDigits) {
    whole = whole * 10 + (*end++ - '0');
  }
  const bool more =
      (*end >= '0' && *end <= '9') || *end == '.' || (*end | 0x20) == 'e' || (*end | 0x20) == 'x';
  token_ = Token::kNumber;
  if (end > digits && !more) [[likely]] {
    number_ = negative ? -static_cast<double>(whole) : static_cast<double>(whole);
    at_ = end;
    return;
  }
  char* stop = nullptr;
  number_ = std::strtod(at_, &stop);
  if (stop == at_) return Fail("invalid number");
  at_ = stop;
}

void Decoder::Next() {
  while (*at_ == ' ' || *at_ == '\t' || *at_ == '\n' || *at_ == '\r') ++at_;
  index_ = at_ - begin_;
  const auto single = [this](Token token) {
    token_ = token;
    ++at_;
  };
  const auto word = [this](const char* text, Token token) {
    size_t size = 0;
    while (text[size] != '\0' && at_[size] == text[size]) ++size;
    if (text[size] != '\0') return false;
    token_ = token;
    at_ += size;
    return true;
  };
  switch (*at_) {
    case '\0':
      token_ = Token::kEnd;
      return;
    case '{':
      return single(Token::kObjectBegin);
    case '}':
      return single(Token::kObjectEnd);
    case '[':
      return single(Token::kArrayBegin);
    case ']':
      return single(Token::kArrayEnd);
    case ':':
      return single(Token::kColon);
    case ',':
      return single(Token::kComma);
    case '"':
      return NextString();
    default:
      break;
  }
  if (*at_ == '-' || (*at_ >= '0' && *at_ <= '9')) {
    if (!options_.decode_invalid && IsNoJsonNumber()) return Fail("invalid number");
    return NextNumber();
  }
  boolean_ = *at_ == 't';
  if (word("true", Token::kBoolean) || word("false", Token::kBoolean) ||
      word("null", Token::kNull)) {
    return;
  }
  if (options_.decode_invalid && IsNoJsonNumber()) return NextNumber();
  Fail("invalid token");
}

void Decoder::Object(int depth) {
  Descend(depth, 3);
  lua_newtable(L_);
  Next();
  if (token_ == Token::kObjectEnd) return;
  for (;; Next()) {
    if (token_ != Token::kString) Refuse("object key string");
    PushString(L_, string_);
    Next();
    if (token_ != Token::kColon) Refuse("colon");
    Next();
    Value(depth);
    lua_rawset(L_, -3);
    Next();
    if (token_ == Token::kObjectEnd) return;
    if (token_ != Token::kComma) Refuse("comma or object end");
  }
}

void Decoder::Array(int depth) {
  Descend(depth, 2);
  lua_newtable(L_);
  if (array_metatable_ != 0) {
    lua_pushvalue(L_, array_metatable_);
    lua_setmetatable(L_, -2);
  }
  Next();
  if (token_ == Token::kArrayEnd) return;
  for (int i = 1;; ++i, Next()) {
    Value(depth);
    lua_rawseti(L_, -2, i);
    Next();
    if (token_ == Token::kArrayEnd) return;
    if (token_ != Token::kComma) Refuse("comma or array end");
  }
}

void Decoder::Value(int depth) {
  switch (token_) {
    case Token::kString:
      return PushString(L_, string_);
    case Token::kNumber:
      return lua_pushnumber(L_, number_);
    case Token::kBoolean:
      return lua_pushboolean(L_, static_cast<int>(boolean_));
    case Token::kNull:
      return lua_pushlightuserdata(L_, nullptr);
    case Token::kObjectBegin:
      return Object(depth + 1);
    case Token::kArrayBegin:
      return Array(depth + 1);
    case Token::kObjectEnd:
    case Token::kArrayEnd:
    case Token::kColon:
    case Token::kComma:
    case Token::kEnd:
    case Token::kError:
      return Refuse("value");
  }
}

}  // namespace

void PushJsonValue(lua_State* L, int index, const JsonOptions& options) {
  const std::string_view text = StringAt(L, index);
  // The first two characters of a JSON text are ASCII.
  if (text.size() >= 2 && (text[0] == '\0' || text[1] == '\0')) {
    luaL_error(L, "JSON parser does not support UTF-16 or UTF-32");
  }
  Decoder(L, text.data(), options).Whole();
}

}  // namespace slotmesh::functions::lua
