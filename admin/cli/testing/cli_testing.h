// A fixture that runs the command line in the test's process and keeps what it prints.
#ifndef SLOTMESH_ADMIN_CLI_TESTING_CLI_TESTING_H_
#define SLOTMESH_ADMIN_CLI_TESTING_CLI_TESTING_H_

#include <atomic>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "admin/cli/cli.h"
#include "admin/cli/testing/fake_node.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {

class CliTest : public testing::Test {
 protected:
  int Run(std::vector<std::string> arguments, const FakeNode* node = nullptr) {
    if (node != nullptr) {
      arguments.push_back("--node");
      arguments.push_back(absl::StrCat(node->port()));
    }
    out_.clear();
    err_.clear();
    return RunCli(arguments, environment_);
  }

  const DeadPort dead_;  // Keeps commands without --node away from the default address.
  std::map<std::string, std::string> env_ = {{"HOME", testing::TempDir()},
                                             {"SLOTMESH_NODE", dead_.address()}};
  std::string out_, err_;
  std::atomic<uint64_t> nonce_ = 0;
  CliEnvironment environment_{.out = [this](const std::string& text) { out_ += text; },
                              .err = [this](const std::string& text) { err_ += text; },
                              .read_line = [] { return ""; },
                              .now = [] { return absl::Now(); },
                              .sleep = [](absl::Duration duration) { absl::SleepFor(duration); },
                              .random = [this] { return ++nonce_; },
                              .getenv = [this](const char* name) -> std::optional<std::string> {
                                const auto found = env_.find(name);
                                return found == env_.end() ? std::nullopt
                                                           : std::optional(found->second);
                              },
                              .own_path = "/nowhere/slotmesh"};
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_TESTING_CLI_TESTING_H_
