#include "node/json/cbor_parser.h"

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "node/json/testing/texts.h"
#include "slots/base/strings.h"

namespace slotmesh::node::json {
namespace {

std::string FromCbor(const char* hex) {
  const std::optional<Value> value = ParseCbor(absl::HexStringToBytes(hex));
  return value.has_value() ? TextOf(value->view()) : "refused";
}

TEST(Cbor, ReadsWhatRedisStores) {
  EXPECT_EQ(FromCbor("a161788501"
                     "3863"
                     "62c3bc"
                     "f6f93555"),
            R"({"x":[1,-100,"ü",null,0.333251953125]})");
  EXPECT_EQ(FromCbor("1bffffffffffffffff"), "18446744073709551615");
  EXPECT_EQ(FromCbor("d84d44d4fe0900"), "[-300,9]");
  for (const char* floats : {"d85444cd3400c8", "da00010000449a3e00c1", "d855489a99993e000000c1"})
    EXPECT_EQ(FromCbor(floats), "[0.3,-8.0]");
}

TEST(Cbor, RefusesWhatJsonCannotHold) {
  for (const char* hex : {"", "0101", "f97c00", "a10101", "4100", "9bffffffffffffffff", "d84d4100"})
    EXPECT_EQ(FromCbor(hex), "refused") << hex;
}

}  // namespace
}  // namespace slotmesh::node::json
