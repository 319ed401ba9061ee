// No bytes crash the decoders or the choice of a survivor, and each value has one encoding.
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "node/cluster/control/recovery_questions.h"
#include "slots/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace node = slotmesh::node;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto request = node::DecodeRecoveryRequest(bytes); request.ok()) {
    CHECK(node::Encode(*request) == bytes);
  }
  if (const auto answer = node::DecodeStandingAnswer(bytes); answer.ok()) {
    CHECK(node::Encode(*answer) == bytes);
    const std::vector<slotmesh::ledger::Standing> members = {answer->standing, {.views = {1, 2}}};
    CHECK(slotmesh::ledger::HasMost(members) != nullptr);
  }
  return 0;
}
