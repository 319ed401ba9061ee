#include "node/cluster/driver/resolver.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/synchronization/notification.h"
#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

TEST(ResolverTest, AnAddressResolvesToItself) {
  EXPECT_EQ(*LookUpHost("192.0.2.1"), std::vector<std::string>{"192.0.2.1"});
  EXPECT_EQ(*LookUpHost("2001:db8::1"), std::vector<std::string>{"2001:db8::1"});
}

TEST(ResolverTest, AHangingLookupDelaysNeitherOtherNamesNorTheEnd) {
  const auto release = std::make_shared<absl::Notification>();
  absl::Notification answered;
  absl::Notification threads_ended;
  std::vector<std::string> hosts;
  // The last copy of the function notifies, and the threads own those copies.
  Resolver::LookUp look_up = [release, guard = std::shared_ptr<void>(nullptr, [&](void*) {
                                         threads_ended.Notify();
                                       })](const std::string& host) {
    if (host == "slow") release->WaitForNotification();
    return std::vector<std::string>{"192.0.2.1"};
  };
  std::optional<Resolver> resolver;
  resolver.emplace(
      [&](const std::string& host, const IpAddresses&) {
        hosts.push_back(host);
        answered.Notify();
      },
      look_up);
  look_up = nullptr;
  resolver->Resolve("slow");
  resolver->Resolve("quick");
  answered.WaitForNotification();
  resolver.reset();
  release->Notify();
  threads_ended.WaitForNotification();
  EXPECT_EQ(hosts, std::vector<std::string>{"quick"});
}

}  // namespace
}  // namespace slotmesh::node
