// The sanitizers' default options. They are part of the programs, so they also apply where a test
// starts one with an environment of its own. ASAN_OPTIONS and UBSAN_OPTIONS override them.
#include <dlfcn.h>
#include <link.h>
#include <sanitizer/lsan_interface.h>

#include <cstdlib>

// NOLINTBEGIN(clang-diagnostic-reserved-identifier): the runtimes look for these names.
// The runtimes are shared libraries, so the program must export these functions.
#pragma GCC visibility push(default)
extern "C" {

// A report ends the process with a signal, which no test takes for an ordinary failure. The
// node reports SIGSEGV itself. An impossible allocation returns null, as with jemalloc. A test runs
// dozens of nodes, so each holds back less freed memory than the default of 256 MB. Some tests
// preload a library, such as that of a failing disk, which then precedes the runtime.
const char* __asan_default_options() {
  return "abort_on_error=1:handle_segv=0:allocator_may_return_null=1:quarantine_size_mb=32:"
         "malloc_context_size=8:verify_asan_link_order=0";
}

const char* __ubsan_default_options() { return "abort_on_error=1:print_stacktrace=1"; }

// gRPC's resolver loses a few bytes in c-ares when it looks up a host name, and so does glibc when
// it searches LOCPATH. TypeTable::Forget leaves the types of a refused module to that module.
const char* __lsan_default_suppressions() {
  return "leak:libcares.so\nleak:argz_add_sep\nleak:TypeTable::Add";
}

const char* __lsan_default_options() { return "print_suppressions=0"; }

// A node with a module frees nothing at its end, because the module's threads may still run. Its
// keys would count as leaks, since the tables store them in tagged pointers.
int __lsan_is_turned_off() {
  for (const link_map* map = _r_debug.r_map; map != nullptr; map = map->l_next) {
    void* const library = dlopen(map->l_name, RTLD_LAZY | RTLD_NOLOAD);
    if (library == nullptr) continue;
    if (dlsym(library, "RedisModule_OnLoad") || dlsym(library, "ValkeyModule_OnLoad")) return 1;
  }
  return 0;
}
}
#pragma GCC visibility pop
// NOLINTEND(clang-diagnostic-reserved-identifier)

namespace {

// By default, the search for leaks runs after the libraries' destructors. The dlopen above would
// then initialise each library again, and its destructors would run twice.
[[gnu::constructor(101)]] void SearchLeaksBeforeLibrariesEnd() {
  std::atexit(__lsan_do_leak_check);
}

}  // namespace
