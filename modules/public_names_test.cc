// The names in the public headers of Redis and Valkey against what the server answers for.
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <sstream>
#include <string>

#include "modules/get_api.h"
#include "modules/testing/families.h"

namespace slotmesh::modules {
namespace {

TEST(PublicNamesTest, NoModuleMeetsANullPointer) {
  const node::TestEngine engine(ModuleTestOptions());
  std::ifstream file("modules/sdk/public_names.txt");
  std::map<std::string, int> counts;
  std::string prefix;
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("= ")) prefix = line.substr(2);
    if (line.starts_with('#') || line.starts_with('=')) continue;
    std::istringstream names(line);
    for (std::string name; names >> name; ++counts[prefix]) {
      void* function = nullptr;
      EXPECT_EQ(GetApi((prefix + name).c_str(), &function), 0) << prefix << name;
      EXPECT_NE(function, nullptr) << prefix << name;
    }
  }
  EXPECT_EQ(counts, (std::map<std::string, int>{{"RedisModule_", 396}, {"ValkeyModule_", 376}}));
}

}  // namespace
}  // namespace slotmesh::modules
