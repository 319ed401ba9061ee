// Cases for main_test.py and report_test.py.
#include "gtest/gtest.h"

TEST(First, Passes) { SUCCEED(); }
TEST(First, IsSkipped) { GTEST_SKIP() << "the moon is missing"; }

class Numbers : public testing::TestWithParam<int> {};
TEST_P(Numbers, Pass) { SUCCEED(); }
INSTANTIATE_TEST_SUITE_P(Two, Numbers, testing::Values(1, 2));
