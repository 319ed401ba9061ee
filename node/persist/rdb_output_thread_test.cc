#include "node/persist/rdb_output_thread.h"

#include <atomic>
#include <memory>
#include <string>
#include <utility>

#include "absl/synchronization/notification.h"
#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

constexpr size_t kChunkBytes = 1 << 20;
constexpr int kChunks = 48;

// A disk that takes nothing until it is told to.
class BlockedFile : public OutputFile {
 public:
  explicit BlockedFile(absl::Notification& released) : released_(released) {}
  absl::Status Write(std::string_view) override {
    released_.WaitForNotification();
    return absl::OkStatus();
  }
  absl::Status Commit() override { return absl::OkStatus(); }
  void SetHurried(bool now) override { hurried = now; }

  std::atomic<bool> hurried = false;

 private:
  absl::Notification& released_;
};

TEST(RdbOutputThreadTest, AFloodIsCountedAndHurriesTheFile) {
  absl::Notification released;
  const BufferAccount buffers;
  auto owned = std::make_unique<BlockedFile>(released);
  const BlockedFile& file = *owned;
  RdbOutputThread output(
      std::move(owned), {.compress = false}, [] {}, buffers);
  while (output.WantsMore()) output.Append({.bytes = std::string(kChunkBytes, 'x')});
  EXPECT_EQ(output.surplus_bytes(), 0u);
  EXPECT_FALSE(file.hurried);

  for (int i = 0; i < kChunks; ++i) output.Append({.bytes = std::string(kChunkBytes, 'x')});
  EXPECT_GE(output.surplus_bytes(), kChunks * kChunkBytes);
  EXPECT_GT(buffers.bytes(), output.surplus_bytes());
  EXPECT_TRUE(file.hurried);

  released.Notify();
  output.WaitForRoom();
  EXPECT_EQ(output.surplus_bytes(), 0u);
  EXPECT_FALSE(file.hurried);
  output.Finish();
  output.Join();
  EXPECT_TRUE(output.status().ok());
  EXPECT_EQ(buffers.bytes(), 0u);
}

}  // namespace
}  // namespace slotmesh::node
