// What nodes of every version tell each other of their subscribers is understood (bazel/corpus.h).
#include "bazel/corpus.h"

#include "gtest/gtest.h"
#include "node/cluster/pubsub/frames.h"

namespace slotmesh::node {
namespace {

TEST(PubSubCorpus, WhatEachVersionSaidIsUnderstood) {
  Corpus corpus{.package = "node/cluster/pubsub"};
  corpus.today["message"] = EncodePubSub(MessageFrame{ChannelKind::kChannel, 7, "news", "text"});
  corpus.today["message.tenant"] =
      EncodePubSub(MessageFrame{ChannelKind::kShard, 7, "news", "text", "shop"});
  corpus.today["interest"] = EncodePubSub(InterestFrame{8, true, {1, 2}, {"n*"}});
  corpus.today["change"] = EncodePubSub(ChangeFrame{7, 8, {3}, {4}});
  corpus.today["event"] = EncodePubSub(EventFrame{7, "app", "__keyevent@0__:set", "k"});
  corpus.again = [](const std::string&, const std::string& bytes) -> absl::StatusOr<std::string> {
    const std::optional<PubSubFrame> frame = DecodePubSub(bytes);
    if (!frame.has_value()) return absl::InvalidArgumentError("no frame");
    return EncodePubSub(*frame);
  };
  CheckCorpus(corpus);
}

}  // namespace
}  // namespace slotmesh::node
