// The headers that many tests include; see BUILD.

#include <filesystem>
#include <fstream>

#include "bazel/precompiled/headers.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
