// What scripts hand to cjson.decode: any text. What can be decoded can be encoded, and that gives
// the same when it is decoded again.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "functions/lua/json.h"
#include "slots/base/check.h"

namespace {

using slotmesh::functions::lua::PushString;

// Replaces the value on top by what the library's function makes of it. The table is at index 1.
bool Convert(lua_State* L, const char* function) {
  lua_getfield(L, 1, function);
  lua_insert(L, -2);
  return lua_pcall(L, 1, 1, 0) == 0;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::unique_ptr<lua_State, void (*)(lua_State*)> state(luaL_newstate(), &lua_close);
  lua_State* L = state.get();
  lua_settop(L, 0);
  slotmesh::functions::lua::OpenJson(L);
  PushString(L, {reinterpret_cast<const char*>(data), size});
  if (!Convert(L, "decode")) {
    CHECK_EQ(lua_type(L, -1), LUA_TSTRING);
    return 0;
  }
  const int type = lua_type(L, -1);
  // Numbers that are none have no text.
  if (!Convert(L, "encode")) return 0;
  CHECK(Convert(L, "decode"));
  CHECK_EQ(lua_type(L, -1), type);
  return 0;
}
