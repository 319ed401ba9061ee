#include "node/cluster/driver/nodes_conf_writer.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

slots::NodeId NodeIdOf(char digit) { return *slots::NodeId::FromHex(std::string(40, digit)); }

// Records each write and each log line. A test can make the disk hang or fail.
class Surroundings final : public ledger::LogDisk, public Log {
 public:
  std::string name() const override { return "."; }
  absl::StatusOr<std::vector<std::string>> List() override { return std::vector<std::string>(); }
  absl::StatusOr<std::string> Read(const std::string&) override { return std::string(); }
  absl::Status Truncate(const std::string&, uint64_t) override { return absl::OkStatus(); }
  absl::Status Fsync(const std::string&) override { return absl::OkStatus(); }
  absl::Status Rename(const std::string&, const std::string&) override { return absl::OkStatus(); }
  absl::Status Remove(const std::string&) override { return absl::OkStatus(); }
  absl::Status SyncDir() override { return absl::OkStatus(); }
  absl::Status Append(const std::string&, std::string_view bytes) override {
    const absl::MutexLock lock(&mutex_);
    writes_.emplace_back(bytes);
    mutex_.Await(absl::Condition(&responds_));
    return writes_.size() <= failures_ ? absl::ResourceExhaustedError("full") : absl::OkStatus();
  }
  void Write(Severity, std::string_view line) override { lines.emplace_back(line); }

  void SetResponds(bool responds) {
    const absl::MutexLock lock(&mutex_);
    responds_ = responds;
  }
  void FailFirst(size_t failures) {
    const absl::MutexLock lock(&mutex_);
    failures_ = failures;
  }
  // All writes so far, once at least `count` have begun.
  std::vector<std::string> Writes(size_t count = 0) {
    const auto enough = [&] { return writes_.size() >= count; };
    const absl::MutexLock lock(&mutex_, absl::Condition(&enough));
    return writes_;
  }

  std::vector<std::string> lines;  // Read it after the writer has ended.

 private:
  absl::Mutex mutex_;
  std::vector<std::string> writes_;
  bool responds_ = true;
  size_t failures_ = 0;
};

ClusterPicture Picture(slots::Epoch epoch, const std::string& peer_ip = "10.0.0.2") {
  slots::SlotMapData data{.current_epoch = epoch};
  data.nodes = {{.id = NodeIdOf('1')}, {.id = NodeIdOf('2'), .ip = peer_ip}};
  return {.map = slots::SlotMap::Build(std::move(data)).value()};
}

class NodesConfWriterTest : public testing::Test {
 protected:
  void Start(const std::string& text = "", absl::Duration interval = absl::Hours(1)) {
    writer_.emplace(world_, world_,
                    NodesConfWriter::Options{.name = "nodes.conf",
                                             .text = text,
                                             .listed = ParseNodesConf(text)->nodes,
                                             .interval = interval});
    writer_->SetId(NodeIdOf('1'));
  }
  std::string Saved() {
    EXPECT_TRUE(writer_->Save().ok());
    return world_.Writes().back();
  }

  Surroundings world_;
  std::optional<NodesConfWriter> writer_;
};

TEST_F(NodesConfWriterTest, ThousandsOfMapsCauseTwoWritesAndNeverWaitForTheDisk) {
  Start();
  world_.SetResponds(false);
  writer_->SetPicture(Picture(1));
  world_.Writes(1);
  for (slots::Epoch epoch = 2; epoch <= 2000; ++epoch) {
    writer_->SetPicture(Picture(epoch));
    if (epoch == 1000) world_.SetResponds(true);
  }
  writer_.reset();
  ASSERT_EQ(world_.Writes().size(), 2U);
  EXPECT_TRUE(absl::StrContains(world_.Writes()[1], "currentEpoch 2000 "));
}

TEST_F(NodesConfWriterTest, ANewAddressIsWrittenAtOnce) {
  Start();
  writer_->SetPicture(Picture(1));
  world_.Writes(1);
  writer_->SetPicture(Picture(1, "10.0.0.3"));
  EXPECT_TRUE(absl::StrContains(world_.Writes(2)[1], " 10.0.0.3:"));
}

TEST_F(NodesConfWriterTest, EditsSurviveUntilTheNodeHasAMajority) {
  const std::string edited = NodeIdOf('2').ToHex() + " 10.9.9.9:1@2\n";
  Start(edited);
  ClusterPicture picture{.has_majority = false};
  writer_->SetPicture(picture);
  EXPECT_EQ(Saved(), edited) << "The node has no map.";
  picture.remembered = Picture(7).map;
  writer_->SetPicture(picture);
  EXPECT_TRUE(absl::StrContains(Saved(), " 10.9.9.9:1@2,"));
  EXPECT_TRUE(absl::StrContains(Saved(), "currentEpoch 7 "));
  writer_->SetPicture(Picture(8));
  EXPECT_TRUE(absl::StrContains(Saved(), " 10.0.0.2:"));
}

TEST_F(NodesConfWriterTest, AnEmptyMapNeverReplacesAFullOne) {
  Start();
  writer_->SetPicture(Picture(1));
  const std::string full = Saved();
  writer_->SetPicture({});
  EXPECT_EQ(Saved(), full);
}

TEST_F(NodesConfWriterTest, AFailedWriteIsLoggedOnceAndRetried) {
  world_.FailFirst(3);
  Start("", absl::Milliseconds(1));
  writer_->SetPicture(Picture(1));
  world_.Writes(4);
  writer_.reset();
  ASSERT_EQ(world_.lines.size(), 2U);
  EXPECT_TRUE(absl::StrContains(world_.lines[0], "Cannot write nodes.conf: full"));
}

}  // namespace
}  // namespace slotmesh::node
