/* The only symbols that the server offers to modules and shared libraries: its allocator.
   kAllocatorFunctions in modules/library.cc has the same list. */
{
  global:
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
