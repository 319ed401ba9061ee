#include "node/cluster/driver/view_writer.h"

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "slots/ledger/map_codec.h"

namespace slotmesh::node {
namespace {

// The files and log lines that outlive a writer. Fsync blocks while `stalled` is set.
struct World : Log {
  void Write(Severity, std::string_view line) override {
    Change([&] { lines.emplace_back(line); });
  }
  void Change(const std::function<void()>& change) {
    const std::lock_guard<std::mutex> lock(mutex);
    change();
    changed.notify_all();
  }
  void Await(const std::function<bool()>& condition) {
    std::unique_lock<std::mutex> lock(mutex);
    changed.wait(lock, condition);
  }

  std::mutex mutex;
  std::condition_variable changed;
  std::map<std::string, std::string> files;
  std::vector<std::string> lines;
  int syncs = 0;
  bool stalled = false;
  bool full = false;
};

class Disk : public ledger::LogDisk {
 public:
  explicit Disk(World& world) : world_(world) {}
  std::string name() const override { return "."; }
  absl::StatusOr<std::vector<std::string>> List() override { return std::vector<std::string>(); }
  absl::StatusOr<std::string> Read(const std::string& name) override {
    if (!world_.files.contains(name)) return absl::NotFoundError(name);
    return world_.files[name];
  }
  absl::Status Append(const std::string& name, std::string_view bytes) override {
    world_.Change([&] { world_.files[name] += bytes; });
    return absl::OkStatus();
  }
  absl::Status Truncate(const std::string&, uint64_t) override { return absl::OkStatus(); }
  absl::Status Fsync(const std::string&) override {
    bool full = false;
    world_.Change([&] {
      ++world_.syncs;
      full = world_.full;
    });
    world_.Await([&] { return !world_.stalled; });
    return full ? absl::ResourceExhaustedError("the disk is full") : absl::OkStatus();
  }
  absl::Status Rename(const std::string& from, const std::string& to) override {
    world_.Change([&] { world_.files[to] = world_.files.extract(from).mapped(); });
    return absl::OkStatus();
  }
  absl::Status Remove(const std::string& name) override {
    world_.Change([&] { world_.files.erase(name); });
    return absl::OkStatus();
  }
  absl::Status SyncDir() override { return absl::OkStatus(); }

 private:
  World& world_;
};

std::shared_ptr<const ledger::View> ViewAt(uint64_t sequence) {
  auto view = std::make_shared<ledger::View>();
  view->map.version = {slots::LogId::FromBytes(std::string(20, 'l')), 1, sequence};
  return view;
}

std::unique_ptr<ViewWriter> Open(World& world) {
  return std::make_unique<ViewWriter>(std::make_unique<Disk>(world), "map", world);
}

TEST(ViewWriter, AStalledDiskBlocksNobodyAndOnlyTheNewestViewFollows) {
  World world;
  world.stalled = true;
  std::unique_ptr<ViewWriter> writer = Open(world);
  EXPECT_EQ(writer->found(), nullptr);
  writer->Store(ViewAt(1));
  world.Await([&] { return world.syncs == 1; });
  for (uint64_t sequence = 2; sequence <= 1000; ++sequence) writer->Store(ViewAt(sequence));
  world.Change([&] { world.stalled = false; });
  writer.reset();
  EXPECT_EQ(world.syncs, 2);
  EXPECT_EQ(Open(world)->found()->map.version.sequence, 1000u);
}

TEST(ViewWriter, AFailedWriteIsRetriedAndLoggedOnce) {
  World world;
  world.full = true;
  const std::unique_ptr<ViewWriter> writer = Open(world);
  writer->Store(ViewAt(7));
  world.Await([&] { return world.syncs >= 3; });
  world.Change([&] { world.full = false; });
  world.Await([&] { return world.lines.size() >= 2; });
  EXPECT_NE(world.lines[0].find("the disk is full"), std::string::npos);
  EXPECT_NE(world.lines[1].find("stored again"), std::string::npos);
  EXPECT_EQ(world.files["map"], ledger::EncodeView(*ViewAt(7)));
}

TEST(ViewWriter, ADamagedFileIsLoggedAndIgnored) {
  World world;
  world.files["map"] = ledger::EncodeView(*ViewAt(7)).substr(1);
  EXPECT_EQ(Open(world)->found(), nullptr);
  ASSERT_EQ(world.lines.size(), 1u);
  EXPECT_NE(world.lines[0].find("Cannot read"), std::string::npos);
}

}  // namespace
}  // namespace slotmesh::node
