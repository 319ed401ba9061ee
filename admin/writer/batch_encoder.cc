#include "admin/writer/batch_encoder.h"

#include <algorithm>
#include <string_view>

#include "absl/container/inlined_vector.h"
#include "absl/strings/str_cat.h"
#include "node/resp/request_text.h"

namespace slotmesh::admin {
namespace {

void AppendSet(const KeyState& state, WriteAction action, std::string* requests) {
  const std::string ttl = state.ttl_ms > 0 ? absl::StrCat(state.ttl_ms) : "";
  absl::InlinedVector<std::string_view, 6> words = {"SET", state.key, state.payload};
  if (action == WriteAction::kAdd) words.emplace_back("NX");
  if (!ttl.empty()) words.insert(words.end(), {state.absolute_ttl ? "PXAT" : "PX", ttl});
  node::AppendRequest(*requests, words);
}

void AppendChange(const KeyState& state, WriteAction action, std::string* requests) {
  if (action == WriteAction::kLookUp) return node::AppendRequest(*requests, {"EXISTS", state.key});
  if (state.is_text) return AppendSet(state, action, requests);
  if (state.payload.empty()) return node::AppendRequest(*requests, {"DEL", state.key});
  const std::string ttl = absl::StrCat(state.ttl_ms);
  std::vector<std::string_view> words = {"RESTORE", state.key, ttl, state.payload};
  if (action == WriteAction::kReplace) words.emplace_back("REPLACE");
  if (state.absolute_ttl) words.emplace_back("ABSTTL");
  node::AppendRequest(*requests, words);
}

void AppendRun(BatchEncoder::Keys run, WriteAction action, std::string* requests) {
  std::vector<std::string_view> words = {action == WriteAction::kAdd ? "MSETNX" : "MSET"};
  words.reserve(1 + 2 * run.size());
  for (const PendingKey* key : run)
    words.insert(words.end(), {key->state->key, key->state->payload});
  node::AppendRequest(*requests, words);
}

// The number of keys at the front of `keys` that one write can carry.
size_t RunLength(BatchEncoder::Keys keys) {
  keys = keys.subspan(0, BatchEncoder::kRunKeysMax);
  const auto joins = [slot = keys.front()->slot](const PendingKey* key) {
    return key->slot == slot && !key->goes_alone && key->state->is_text &&
           key->state->ttl_ms <= 0 && key->state->payload.size() <= BatchEncoder::kRunValueBytesMax;
  };
  return std::max<size_t>(std::ranges::find_if_not(keys, joins) - keys.begin(), 1);
}

}  // namespace

bool BatchEncoder::NextPart(std::string* part) {
  part->clear();
  while (!rest_.empty() && part->size() < kPartBytes) {
    const Keys run = rest_.first(action_ == WriteAction::kLookUp ? 1 : RunLength(rest_));
    rest_.remove_prefix(run.size());
    if (run.front()->importer.has_value()) {
      node::AppendRequest(*part, {"ASKING"});
      requests_.emplace_back();
    }
    requests_.push_back(run);
    if (run.size() > 1) {
      AppendRun(run, action_, part);
    } else {
      AppendChange(*run.front()->state, action_, part);
    }
  }
  return !part->empty();
}

}  // namespace slotmesh::admin
