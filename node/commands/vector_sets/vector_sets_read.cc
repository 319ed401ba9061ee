// Vector set commands that read single elements, or the set as a whole.
#include <algorithm>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "absl/random/bit_gen_ref.h"
#include "absl/random/uniform_int_distribution.h"
#include "node/commands/common/random_count.h"
#include "node/commands/vector_sets/vector_sets_handlers.h"
#include "node/commands/vector_sets/vector_words.h"

namespace slotmesh::node {
namespace {

std::string_view FormName(VectorForm form) {
  switch (form) {
    case VectorForm::kFloat:
      return "f32";
    case VectorForm::kInt8:
      return "int8";
    case VectorForm::kBit:
      return "bin";
  }
  return "";
}

// Sets *set and *node, null where there is none. False, with WRONGTYPE replied, for another value.
bool FindNode(CommandContext& ctx, std::string_view element, const VectorSet** set,
              const VectorNode** node) {
  if (!FindObject(ctx, ctx.Key(1), set)) return false;
  *node = *set == nullptr ? nullptr : (*set)->Find(element);
  return true;
}

uint32_t Below(absl::BitGenRef random, uint64_t n) {
  return static_cast<uint32_t>(absl::uniform_int_distribution<uint64_t>(0, n - 1)(random));
}

// An end of a range of names: "-", "+", "[name" or "(name".
struct NameBound {
  std::string_view name;
  bool excluded = false;
  bool open = false;  // The first or the last of all.
};

bool ParseNameBound(std::string_view word, NameBound* bound) {
  bound->open = word == "-" || word == "+";
  if (bound->open) return true;
  if (word.size() < 2 || (word[0] != '[' && word[0] != '(')) return false;
  bound->name = word.substr(1);
  bound->excluded = word[0] == '(';
  return true;
}

// False with the error replied.
bool ParseNameRange(CommandContext& ctx, std::string_view first, std::string_view last,
                    NameBound* from, NameBound* to) {
  if (!ParseNameBound(first, from)) {
    ctx.reply().Error("ERR invalid start range format");
  } else if (!ParseNameBound(last, to)) {
    ctx.reply().Error("ERR invalid end range format");
  } else if (first == "+" || last == "-") {
    ctx.reply().Error("ERR '-' can only be used as first argument, '+' only as second");
  } else {
    return true;
  }
  return false;
}

}  // namespace

// VCARD key
void VCard(CommandContext& ctx, Args) {
  const VectorSet* set;
  if (!FindObject(ctx, ctx.Key(1), &set)) return;
  ctx.reply().Integer(set == nullptr ? 0 : static_cast<int64_t>(set->size()));
}

// VDIM key: of the vectors as they are kept.
void VDim(CommandContext& ctx, Args) {
  const VectorSet* set;
  if (!FindObject(ctx, ctx.Key(1), &set)) return;
  if (set == nullptr) return ctx.reply().Error("ERR key does not exist");
  ctx.reply().Integer(set->shape().dimensions);
}

// VISMEMBER key element
void VIsMember(CommandContext& ctx, Args args) {
  const VectorSet* set;
  const VectorNode* node;
  if (FindNode(ctx, args[2], &set, &node)) ctx.reply().Bool(node != nullptr);
}

// VEMB key element [RAW]: about the numbers that were put in; or the form, the bytes, the length of
// the vector and, of int8, the biggest number of that vector at length 1.
void VEmb(CommandContext& ctx, Args args) {
  const bool raw = args.size() == 4 && EqualsIgnoreCase(args[3], "RAW");
  if (args.size() > 3 && !raw) return ctx.reply().Error("ERR invalid option");
  const VectorSet* set;
  const VectorNode* node;
  if (!FindNode(ctx, args[2], &set, &node)) return;
  Reply& reply = ctx.reply();
  if (node == nullptr) return reply.Null();
  if (!raw) {
    const std::vector<float> vector = set->Decode(*node);
    reply.Array(vector.size());
    for (const float number : vector) reply.Double(number);
    return;
  }
  const VectorShape& shape = set->shape();
  const VectorView vector = node->vector();
  const bool has_scale = shape.form == VectorForm::kInt8;
  reply.Array(has_scale ? 4 : 3);
  reply.Simple(FormName(shape.form));
  reply.Bulk({vector.bytes, shape.plain_bytes()});
  reply.Double(vector.norm);
  if (has_scale) reply.Double(vector.scale);
}

// VGETATTR key element: nil if it has none.
void VGetAttr(CommandContext& ctx, Args args) {
  const VectorSet* set;
  const VectorNode* node;
  if (!FindNode(ctx, args[2], &set, &node)) return;
  if (node == nullptr || node->attributes().empty()) return ctx.reply().Null();
  ctx.reply().Bulk(node->attributes());
}

// VINFO key
void VInfo(CommandContext& ctx, Args) {
  const VectorSet* set;
  if (!FindObject(ctx, ctx.Key(1), &set)) return;
  Reply& reply = ctx.reply();
  if (set == nullptr) return reply.NullArray();
  const std::pair<std::string_view, size_t> numbers[] = {
      {"hnsw-m", set->shape().links},
      {"vector-dim", set->shape().dimensions},
      {"projection-input-dim", set->reduced_from()},
      {"size", set->size()},
      {"max-level", set->graph().top()},
      {"attributes-count", set->with_attributes()},
      {"vset-uid", 0},  // Clients expect it; sets have no such numbers here.
      {"hnsw-max-node-uid", set->size()},
  };
  reply.Map(1 + std::size(numbers));
  reply.Simple("quant-type");
  reply.Simple(FormName(set->shape().form));
  for (const auto& [name, number] : numbers) {
    reply.Simple(name);
    reply.Integer(static_cast<int64_t>(number));
  }
}

// VLINKS key element [WITHSCORES]: who is linked to it, for each level from the top.
void VLinks(CommandContext& ctx, Args args) {
  const bool with_scores = args.size() == 4 && EqualsIgnoreCase(args[3], "WITHSCORES");
  if (args.size() > 3 && !with_scores) {
    return ctx.reply().Error(WrongArity(ctx.command().full_name()));
  }
  const VectorSet* set;
  const VectorNode* node;
  if (!FindNode(ctx, args[2], &set, &node)) return;
  Reply& reply = ctx.reply();
  if (node == nullptr) return reply.Null();
  reply.Array(static_cast<size_t>(node->level()) + 1);
  for (int level = node->level(); level >= 0; --level) {
    const auto links = node->links(set->shape(), level);
    with_scores ? reply.Map(links.size()) : reply.Array(links.size());
    for (const uint32_t number : links) {
      const VectorNode& other = set->graph().at(number);
      reply.Bulk(set->NameOf(other));
      if (with_scores) {
        reply.Double(VectorScore(VectorDistance(set->shape(), node->vector(), other.vector())));
      }
    }
  }
}

// VRANDMEMBER key [count]: elements by chance; different ones, or with a negative count any.
void VRandMember(CommandContext& ctx, Args args) {
  if (args.size() > 3) {
    return ctx.reply().Error(WrongArity(ctx.command().full_name()));
  }
  std::optional<RandomCount> count;
  if (args.size() == 3) {
    count = RandomCountOrReply(ctx, args[2], "ERR COUNT value is not an integer");
    if (!count) return;
  }
  const VectorSet* set;
  if (!FindObject(ctx, ctx.Key(1), &set)) return;
  Reply& reply = ctx.reply();
  const auto add = [&](uint32_t number) { reply.Bulk(set->NameOf(set->graph().at(number))); };
  if (!count) return set == nullptr ? reply.Null() : add(Below(ctx.random(), set->size()));
  if (set == nullptr || count->n == 0) return reply.EmptyArray();
  const Reply::Deferred length = reply.DeferArray();
  size_t drawn = 0;
  if (count->repeats) {
    for (; drawn < count->n && !ctx.client().output.overflowed(); ++drawn) {
      add(Below(ctx.random(), set->size()));
    }
    return reply.Finish(length, drawn);
  }
  // Floyd's way: each choice is equally likely, and no number is drawn in vain.
  const size_t wanted = std::min<uint64_t>(count->n, set->size());
  absl::flat_hash_set<uint32_t> taken;
  for (auto last = static_cast<uint32_t>(set->size() - wanted); drawn < wanted; ++last, ++drawn) {
    const uint32_t number = Below(ctx.random(), uint64_t{last} + 1);
    add(taken.insert(number).second ? number : *taken.insert(last).first);
  }
  reply.Finish(length, drawn);
}

// VRANGE key first last [count]: names between two, in the order of their bytes. A negative count
// is none.
void VRange(CommandContext& ctx, Args args) {
  if (args.size() > 5) {
    return ctx.reply().Error(WrongArity(ctx.command().full_name()));
  }
  int64_t count = -1;
  if (args.size() == 5 &&
      !IntegerInOrReply(ctx, args[4], INT64_MIN, INT64_MAX, "ERR invalid COUNT value", &count)) {
    return;
  }
  NameBound from;
  NameBound to;
  if (!ParseNameRange(ctx, args[2], args[3], &from, &to)) return;
  const VectorSet* set;
  if (!FindObject(ctx, ctx.Key(1), &set)) return;
  Reply& reply = ctx.reply();
  if (set == nullptr || count == 0) return reply.EmptyArray();
  const Reply::Deferred length = reply.DeferArray();
  int64_t found = 0;
  set->ForEachNameFrom(from.name, [&](std::string_view name) {
    if (from.excluded && name == from.name) return true;
    if (!to.open && (to.excluded ? name >= to.name : name > to.name)) return false;
    reply.Bulk(name);
    return ++found != count;
  });
  reply.Finish(length, static_cast<size_t>(found));
}

}  // namespace slotmesh::node
