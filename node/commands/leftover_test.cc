// Keys of slots that other shards own are here and not listed.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/commands/generic/generic.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/reply_text.h"
#include "node/commands/testing/test_engine.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

class LeftoverTest : public testing::Test {
 protected:
  LeftoverTest() : engine_(Options()), client_(1, nullptr) {}

  TestEngine::Options Options() {
    TestEngine::Options options{.cluster = true, .databases = 1};
    options.families.push_back({.rows = StringCommands()});
    options.families.push_back({.rows = GenericCommands(), .make_state = [this](TestEngine&) {
                                  auto family = std::make_shared<GenericFamily>();
                                  family->leftover = [this] { return leftover_; };
                                  return family;
                                }});
    return options;
  }
  std::string Ask(const std::vector<std::string_view>& words) {
    engine_.dispatcher().Execute(client_, words, RequestOrigin::kClient);
    std::string text;
    for (const std::string& line : ReplyText(client_.output.ToString())) text += line;
    client_.output.Clear();
    return text;
  }

  slots::SlotSet leftover_;
  TestEngine engine_;
  Client client_;
};

TEST_F(LeftoverTest, CommandsOverAllKeysPassThemOver) {
  ASSERT_EQ(Ask({"SET", "mine", "1"}), "OK");
  ASSERT_EQ(Ask({"SET", "theirs", "1"}), "OK");
  EXPECT_EQ(Ask({"DBSIZE"}), "(integer) 2");
  leftover_.Add(slots::HashSlot("theirs"));
  EXPECT_EQ(Ask({"DBSIZE"}), "(integer) 1");
  EXPECT_EQ(Ask({"KEYS", "*"}).find("theirs"), std::string::npos);
  EXPECT_NE(Ask({"KEYS", "*"}).find("mine"), std::string::npos);
  const std::string scanned = Ask({"SCAN", "0", "COUNT", "1000"});
  EXPECT_EQ(scanned.find("theirs"), std::string::npos);
  EXPECT_NE(scanned.find("mine"), std::string::npos);
  for (int i = 0; i < 20; ++i) EXPECT_EQ(Ask({"RANDOMKEY"}), "\"mine\"");
  ASSERT_EQ(Ask({"DEL", "mine"}), "(integer) 1");
  EXPECT_EQ(Ask({"RANDOMKEY"}), "(nil)");
}

}  // namespace
}  // namespace slotmesh::node
