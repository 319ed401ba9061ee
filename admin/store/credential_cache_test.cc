#include "admin/store/credential_cache.h"

#include <string>

#include "admin/store/testing/fake_machine.h"
#include "gtest/gtest.h"

namespace slotmesh::backup {
namespace {

struct CredentialCacheTest : ::testing::Test, FakeMachine {
  absl::StatusOr<S3Credentials> Get() {
    return cache.Get(source, Environment(), [this]() -> absl::StatusOr<S3Credentials> {
      ++fetches;
      if (fails) return absl::UnavailableError("down");
      return S3Credentials{std::to_string(fetches), "secret", "", now + lifetime};
    });
  }

  CredentialCache cache;
  CredentialSource source;
  absl::Duration lifetime = absl::Hours(1);
  bool fails = false;
  int fetches = 0;
};

TEST_F(CredentialCacheTest, RefreshesFiveMinutesBeforeTheExpiry) {
  for (; elapsed() < absl::Hours(3); now += absl::Seconds(10))
    ASSERT_GE(Get().value().expiry - now, absl::Minutes(5));
  EXPECT_EQ(fetches, 4);
}

TEST_F(CredentialCacheTest, AFailingSourceIsAskedSeldomWhileTheOldCredentialsServe) {
  ASSERT_TRUE(Get().ok());
  fails = true;
  for (; elapsed() < absl::Minutes(65); now += absl::Seconds(1))
    ASSERT_EQ(Get().ok(), elapsed() < lifetime);
  EXPECT_LE(fetches, 17);
  fails = false;
  now -= absl::Hours(1);
  EXPECT_NE(Get().value().id, "1");
}

TEST_F(CredentialCacheTest, RejectedOrExpiredCredentialsAreReplacedOnceAMinute) {
  for (; elapsed() < absl::Minutes(5); now += absl::Seconds(1)) {
    ASSERT_TRUE(Get().ok());
    cache.Reject(source);
  }
  lifetime = -absl::Hours(1);
  for (; elapsed() < absl::Minutes(10); now += absl::Seconds(1)) ASSERT_TRUE(Get().ok());
  EXPECT_EQ(fetches, 10);
}

TEST_F(CredentialCacheTest, ASecondCallerDoesNotFetchAndACancellationIsForgotten) {
  cancelled = true;
  EXPECT_FALSE(cache.Get(source, Environment(), [this] { return Get(); }).ok());
  EXPECT_EQ(fetches, 0);
  cancelled = false;
  EXPECT_TRUE(Get().ok());
}

TEST_F(CredentialCacheTest, ForgetsTheOldestSource) {
  for (size_t i = 0; i <= kCachedSourcesMax + 1; ++i) {
    source.sts.region = std::to_string(i % (kCachedSourcesMax + 1));
    EXPECT_EQ(Get().value().id, std::to_string(i + 1));
  }
}

}  // namespace
}  // namespace slotmesh::backup
