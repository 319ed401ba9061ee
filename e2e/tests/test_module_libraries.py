"""A module's libraries are its own: the server's gRPC, Protobuf and Abseil do not reach it."""

import re
from pathlib import Path

from harness.node import Node
from harness.process import run
from harness.settings import ROOT
from harness.suite import E2eTest, not_sanitized, slotmesh_only

# No version script hides anything, as in most modules that are written in C++.
_CXX_MODULE = r"""
#include <sstream>
#include "redismodule.h"

// gRPC has a variable of this name. GCC gives it the binding STB_GNU_UNIQUE.
namespace grpc_core {
namespace promise_detail { struct Unwakeable; }
template <typename T> struct NoDestructSingleton { static long value_; };
template <typename T> long NoDestructSingleton<T>::value_ = 71;
}

static long allocations;
void* operator new(size_t size) {
  ++allocations;
  return malloc(size);
}

static int Probe(RedisModuleCtx* ctx, RedisModuleString**, int) {
  using namespace grpc_core;
  std::ostringstream text;
  text << "n=" << 42;
  const long before = allocations;
  void* volatile memory = operator new(1);
  RedisModule_Free(memory);
  const long counted = allocations - before;
  RedisModule_ReplyWithArray(ctx, 3);
  RedisModule_ReplyWithCString(ctx, text.str().c_str());
  RedisModule_ReplyWithLongLong(ctx, NoDestructSingleton<promise_detail::Unwakeable>::value_);
  return RedisModule_ReplyWithLongLong(ctx, counted);
}

extern "C" int RedisModule_OnLoad(RedisModuleCtx* ctx) {
  return RedisModule_Init(ctx, "own", 1, REDISMODULE_APIVER_1) ||
         RedisModule_CreateCommand(ctx, "own.probe", Probe, "", 0, 0, 0);
}
"""


@slotmesh_only("how slotmesh is linked")
@not_sanitized("they need shared libraries, and refuse RTLD_DEEPBIND")
class ModuleLibrariesTest(E2eTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        Path(cls.folder, "own.cc").write_text(_CXX_MODULE, encoding="ascii")
        cls.compile("g++", "-c", "own.cc")

    @classmethod
    def compile(cls, *words: str) -> None:
        run([*words, "-fPIC", f"-I{ROOT}/modules/sdk"], folder=cls.folder)

    def start(self) -> Node:
        options = {"enable-module-command": "yes"}
        node = Node(self.settings, self.path(self._testMethodName), options, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    def assert_keeps_its_own(self, *link: str) -> None:
        name = f"{self._testMethodName}.so"
        self.compile(*link, "-shared", "own.o", "-o", name)
        node = self.start()
        node.call("MODULE", "LOAD", self.path(name))
        self.assertEqual(node.call("own.probe"), [b"n=42", 71, 1])

    def test_a_module_with_the_shared_runtime_keeps_its_variables_and_its_new(self) -> None:
        self.assert_keeps_its_own("g++")

    def test_a_module_with_a_hidden_static_runtime_keeps_its_variables_and_its_new(self) -> None:
        self.assert_keeps_its_own("g++", "-static-libstdc++", "-Wl,--exclude-libs,ALL")

    def test_a_module_that_does_not_name_its_runtime_gets_one(self) -> None:
        self.assert_keeps_its_own("gcc")

    def test_only_the_cxx_runtime_exports_a_unique_symbol(self) -> None:
        maps = Path(f"/proc/{self.start().process.pid}/maps").read_text(encoding="utf-8")
        files = set(re.findall(r" r-xp .* (/.*)", maps))
        self.assertTrue(any("libssl" in file for file in files), "OpenSSL stays a shared library")
        exports = {file: run(["nm", "--dynamic", "--defined-only", file]) for file in files}
        unique = [Path(file).name.split(".")[0] for file in files if " u " in exports[file]]
        self.assertEqual(unique, ["libstdc++"])
        self.assertNotRegex("".join(exports.values()), "_ZN(4grpc|9grpc_core|6google|4absl)")
