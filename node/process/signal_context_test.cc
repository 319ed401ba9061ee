#include "node/process/signal_context.h"

#include <ucontext.h>

#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

// getcontext fills the same structure as the kernel does for a signal handler.
[[gnu::noinline]] bool Capture(ucontext_t* context) { return getcontext(context) == 0; }

TEST(SignalContextTest, StartsWithTheProgramCounterAndTheStackPointer) {
  constexpr double kNearBytes = 1 << 14;
  ucontext_t context = {};
  ASSERT_TRUE(Capture(&context));
  std::vector<std::pair<std::string, uint64_t>> registers;
  ForEachRegister(&context,
                  [&](const char* name, uint64_t value) { registers.emplace_back(name, value); });

  ASSERT_GE(registers.size(), 18u);
  EXPECT_EQ(registers[0].second, InstructionAddress(&context));
  EXPECT_NEAR(registers[0].second, reinterpret_cast<uintptr_t>(&Capture), kNearBytes);
  EXPECT_NEAR(registers[1].second, reinterpret_cast<uintptr_t>(__builtin_frame_address(0)),
              kNearBytes);
}

}  // namespace
}  // namespace slotmesh::node
