#include "slots/base/plain_text.h"

#include <rapidcheck.h>

#include <string>

#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace slotmesh {
namespace {

TEST(PlainTextTest, ValidTextEscapesOnlyBytesOutsideCharacters) {
  EXPECT_EQ(ValidText("caf\xc3\xa9\n\x1b"), "caf\xc3\xa9\n\x1b");
  EXPECT_EQ(ValidText("caf\xe9 au lait"), R"(caf\xe9 au lait)");
  EXPECT_EQ(ValidText("\xed\xa0\x80\xe2\x82"), R"(\xed\xa0\x80\xe2\x82)");
}

TEST(PlainTextTest, PrintableTextAlsoEscapesControlCharacters) {
  EXPECT_EQ(PrintableText("a\tb\r\n\x1b[2J\x7f"), "a\tb\\x0d\\x0a\\x1b[2J\\x7f");
  EXPECT_EQ(PrintableText("\xc2\x9b \xc2\xa9"), "\\xc2\\x9b \xc2\xa9");
}

// The JSON library throws for a string that is not UTF-8.
TEST(PlainTextTest, AnyBytesBecomeUtf8ThatStaysAsItIs) {
  EXPECT_TRUE(rc::check([](const std::string& bytes) {
    for (const auto convert : {&ValidText, &PrintableText}) {
      const std::string text = convert(bytes);
      RC_ASSERT(nlohmann::json::parse(nlohmann::json(text).dump()).get<std::string>() == text);
      RC_ASSERT(convert(text) == text);
    }
  }));
}

}  // namespace
}  // namespace slotmesh
