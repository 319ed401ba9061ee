#include "gossip/bus/grpc_loop.h"

#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>

#include <memory>
#include <string>
#include <thread>

#include "gossip/bus/bus.grpc.pb.h"
#include "gtest/gtest.h"

namespace slotmesh::bus {
namespace {

// A wait of this length fails the test by its time limit.
constexpr absl::Duration kUntilWoken = absl::Hours(24);

class GrpcLoopTest : public ::testing::Test {
 protected:
  GrpcLoopTest() {
    grpc::ServerBuilder builder;
    builder.RegisterService(&service_);
    loop_ = std::make_unique<GrpcLoop>(builder.AddCompletionQueue());
    server_ = builder.BuildAndStart();
  }
  ~GrpcLoopTest() override {
    server_->Shutdown();
    loop_.reset();
  }

  wire::Bus::AsyncService service_;
  std::unique_ptr<GrpcLoop> loop_;
  std::unique_ptr<grpc::Server> server_;
};

TEST_F(GrpcLoopTest, ATaskThatATaskPostsRunsInTheNextTurn) {
  std::string order;
  loop_->Post([&] {
    loop_->Post([&] { order += "c"; });
    order += "a";
  });
  loop_->Post([&] { order += "b"; });
  loop_->RunOnce(kUntilWoken);
  EXPECT_EQ(order, "ab");
  loop_->RunOnce(kUntilWoken);
  EXPECT_EQ(order, "abc");
}

TEST_F(GrpcLoopTest, NoPostFromAnotherThreadIsMissed) {
  constexpr int kTasks = 20'000;
  int next = 0;
  std::thread poster([&] {
    for (int i = 0; i < kTasks; ++i) loop_->Post([&next, i] { EXPECT_EQ(next++, i); });
  });
  while (next < kTasks) loop_->RunOnce(kUntilWoken);
  poster.join();
}

TEST_F(GrpcLoopTest, AClosedLoopReleasesItsTasksWithoutRunningThem) {
  const auto runs = std::make_shared<int>(0);
  loop_->Post([runs] { ++*runs; });
  loop_->Close();
  loop_->Post([runs] { ++*runs; });
  loop_->RunOnce(absl::ZeroDuration());
  EXPECT_EQ(*runs, 0);
  EXPECT_EQ(runs.use_count(), 1);
}

}  // namespace
}  // namespace slotmesh::bus
