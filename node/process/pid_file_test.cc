#include "node/process/pid_file.h"

#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

class UnexpectedLog : public Log {
 public:
  void Write(Severity, std::string_view line) override { ADD_FAILURE() << line; }
};

TEST(PidFile, IsRewrittenOnlyIfItNamesAnotherProcess) {
  const std::string path = testing::TempDir() + "/pid_file_test." + std::to_string(getpid());
  UnexpectedLog log;
  for (const pid_t named : {getpid(), getpid() + 1}) {
    std::ofstream(path) << named << "\n";
    const auto written = std::filesystem::last_write_time(path) - std::chrono::hours(1);
    std::filesystem::last_write_time(path, written);
    const PidFile file(path, log);
    EXPECT_EQ(std::filesystem::last_write_time(path) == written, named == getpid());
  }
}

}  // namespace
}  // namespace slotmesh::node
