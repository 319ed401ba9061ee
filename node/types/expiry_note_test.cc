#include "node/types/expiry_note.h"

#include <gtest/gtest.h>

namespace slotmesh::node {
namespace {

constexpr UnixMillis kNotedAt = 1'700'000'123'456;

TEST(ExpiryNote, NoExpiryIsNeverDue) {
  EXPECT_EQ(ExpiryNote(kNoExpiry, kNotedAt), kNoExpiryNote);
  EXPECT_FALSE(NoteIsDue(kNoExpiryNote, kNotedAt));
}

// Due from the second of the expiry on, and for hours after.
TEST(ExpiryNote, IsDueFromItsSecondOn) {
  for (int64_t delay_s = 0; delay_s <= kHorizonSeconds; delay_s += 37) {
    const uint16_t note = ExpiryNote(kNotedAt + delay_s * 1000, kNotedAt);
    ASSERT_NE(note, kNoExpiryNote);
    if (delay_s > 0) {
      ASSERT_FALSE(NoteIsDue(note, kNotedAt + delay_s * 1000 - 1000)) << delay_s;
    }
    ASSERT_TRUE(NoteIsDue(note, kNotedAt + delay_s * 1000)) << delay_s;
    ASSERT_TRUE(NoteIsDue(note, kNotedAt + delay_s * 1000 + 4 * 3'600'000)) << delay_s;
  }
}

TEST(ExpiryNote, FarExpiriesComeUpOncePerHorizon) {
  for (const UnixMillis expiry : {kNotedAt + 1'000'000'000, INT64_MAX}) {
    const uint16_t note = ExpiryNote(expiry, kNotedAt);
    EXPECT_FALSE(NoteIsDue(note, kNotedAt + (kHorizonSeconds - 1) * 1000));
    EXPECT_TRUE(NoteIsDue(note, kNotedAt + kHorizonSeconds * 1000));
  }
}

TEST(ExpiryNote, PastExpiriesAreDueNow) {
  for (const UnixMillis expiry :
       {kNotedAt - 1, kNotedAt - 100'000'000'000, UnixMillis{0}, UnixMillis{-5}}) {
    EXPECT_TRUE(NoteIsDue(ExpiryNote(expiry, kNotedAt), kNotedAt)) << expiry;
  }
}

}  // namespace
}  // namespace slotmesh::node
