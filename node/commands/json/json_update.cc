#include "node/commands/json/json_update.h"

#include "node/commands/common/lookup.h"
#include "node/json/limits.h"

namespace slotmesh::node::json {

bool Update::Open(bool (View::*accepts)() const, std::string_view legacy_error) {
  if (!FindDocumentToWrite(ctx_, key_, &document_)) return false;
  if (document_ == nullptr) return Refuse(ctx_, kNoKey);
  if (!FindTargets(ctx_, *document_, path_, &selected_)) return false;
  targets_.reserve(selected_.all().size());
  for (const Targets::Target& target : selected_.all()) {
    const bool is_accepted = (target.value.*accepts)();
    if (is_accepted) targets_.push_back({target.value, selected_.LocationOf(target)});
    accepted_.push_back(is_accepted ? &targets_.back() : nullptr);
  }
  return !legacy_ || !targets_.empty() || Refuse(ctx_, legacy_error);
}

void Update::Apply(absl::FunctionRef<void(Value& root, Target& target)> change) {
  bool has_changed = false;
  for (Target& target : targets_) {
    if (has_changed) target.value = Resolve(document_->root.view(), target.location);
    change(document_->root, target);
    has_changed |= target.result.has_value();
  }
  if (has_changed) FinishChange(ctx_, key_);
}

const Value* Update::ResultOf(uint32_t index) const {
  const Target* const target = accepted_[index];
  return target != nullptr && target->result.has_value() ? &*target->result : nullptr;
}

void Update::ReplyResults(ReplyFormat format) const {
  Reply& reply = ctx_.reply();
  absl::Span<const uint32_t> matches = selected_.matches();
  if (legacy_) {
    while (matches.size() > 1 && ResultOf(matches.back()) == nullptr) matches.remove_suffix(1);
    matches = matches.last(1);
  } else {
    reply.Array(matches.size());
  }
  size_t room = kReplyBytesMax;
  for (const uint32_t index : matches) {
    const Value* const result = ResultOf(index);
    if (result == nullptr) {
      reply.Null();
    } else if (FitReply(reply, {result->view()}, &room)) {
      ReplyValue(reply, result->view(), format);
    }
  }
}

void Update::ReplyResultsAsText() const {
  if (legacy_) return ReplyResults(ReplyFormat::kText);
  TextWriter writer;
  writer.Open('[');
  for (const uint32_t index : selected_.matches()) {
    const Value* const result = ResultOf(index);
    writer.BeginElement();
    writer.Write(result != nullptr ? result->view() : Value().view());
  }
  writer.Close(']');
  ReplyText(ctx_.reply(), writer);
}

}  // namespace slotmesh::node::json
