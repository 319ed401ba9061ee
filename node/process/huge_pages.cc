#include "node/process/huge_pages.h"

#include <jemalloc/jemalloc.h>
#include <sys/mman.h>

#include <cstddef>
#include <optional>
#include <string>

#include "slots/strings.h"

// A sanitizer brings its own allocator, which lacks these functions.
#pragma weak mallctl
#pragma weak mallocx
#pragma weak dallocx

namespace slotmesh::node {
namespace {

// jemalloc passes the address of `hooks` to each hook, so `hooks` is the first member.
struct HugePageHooks {
  extent_hooks_t hooks;
  extent_hooks_t* original;
};

template <typename T>
std::optional<T> ReadControl(const char* name, void* argument = nullptr, size_t argument_size = 0) {
  T value{};
  size_t size = sizeof(T);
  if (mallctl(name, &value, &size, argument, argument_size) != 0) return std::nullopt;
  return value;
}

void* AllocateHugePages(extent_hooks_t* hooks, void* address, size_t size, size_t alignment,
                        bool* zero, bool* commit, unsigned arena) {
  extent_hooks_t* const original = reinterpret_cast<HugePageHooks*>(hooks)->original;
  void* const extent = original->alloc(original, address, size, alignment, zero, commit, arena);
  if (extent != nullptr) madvise(extent, size, MADV_HUGEPAGE);
  return extent;
}

void UseHugePagesInArena(std::optional<unsigned> arena) {
  if (!arena.has_value()) return;
  const std::string name = StrCat("arena.", *arena, ".extent_hooks");
  const std::optional<extent_hooks_t*> original = ReadControl<extent_hooks_t*>(name.c_str());
  if (!original.has_value()) return;
  // The arena uses the hooks until the process ends, so they are never freed.
  auto* const wrapper = new HugePageHooks{.hooks = **original, .original = *original};
  wrapper->hooks.alloc = &AllocateHugePages;
  extent_hooks_t* hooks = &wrapper->hooks;
  mallctl(name.c_str(), nullptr, nullptr, static_cast<void*>(&hooks), sizeof(extent_hooks_t*));
}

// jemalloc creates that arena with its first allocation.
std::optional<unsigned> FindOversizeArena() {
  const size_t threshold = ReadControl<size_t>("opt.oversize_threshold").value_or(0);
  void* probe = threshold == 0 ? nullptr : mallocx(threshold, 0);
  if (probe == nullptr) return std::nullopt;
  const auto arena =
      ReadControl<unsigned>("arenas.lookup", static_cast<void*>(&probe), sizeof(void*));
  dallocx(probe, 0);
  return arena;
}

}  // namespace

void UseHugePagesForThisThread() {
  if (&mallctl == nullptr) return;
  UseHugePagesInArena(ReadControl<unsigned>("thread.arena"));
  UseHugePagesInArena(FindOversizeArena());
}

}  // namespace slotmesh::node
