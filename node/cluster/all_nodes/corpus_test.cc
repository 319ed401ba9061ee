// A node understands the requests and answers of every protocol version (bazel/corpus.h).
#include "bazel/corpus.h"

#include "gtest/gtest.h"
#include "node/cluster/all_nodes/frames.h"

namespace slotmesh::node::all_nodes {
namespace {

TEST(AllNodesCorpus, FramesOfEachVersionAreUnderstood) {
  const slots::MapVersion version{slots::LogId::FromBytes(std::string(20, 'L')), 2, 300};
  Corpus corpus{.package = "node/cluster/all_nodes"};
  corpus.today["request"] = Encode(RequestFrame{1, Topic::kInfo, {"app", ""}});
  corpus.today["urgent_request"] = Encode(RequestFrame{1, Topic::kScriptKill, {"eval"}});
  corpus.today["answer"] = Encode(AnswerFrame{1, {"12", "0"}});
  corpus.today["map_request"] = Encode(MapRequestFrame{version});
  corpus.today["map_report"] = Encode(MapReportFrame{version});
  corpus.again = [](const std::string&, const std::string& bytes) -> absl::StatusOr<std::string> {
    const std::optional<Frame> frame = Decode(bytes);
    if (!frame.has_value()) return absl::InvalidArgumentError("no frame");
    return Encode(*frame);
  };
  CheckCorpus(corpus);
}

}  // namespace
}  // namespace slotmesh::node::all_nodes
