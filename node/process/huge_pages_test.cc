#include "node/process/huge_pages.h"

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

// True if the kernel was asked for huge pages at that address.
bool WantsHugePages(const void* memory) {
  const auto address = reinterpret_cast<uintptr_t>(memory);
  std::ifstream mappings("/proc/self/smaps");
  bool inside = false;
  for (std::string line; std::getline(mappings, line);) {
    if (inside && line.starts_with("VmFlags:")) return line.find(" hg") != std::string::npos;
    std::istringstream fields(line);
    uintptr_t begin = 0;
    uintptr_t end = 0;
    char dash = 0;
    if (fields >> std::hex >> begin >> dash >> end && dash == '-') {
      inside = begin <= address && address < end;
    }
  }
  return false;
}

// Allocates enough blocks of that size to make their arena grow, and checks the last one.
bool GetsHugePages(size_t block_bytes) {
  constexpr size_t kTotalBytes = size_t{64} << 20;
  std::vector<std::string> blocks(kTotalBytes / block_bytes);
  for (std::string& block : blocks) block.reserve(block_bytes);
  return WantsHugePages(blocks.back().data());
}

TEST(HugePagesTest, OnlyTheCallingThreadAndVeryLargeBlocksGetThem) {
  if (!std::filesystem::exists("/sys/kernel/mm/transparent_hugepage")) {
    GTEST_SKIP() << "this kernel has no transparent huge pages";
  }
  UseHugePagesForThisThread();
  EXPECT_TRUE(GetsHugePages(1000));
  EXPECT_TRUE(GetsHugePages(size_t{32} << 20));
  // With one processor, jemalloc has a single arena for all threads.
  if (std::thread::hardware_concurrency() == 1) return;
  std::thread([] { EXPECT_FALSE(GetsHugePages(1000)); }).join();
}

}  // namespace
}  // namespace slotmesh::node
