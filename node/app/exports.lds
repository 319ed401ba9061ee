/* The only symbols that the server offers to modules and shared libraries. */
{
  global:
    /* Valkey's modules link to these (modules/api/argv_calls.cc). */
    VM_CallArgv;
    VM_CallArgvAbort;
    VM_ReplyRaw;
    /* kAllocatorFunctions in modules/library.cc has the same list. */
    aligned_alloc;
    calloc;
    free;
    malloc;
    malloc_usable_size;
    memalign;
    posix_memalign;
    realloc;
    valloc;
  local:
    *;
};
