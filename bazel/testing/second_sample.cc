// Cases for main_test.py and report_test.py.
#include "gtest/gtest.h"

TEST(Second, Fails) { FAIL(); }
