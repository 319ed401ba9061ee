#include "admin/resp/cause.h"

#include "admin/resp/locate.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

TEST(CauseTest, SurvivesRewording) {
  const absl::Status busy = About({"h", 1}, FromError({"h", 1}, "BUSY running a script"));
  EXPECT_EQ(CauseOf(busy), Cause::kBusy);
  EXPECT_EQ(ReplyIn(busy), "BUSY running a script");
  EXPECT_EQ(CauseOf(About({"h", 1}, WithCause(absl::UnavailableError(""), Cause::kHungUp))),
            Cause::kHungUp);
}

TEST(CauseTest, NeitherMessagesNorValuesHaveOne) {
  EXPECT_EQ(CauseOf(absl::UnavailableError("NOPERM x")), Cause::kOther);
  EXPECT_EQ(CauseOf(RefusalOf("BUSYKEY exists", "the key: NOPERM ")), Cause::kKeyExists);
  EXPECT_EQ(CauseOf(node::ReplyValue{.kind = node::ReplyKind::kSimple, .text = "MOVED 1 h:1"}),
            Cause::kOther);
}

}  // namespace
}  // namespace slotmesh::admin
