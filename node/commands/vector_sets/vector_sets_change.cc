// Vector set commands that write.
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "node/commands/vector_sets/vector_sets_handlers.h"
#include "node/commands/vector_sets/vector_words.h"

namespace slotmesh::node {
namespace {

struct VAddRequest {
  std::vector<float> vector;
  uint32_t reduce_to = 0;  // 0: as it is.
  std::string_view element;
  VectorForm form = VectorForm::kInt8;
  int64_t links = 16;
  int64_t effort = 200;
  std::optional<std::string_view> attributes;
};

// [REDUCE n] vector element
bool ParseVectorAndElement(CommandContext& ctx, Args args, size_t* at, VAddRequest* request) {
  if (EqualsIgnoreCase(args[*at], "REDUCE")) {
    int64_t dimensions;
    if (!IntegerInOrReply(ctx, args[*at + 1], 1, VectorShape::kDimensionsMax, kInvalidVector,
                          &dimensions)) {
      return false;
    }
    request->reduce_to = static_cast<uint32_t>(dimensions);
    *at += 2;
  }
  request->vector = ParseVector(args, at);
  const size_t size = request->vector.size();
  if (size == 0 || request->reduce_to > size ||
      uint64_t{request->reduce_to} * size > VectorSet::kReductionMax) {
    ctx.reply().Error(kInvalidVector);
    return false;
  }
  if (*at == args.size()) {
    ctx.reply().Error(WrongArity(ctx.command().full_name()));
    return false;
  }
  request->element = args[(*at)++];
  return true;
}

// [CAS] [NOQUANT | Q8 | BIN] [EF n] [SETATTR text] [M n]. CAS asks for a thread, which is not
// needed here.
bool ParseVAddOptions(CommandContext& ctx, Args args, VAddRequest* request) {
  for (size_t at = 0; at < args.size(); ++at) {
    const std::string_view option = args[at];
    const bool has_more = at + 1 < args.size();
    if (EqualsIgnoreCase(option, "CAS")) {
      continue;
    } else if (EqualsIgnoreCase(option, "NOQUANT")) {
      request->form = VectorForm::kFloat;
    } else if (EqualsIgnoreCase(option, "Q8")) {
      request->form = VectorForm::kInt8;
    } else if (EqualsIgnoreCase(option, "BIN")) {
      request->form = VectorForm::kBit;
    } else if (EqualsIgnoreCase(option, "EF") && has_more) {
      if (!IntegerInOrReply(ctx, args[++at], 1, kEffortMax, "ERR invalid EF", &request->effort)) {
        return false;
      }
    } else if (EqualsIgnoreCase(option, "M") && has_more) {
      if (!IntegerInOrReply(ctx, args[++at], VectorShape::kLinksMin, VectorShape::kLinksMax,
                            "ERR invalid M", &request->links)) {
        return false;
      }
    } else if (EqualsIgnoreCase(option, "SETATTR") && has_more) {
      request->attributes = args[++at];
    } else {
      ctx.reply().Error("ERR invalid option after element");
      return false;
    }
  }
  return true;
}

// The set is made as the first VADD says; later ones must say the same.
bool FitsOrReply(CommandContext& ctx, const VAddRequest& request, const VectorSet& set) {
  const VectorShape& shape = set.shape();
  const size_t given = request.vector.size();
  if (request.form != shape.form) {
    ctx.reply().Error("ERR asked quantization mismatch with existing vector set");
  } else if (request.links != shape.links) {
    ctx.reply().Error("ERR asked M value mismatch with existing vector set");
  } else if (set.reduced_from() == 0 ? given != shape.dimensions
                                     : request.reduce_to != shape.dimensions) {
    ReplyDimensionMismatch(ctx, given, shape.dimensions);
  } else if (set.reduced_from() == 0 && request.reduce_to > 0) {
    ctx.reply().Error("ERR cannot add projection to existing set without projection");
  } else if (given != set.given_dimensions()) {
    ReplyReductionMismatch(ctx, given, set.reduced_from());
  } else {
    return true;
  }
  return false;
}

std::unique_ptr<VectorSet> NewSetFor(const VAddRequest& request) {
  const auto given = static_cast<uint32_t>(request.vector.size());
  const VectorShape shape = {.dimensions = request.reduce_to > 0 ? request.reduce_to : given,
                             .form = request.form,
                             .links = static_cast<uint16_t>(request.links)};
  return std::make_unique<VectorSet>(shape, request.reduce_to > 0 ? given : 0);
}

}  // namespace

// VADD key [REDUCE n] vector element [option ...]: 1 if the element is new.
void VAdd(CommandContext& ctx, Args args) {
  VAddRequest request;
  size_t at = 2;
  if (!ParseVectorAndElement(ctx, args, &at, &request)) return;
  if (!ParseVAddOptions(ctx, args.subspan(at), &request)) return;
  const HashedKey key = ctx.Key(1);
  EntryRef ref;
  VectorSet* set;
  if (!FindObjectToWrite(ctx, key, &ref, &set)) return;
  std::unique_ptr<VectorSet> made;
  if (set == nullptr) {
    made = NewSetFor(request);
    set = made.get();
  } else if (!FitsOrReply(ctx, request, *set)) {
    return;
  }
  const bool added = set->Put(request.element, set->Encode(request.vector),
                              static_cast<size_t>(request.effort), ctx.random());
  if (request.attributes) set->SetAttributes(request.element, *request.attributes);
  if (made != nullptr) {
    InsertObject(ctx, key, made.release());
  } else {
    ctx.db().SignalModified(key);
  }
  ctx.MarkChanged();
  ctx.reply().Bool(added);
}

// VREM key element: 1 if it was there.
void VRem(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  EntryRef ref;
  VectorSet* set;
  if (!FindObjectToWrite(ctx, key, &ref, &set)) return;
  const bool removed = set != nullptr && set->Remove(args[2]);
  ctx.reply().Bool(removed);
  if (!removed) return;
  ctx.MarkChanged();
  ctx.db().SignalModified(key);
  if (set->size() == 0) ctx.db().Delete(key, ctx.now_ms());
}

// VSETATTR key element text: 1 if the element is there. An empty text removes its attributes.
void VSetAttr(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  EntryRef ref;
  VectorSet* set;
  if (!FindObjectToWrite(ctx, key, &ref, &set)) return;
  const bool found = set != nullptr && set->Find(args[2]) != nullptr;
  ctx.reply().Bool(found);
  if (!found) return;
  set->SetAttributes(args[2], args[3]);
  ctx.MarkChanged();
  ctx.db().SignalModified(key);
}

}  // namespace slotmesh::node
