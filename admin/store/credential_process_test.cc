#include "admin/store/credential_process.h"

#include <thread>
#include <utility>

#include "admin/store/testing/fake_machine.h"
#include "gmock/gmock.h"

namespace slotmesh::backup {
namespace {

TEST(CredentialProcessTest, AProgramThatHangsIsKilled) {
  FakeMachine machine;
  EXPECT_EQ(RunCredentialProcess("sleep 10000", machine.Environment()).status().message(),
            "it did not end in time");
  EXPECT_EQ(machine.elapsed(), kProcessTimeMax);
}

TEST(CredentialProcessTest, NoShellReadsTheWordsAndFailuresNameTheirCause) {
  FakeMachine machine;
  StoreEnvironment timeless = machine.Environment();
  timeless.sleep = [](absl::Duration) { std::this_thread::yield(); };
  EXPECT_EQ(RunCredentialProcess("echo \"a  b\" $HOME;", timeless).value(), "a  b $HOME;\n");
  for (const auto& [command, cause] :
       {std::pair("yes", "too large"), {"sh -c 'exit 3'", "exit code 3"}, {"echo 'a", "quotes"}}) {
    EXPECT_THAT(RunCredentialProcess(command, timeless).status().ToString(),
                ::testing::HasSubstr(cause));
  }
}

}  // namespace
}  // namespace slotmesh::backup
