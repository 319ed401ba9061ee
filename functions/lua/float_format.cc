#include "functions/lua/float_format.h"

#include <array>
#include <cstddef>
#include <cstdio>
#include <string>

namespace slotmesh::functions::lua {
namespace {

// Behind the characters of the set that stand at `at`; at most `most` of them.
size_t Skip(std::string_view text, size_t at, std::string_view set, size_t most) {
  const size_t end = at + most;
  while (at < end && at < text.size() && set.contains(text[at])) ++at;
  return at;
}

// Behind the flags, width and precision of the conversion that begins at `at`.
size_t SkipOptions(std::string_view format, size_t at) {
  constexpr std::string_view kDigits = "0123456789";
  at = Skip(format, at + 1, "-+ #0", 5);
  at = Skip(format, at, kDigits, 2);
  return at < format.size() && format[at] == '.' ? Skip(format, at + 1, kDigits, 2) : at;
}

}  // namespace

void FormatFloats(lua_State* L) {
  constexpr std::string_view kFloats = "eEfgG";
  if (lua_type(L, 1) != LUA_TSTRING) return;
  const std::string_view format = StringAt(L, 1);
  std::string adapted;
  size_t copied = 0;
  int argument = 1;
  for (size_t at = format.find('%'); at < format.size(); at = format.find('%', at)) {
    const size_t end = SkipOptions(format, at);
    if (end == format.size()) break;
    const char kind = format[end];
    if (kind != '%') ++argument;
    if (kFloats.contains(kind) && lua_isnumber(L, argument) != 0) {
      // The largest number has 309 digits before the point and at most 99 behind it.
      std::array<char, 512> text;
      const std::string conversion(format.substr(at, end + 1 - at));
      const int size =
          std::snprintf(text.data(), text.size(), conversion.c_str(), lua_tonumber(L, argument));
      lua_pushlstring(L, text.data(), static_cast<size_t>(size));
      lua_replace(L, argument);
      adapted += format.substr(copied, at - copied);
      adapted += "%s";
      copied = end + 1;
    }
    at = end + 1;
  }
  if (copied == 0) return;
  adapted += format.substr(copied);
  PushString(L, adapted);
  lua_replace(L, 1);
}

}  // namespace slotmesh::functions::lua
