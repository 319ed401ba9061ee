#include "node/app/settings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "node/commands/testing/test_engine.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class SettingsLog : public Log {
 public:
  void Write(Severity severity, std::string_view line) override { lines.emplace_back(line); }
  std::vector<std::string> Take() { return std::exchange(lines, {}); }
  std::vector<std::string> lines;
};

TEST(SettingsTest, RenewedTlsFilesAreReadOnceTheyCanBeUsed) {
  const std::string folder = testing::TempDir();
  const std::string make = StrCat("cd ", folder,
                                  " && openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj "
                                  "/CN=node -keyout key -out certificate 2>/dev/null");
  ASSERT_EQ(std::system(make.c_str()), 0) << "is the openssl program here?";
  const std::string key = folder + "/key";
  const std::string certificate = folder + "/certificate";
  TestEngine engine({.config = StrCat("tls-port 1\ntls-auto-reload-interval 10\ntls-key-file ", key,
                                      "\ntls-cert-file ", certificate, "\ntls-ca-cert-file ",
                                      certificate, "\n")});
  boost::asio::io_context io;
  Tls tls;
  AllocatorGauge gauge;
  Server server(io, engine.engine(), engine.dispatcher(), engine.clients(), tls, gauge);
  SettingsLog log;
  Settings settings(engine.settings(), engine.engine(), tls, server, log);
  ASSERT_TRUE(settings.Begin().ok());
  const auto after = [&](int64_t seconds) {
    engine.AdvanceMillis(seconds * 1000);
    settings.Tick();
    return log.Take();
  };
  EXPECT_THAT(after(10), IsEmpty());
  std::filesystem::rename(key, key + ".old");
  EXPECT_THAT(after(9), IsEmpty());
  EXPECT_THAT(after(1), ElementsAre(HasSubstr("cannot be used: tls-key-file")));
  EXPECT_THAT(after(10), IsEmpty());
  EXPECT_NE(tls.Accept(), nullptr);
  std::filesystem::rename(key + ".old", key);
  EXPECT_THAT(after(10), ElementsAre(HasSubstr("new connections use them")));
}

}  // namespace
}  // namespace slotmesh::node
