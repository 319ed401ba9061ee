#include "functions/lua/nested_calls.h"

#include "functions/lua/float_format.h"
#include "slots/base/check.h"

namespace slotmesh::functions::lua {
namespace {

// Why the coroutine cannot be resumed; null if it can.
const char* Obstacle(lua_State* L, lua_State* coroutine) {
  if (coroutine == L) return "running";
  const int status = lua_status(coroutine);
  if (status == LUA_YIELD) return nullptr;
  if (status != 0) return "dead";
  lua_Debug frame;
  if (lua_getstack(coroutine, 0, &frame) != 0) return "normal";
  return lua_gettop(coroutine) == 0 ? "dead" : nullptr;
}

// Resumes it with the `count` values on top, which it takes. The number of values that it has
// left there, or -1 if that is an error.
int ResumeWith(lua_State* L, lua_State* coroutine, int count) {
  if (lua_checkstack(coroutine, count) == 0) luaL_error(L, "too many arguments to resume");
  if (const char* obstacle = Obstacle(L, coroutine); obstacle != nullptr) {
    lua_pushfstring(L, "cannot resume %s coroutine", obstacle);
    return -1;
  }
  lua_xmove(L, coroutine, count);
  const int status = lua_resume(coroutine, count);
  if (status != 0 && status != LUA_YIELD) {
    lua_xmove(coroutine, L, 1);
    return -1;
  }
  const int results = lua_gettop(coroutine);
  if (lua_checkstack(L, results + 1) == 0) luaL_error(L, "too many results to resume");
  lua_xmove(coroutine, L, results);
  return results;
}

}  // namespace

void NestedCalls::Replace(lua_State* L, const char* library, const char* name,
                          lua_CFunction function) {
  lua_getfield(L, LUA_GLOBALSINDEX, library);
  lua_pushlightuserdata(L, this);
  lua_getfield(L, -2, name);
  CHECK(lua_iscfunction(L, -1) != 0);
  lua_pushcclosure(L, function, 2);
  lua_setfield(L, -2, name);
  lua_pop(L, 1);
}

void NestedCalls::Install(lua_State* L) {
  Replace(L, "string", "gsub", &CallOriginal);
  Replace(L, "string", "format", &Format);
  Replace(L, "table", "sort", &CallOriginal);
  Replace(L, "_G", "load", &CallOriginal);
  Replace(L, "coroutine", "resume", &Resume);
  Replace(L, "coroutine", "wrap", &Wrap);
}

size_t NestedCalls::Enter(lua_State* L, const void* frame) {
  const auto here = reinterpret_cast<uintptr_t>(frame);
  while (depth_ > 0 && frames_[depth_ - 1] <= here) --depth_;
  if (depth_ == kMax) {
    lua_pushliteral(L, "C stack overflow");
    lua_error(L);
  }
  frames_[depth_] = here;
  return depth_++;
}

// As C functions do that have no upvalues, the original finds all it needs on the stack.
int NestedCalls::CallOriginal(lua_State* L) {
  NestedCalls& calls = Of(L);
  const size_t depth = calls.Enter(L, __builtin_frame_address(0));
  const int results = lua_tocfunction(L, lua_upvalueindex(2))(L);
  calls.Leave(depth);
  return results;
}

int NestedCalls::Format(lua_State* L) {
  FormatFloats(L);
  return CallOriginal(L);
}

int NestedCalls::Resume(lua_State* L) {
  lua_State* coroutine = lua_tothread(L, 1);
  luaL_argcheck(L, coroutine != nullptr, 1, "coroutine expected");
  NestedCalls& calls = Of(L);
  const size_t depth = calls.Enter(L, __builtin_frame_address(0));
  const int results = ResumeWith(L, coroutine, lua_gettop(L) - 1);
  calls.Leave(depth);
  lua_pushboolean(L, static_cast<int>(results >= 0));
  const int count = results < 0 ? 1 : results;
  lua_insert(L, -(count + 1));
  return count + 1;
}

int NestedCalls::Wrap(lua_State* L) {
  luaL_checktype(L, 1, LUA_TFUNCTION);
  lua_pushvalue(L, lua_upvalueindex(1));
  lua_State* coroutine = lua_newthread(L);
  lua_pushvalue(L, 1);
  lua_xmove(L, coroutine, 1);
  lua_pushcclosure(L, &CallWrapped, 2);
  return 1;
}

int NestedCalls::CallWrapped(lua_State* L) {
  NestedCalls& calls = Of(L);
  const size_t depth = calls.Enter(L, __builtin_frame_address(0));
  const int results = ResumeWith(L, lua_tothread(L, lua_upvalueindex(2)), lua_gettop(L));
  calls.Leave(depth);
  if (results >= 0) return results;
  if (lua_isstring(L, -1) != 0) {
    luaL_where(L, 1);
    lua_insert(L, -2);
    lua_concat(L, 2);
  }
  return lua_error(L);
}

}  // namespace slotmesh::functions::lua
