#include "node/process/file_log.h"

#include <unistd.h>

#include <fstream>
#include <iterator>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

using testing::MatchesRegex;

class FileLogTest : public testing::Test {
 protected:
  FileLogTest() : log_(*FileLog::Open(path_)) {}
  ~FileLogTest() override { unlink(path_.c_str()); }

  // Since the last call.
  std::string Written() {
    std::ifstream file(path_);
    file.seekg(read_);
    std::string text{std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
    read_ += static_cast<std::streamoff>(text.size());
    return text;
  }

  const std::string path_ = testing::TempDir() + "/file_log_test." + std::to_string(getpid());
  const std::unique_ptr<FileLog> log_;
  std::streamoff read_ = 0;
};

TEST_F(FileLogTest, LinesAreAsRedisWritesThem) {
  log_->Notice("hello");
  EXPECT_THAT(Written(), MatchesRegex("[0-9]+:M [0-9]+ [A-Z][a-z]+ [0-9]+ "
                                      "[0-9]+:[0-9]+:[0-9]+\\.[0-9]+ \\* hello\n"));
}

TEST_F(FileLogTest, AReplicaSaysSo) {
  log_->SetRole(/*is_replica=*/true);
  log_->Warning("hello");
  EXPECT_THAT(Written(), MatchesRegex("[0-9]+:S .* # hello\n"));
  log_->SetFormat(LogFormat::kLogfmt, LogTimestamp::kLegacy);
  log_->Warning("hello");
  EXPECT_THAT(Written(), MatchesRegex("pid=[0-9]+ role=replica .*"));
}

TEST_F(FileLogTest, LogfmtKeepsEachLineOneLine) {
  log_->SetFormat(LogFormat::kLogfmt, LogTimestamp::kMilliseconds);
  log_->set_threshold(Log::Severity::kVerbose);
  log_->Write(Log::Severity::kDebug, "dropped");
  log_->Verbose("say \"hello\"\r\nworld");
  EXPECT_THAT(Written(), MatchesRegex("pid=[0-9]+ role=primary timestamp=\"[0-9]+\" level=info "
                                      "message=\"say 'hello'  world\"\n"));
}

TEST_F(FileLogTest, JsonEscapesTheMessageAndReplacesInvalidUtf8) {
  log_->SetFormat(LogFormat::kJson, LogTimestamp::kMilliseconds);
  log_->Warning("say \"a\\b\"\r\n\xff");
  const std::string line = Written();
  EXPECT_THAT(line, MatchesRegex(R"(\{"pid":[0-9]+,"role":"primary","timestamp":"[0-9]+",.*)"));
  EXPECT_THAT(line, testing::EndsWith(R"("level":"warning","message":"say \"a\\b\"\r\n)"
                                      "\xef\xbf\xbd\"}\n"));
}

TEST_F(FileLogTest, TimesAreInTheFormAskedFor) {
  log_->SetFormat(LogFormat::kLegacy, LogTimestamp::kIso8601);
  log_->Notice("hello");
  EXPECT_THAT(Written(), MatchesRegex("[0-9]+:M [0-9]+-[0-9]+-[0-9]+T[0-9]+:[0-9]+:[0-9]+\\.[0-9]+"
                                      "[+-][0-9]+:[0-9]+ \\* hello\n"));
  log_->SetFormat(LogFormat::kLegacy, LogTimestamp::kMilliseconds);
  log_->Notice("hello");
  EXPECT_THAT(Written(), MatchesRegex("[0-9]+:M [0-9]+ \\* hello\n"));
}

}  // namespace
}  // namespace slotmesh::node
