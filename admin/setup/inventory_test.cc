#include "admin/setup/inventory.h"

#include <gtest/gtest.h>

#include "admin/setup/certificates.h"

namespace slotmesh::admin::setup {
namespace {

constexpr absl::Duration kYear = absl::Hours(24 * 365);

class InventoryTest : public testing::Test {
 protected:
  InventoryTest() {
    Passwords passwords;
    *inventory_.mutable_cluster() = NewCluster("prod", 7000, &passwords);
    EXPECT_TRUE(AddHost(*ParseHost("10.0.0.1=a", nullptr), &inventory_).ok());
    EXPECT_TRUE(IssueMissingCertificates(start_, kCertificateLifetime, &key_, &inventory_).ok());
  }

  std::string Problem(const std::string& ca, absl::Duration later,
                      const std::string& address = "10.0.0.1") {
    return std::string(
        CheckKeyPair(inventory_.hosts(0).identity(), ca, address, start_ + later).message());
  }

  const absl::Time start_ = absl::FromUnixSeconds(1'800'000'000);
  Inventory inventory_;
  std::string key_;
};

TEST_F(InventoryTest, ACertificateServesItsHostFromAnHourAgoForFiveYears) {
  const std::string& ca = inventory_.cluster().ca();
  EXPECT_EQ(Problem(ca, -absl::Minutes(59)), "");
  EXPECT_EQ(Problem(ca, 5 * kYear), "");
  EXPECT_EQ(Problem(ca, -absl::Minutes(61)), "certificate is not yet valid");
  EXPECT_EQ(Problem(ca, 5.01 * kYear), "certificate has expired");
  EXPECT_NE(Problem(ca, kYear, "10.0.0.2"), "");
  EXPECT_NE(Problem(MakeCa("other", start_)->certificate(), kYear), "");
}

TEST_F(InventoryTest, ALateRenewalExtendsTheCaAndSuitsClientsWithTheOldOne) {
  const std::string old_ca = inventory_.cluster().ca();
  inventory_.mutable_hosts(0)->clear_identity();
  ASSERT_TRUE(
      IssueMissingCertificates(start_ + 9 * kYear, kCertificateLifetime, &key_, &inventory_).ok());
  EXPECT_EQ(Problem(old_ca, 9 * kYear), "");
  EXPECT_EQ(Problem(inventory_.cluster().ca(), 13 * kYear), "");
}

TEST_F(InventoryTest, AnotherKeyCannotExtendTheCa) {
  std::string other = MakeCa("other", start_)->key();
  EXPECT_EQ(IssueMissingCertificates(start_ + 11 * kYear, kYear, &other, &inventory_).message(),
            "the key belongs to another certificate");
}

TEST_F(InventoryTest, AdoptsChangedUsersAndDropsDeletedOnes) {
  AdoptUsers({"user administrator on", "user app off", "user other on"},
             inventory_.mutable_cluster());
  ASSERT_EQ(inventory_.cluster().users_size(), 1);
  EXPECT_EQ(inventory_.cluster().users(0), "user app off");
}

TEST(ParseHost, TakesAddressesAndNamesThatHaveOne) {
  const auto resolve = [](const std::string& name) -> std::vector<std::string> {
    return {"fd00::7", "10.0.0.7", name == "pool" ? "10.0.0.8" : "10.0.0.7"};
  };
  EXPECT_EQ(ParseHost("[FD00:0::1]=b", resolve)->name(), "fd00::1");
  EXPECT_EQ(ParseHost("db1.example", resolve)->address(), "10.0.0.7");
  for (const char* const wrong :
       {"pool", "10.0.11", "10.0.0.1:7000", "10.0.0.1=", "0.0.0.0", "../a", "a,DNS:b", ""})
    EXPECT_FALSE(ParseHost(wrong, resolve).ok()) << wrong;
}

}  // namespace
}  // namespace slotmesh::admin::setup
