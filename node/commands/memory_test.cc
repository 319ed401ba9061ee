// What INFO and MEMORY STATS count as overhead, with replicas that a script does not have.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "node/commands/server/server.h"
#include "node/commands/testing/server_family.h"

namespace slotmesh::node {
namespace {

class FakeReplicas : public ReplicationView {
 public:
  void WriteInfo(InfoText&) const override {}
  size_t backlog_bytes() const override { return stream; }
  size_t replicas_bytes() const override { return needed_by_slow; }
  bool copying() const override { return false; }
  void CancelCopy() override {}
  bool BeginHandOver(int64_t) override { return false; }
  bool handing_over() const override { return false; }
  void AbortHandOver() override {}
  std::vector<ReplicaProgress> Progress() const override { return {}; }
  void ForgetHistory() override {}

  size_t stream = 0;
  size_t needed_by_slow = 0;
};

class MemoryTest : public testing::Test {
 protected:
  TestEngine::Options Options() {
    TestEngine::Options options;
    options.families = SessionFamilies();
    for (TestFamily& family : options.families) {
      const bool is_server = family.rows.data() == ServerPlainCommands().data() ||
                             family.rows.data() == ServerContainerCommands().data();
      if (!is_server) continue;
      family.make_state = [this, make = family.make_state](TestEngine& engine) {
        std::shared_ptr<void> state = make(engine);
        static_cast<ServerFamily*>(state.get())->replication = &replicas_;
        return state;
      };
    }
    return options;
  }

  std::string Ask(const std::vector<std::string_view>& words) {
    engine_.dispatcher().Execute(client_, words, RequestOrigin::kClient);
    std::string reply = client_.output.ToString();
    client_.output.Clear();
    return reply;
  }
  // The number behind a text; -1 if it is not there.
  static int64_t NumberBehind(const std::string& reply, const std::string& text) {
    const size_t at = reply.find(text);
    return at == std::string::npos ? -1 : std::stoll(reply.substr(at + text.size()));
  }
  int64_t Info(const std::string& field) {
    return NumberBehind(Ask({"INFO", "memory"}), "\r\n" + field + ":");
  }
  int64_t Stat(const std::string& name) {
    return NumberBehind(Ask({"MEMORY", "STATS"}), "\r\n" + name + "\r\n:");
  }

  FakeReplicas replicas_;
  TestEngine engine_{Options()};
  Client client_{1, nullptr};
};

TEST_F(MemoryTest, TheReplicationStreamIsOverheadAndNoData) {
  const int64_t before = Info("used_memory_overhead");
  replicas_.stream = 1'000'000;
  replicas_.needed_by_slow = 300'000;
  EXPECT_EQ(Info("mem_replication_backlog"), 700'000);
  EXPECT_EQ(Info("mem_clients_slaves"), 300'000);
  EXPECT_EQ(Info("mem_total_replication_buffers"), 1'000'000);
  // A client's own buffers change a little.
  EXPECT_NEAR(static_cast<double>(Info("used_memory_overhead") - before), 1'000'000, 50'000);
  EXPECT_EQ(Stat("replication.backlog"), 700'000);
  EXPECT_EQ(Stat("clients.slaves"), 300'000);
}

}  // namespace
}  // namespace slotmesh::node
