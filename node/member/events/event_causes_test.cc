#include "node/member/events/event_causes.h"

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

TEST(EventCauses, OverlappingChangesKeepTheirOwnActors) {
  EventCauses causes;
  const auto begin = [&](const std::string& actor, const std::string& name) {
    auto cause = causes.Begin(admin::CauseScope::kConfig, "", {actor});
    causes.LimitTo({{.name = name}});
    return cause;
  };
  const auto actor_of = [&](const std::string& name) {
    admin::ClusterEvent event{.kind = admin::EventKind::kUser, .subject = name};
    return causes.Explain(&event) ? event.actor.user : "nobody";
  };
  const std::vector running = {begin("ann", "app"), begin("bob", "app"), begin("eve", "web")};
  EXPECT_EQ(actor_of("other"), "nobody");
  EXPECT_EQ(actor_of("web"), "eve");
  EXPECT_EQ(actor_of("app"), "ann");
  EXPECT_EQ(actor_of("app"), "bob");
}

}  // namespace
}  // namespace slotmesh::node
