// The sanitizers' default options. They are part of the programs, so they also apply where a test
// starts one with an environment of its own. ASAN_OPTIONS and UBSAN_OPTIONS override them.

// NOLINTBEGIN(clang-diagnostic-reserved-identifier): the runtimes look for these names.
extern "C" {

// A report ends the process with a signal, which no test takes for an ordinary failure. The
// node reports SIGSEGV itself. An impossible allocation returns null, as with jemalloc. A test runs
// dozens of nodes, so each holds back less freed memory than the default of 256 MB.
const char* __asan_default_options() {
  return "abort_on_error=1:handle_segv=0:allocator_may_return_null=1:quarantine_size_mb=32:"
         "malloc_context_size=8";
}

const char* __ubsan_default_options() { return "abort_on_error=1:print_stacktrace=1"; }
}
// NOLINTEND(clang-diagnostic-reserved-identifier)
