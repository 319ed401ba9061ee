#include "node/cluster/control/agreed_secret.h"

#include <sys/stat.h>

#include <fstream>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

using testing::HasSubstr;

TEST(SecretFileTest, KeepsTheSecretForItsOwnerAlone) {
  const std::string path = testing::TempDir() + "kept.secret";
  const auto folder = *ledger::OpenSharedLogDisk(testing::TempDir(), ledger::kOwnerOnly);
  const auto file = MakeSecretFile(*folder, "kept.secret");
  EXPECT_EQ(file->Load().value_or(AgreedSecret{"?", true}), AgreedSecret());
  for (const AgreedSecret& secret :
       {AgreedSecret{"0123", false}, AgreedSecret{.secret = "0123", .pinned = true},
        AgreedSecret{"4567", true}}) {
    ASSERT_TRUE(file->Save(secret).ok());
    EXPECT_EQ(MakeSecretFile(*folder, "kept.secret")->Load().value_or(AgreedSecret()), secret);
  }
  struct stat info {};
  ASSERT_EQ(stat(path.c_str(), &info), 0);
  EXPECT_EQ(info.st_mode & 0777, 0600u);
}

TEST(SecretFileTest, DamagedFileIsAnErrorThatSaysWhatToDo) {
  const std::string path = testing::TempDir() + "damaged.secret";
  std::ofstream(path) << "0123\n";
  const auto folder = *ledger::OpenSharedLogDisk(testing::TempDir());
  const absl::Status status = MakeSecretFile(*folder, "damaged.secret")->Load().status();
  EXPECT_TRUE(absl::IsDataLoss(status));
  EXPECT_THAT(std::string(status.message()), HasSubstr("damaged.secret"));
  EXPECT_THAT(std::string(status.message()), HasSubstr("from another member"));
}

TEST(SecretFileTest, EveryTextThatWasCutShortIsRefused) {
  const AgreedSecret secret{"0123456789", true};
  const std::string text = EncodeSecretFile(secret);
  EXPECT_EQ(DecodeSecretFile(text).value_or(AgreedSecret()), secret);
  for (size_t size = 0; size < text.size(); ++size) {
    EXPECT_FALSE(DecodeSecretFile(text.substr(0, size)).ok()) << size;
  }
  for (const char* bad : {"a\nrequired maybe\n", "\nrequired yes\n", "a\nb\nrequired no\n"}) {
    EXPECT_FALSE(DecodeSecretFile(bad).ok()) << bad;
  }
}

}  // namespace
}  // namespace slotmesh::node
