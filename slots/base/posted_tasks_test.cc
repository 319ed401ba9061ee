#include "slots/base/posted_tasks.h"

#include <gtest/gtest.h>

#include <functional>
#include <optional>

namespace slotmesh {
namespace {

TEST(LifetimeTest, AGuardedCallbackRunsOnlyWhileItsLifetimeExists) {
  int sum = 0;
  std::optional<Lifetime> lifetime(std::in_place);
  const std::function<void(int)> add = lifetime->Guard([&sum](int value) { sum += value; });
  add(1);
  add(2);
  lifetime.reset();
  add(4);
  EXPECT_EQ(sum, 3);
}

}  // namespace
}  // namespace slotmesh
