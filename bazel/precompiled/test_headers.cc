// The headers that many tests include; see BUILD.

#include "gmock/gmock.h"
#include "gtest/gtest.h"
