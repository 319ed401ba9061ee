#include "admin/import/known_links.h"

#include <gtest/gtest.h>

namespace slotmesh::admin {
namespace {

class KnownLinksTest : public testing::Test {
 protected:
  KnownLinksTest() {
    known_.NoteStatistics("cmdstat_TS.CREATERULE:calls=1,usec=9\r\n");
    known_.Remember(0, "raw", "samples", {.rules = {{.target = "sums"}}});
    known_.Remember(0, "sums", "buckets", {.source = "raw"});
    known_.Remember(0, "lone", "samples", {});
  }

  KnownLinks known_;
};

TEST_F(KnownLinksTest, AReplyAppliesOnlyToItsKeyAndPayload) {
  EXPECT_EQ(known_.Find(0, "sums", "buckets")->source, "raw");
  EXPECT_TRUE(known_.Find(0, "lone", "samples")->empty());
  EXPECT_EQ(known_.Find(0, "lone", "more samples"), nullptr);
  EXPECT_EQ(known_.Find(1, "lone", "samples"), nullptr);
}

TEST_F(KnownLinksTest, OnlyACommandThatCanChangeLinksEndsAllReplies) {
  known_.NoteStatistics("cmdstat_TS.CREATERULE:calls=1,usec=9\r\ncmdstat_TS.INFO:calls=3\r\n");
  EXPECT_NE(known_.Find(0, "lone", "samples"), nullptr);
  known_.NoteStatistics("cmdstat_TS.CREATERULE:calls=2,usec=9\r\n");
  EXPECT_EQ(known_.Find(0, "lone", "samples"), nullptr);
}

TEST_F(KnownLinksTest, ADeletedKeyEndsTheRepliesThatNameIt) {
  known_.Forget(0, "sums");
  EXPECT_EQ(known_.Find(0, "raw", "samples"), nullptr);
  EXPECT_NE(known_.Find(0, "lone", "samples"), nullptr);
}

}  // namespace
}  // namespace slotmesh::admin
