// JSON.SET, JSON.MSET and JSON.MERGE.
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "node/commands/common/lookup.h"
#include "node/commands/json/json_handlers.h"
#include "node/commands/json/json_request.h"
#include "node/json/edit.h"
#include "node/json/limits.h"
#include "node/json/narrow_float.h"
#include "slots/base/strings.h"

namespace slotmesh::node::json {
namespace {

// The way to a value by names and indexes. Unlike a Location, it keeps its meaning when a value on
// the way is replaced.
class NamedLocation {
 public:
  NamedLocation(View root, Location location);

  void Append(std::string_view name) { steps_.push_back(Value::OfString(name)); }

  // Replaces the value, or adds it as a member. Does nothing if the way no longer exists.
  void Set(Value& root, Value value) const;

 private:
  std::vector<Value> steps_;  // Strings and integers.
};

NamedLocation::NamedLocation(View root, Location location) {
  for (const uint32_t position : location) {
    const Child child = *root.begin(position);
    steps_.push_back(root.is_object() ? Value::CopyOf(child.name()) : Value::OfInteger(position));
    root = child.value;
  }
}

void NamedLocation::Set(Value& root, Value value) const {
  std::vector<uint32_t> location;
  View parent = root.view();
  for (const Value& owned_step : steps_) {
    const View step = owned_step.view();
    if (step.is_string() ? !parent.is_object() : !parent.is_array()) return;
    if (!step.is_string() && step.integer() >= parent.size()) return;
    const std::optional<Child> child =
        step.is_string() ? parent.Find(step.string()) : *parent.begin(step.integer());
    if (!child.has_value()) {
      if (&owned_step == &steps_.back()) AddMember(root, location, step.string(), std::move(value));
      return;
    }
    location.push_back(child->position);
    parent = child->value;
  }
  Replace(root, location, std::move(value));
}

enum class Condition : uint8_t { kAlways, kIfAbsent, kIfPresent };

struct SetOptions {
  Condition condition = Condition::kAlways;
  const FloatFormat* narrows_to = nullptr;
};

const FloatFormat* FloatFormatNamed(std::string_view word) {
  if (EqualsIgnoreCase(word, "FP16")) return &kFloat16;
  if (EqualsIgnoreCase(word, "BF16")) return &kBfloat16;
  if (EqualsIgnoreCase(word, "FP32")) return &kFloat32;
  return EqualsIgnoreCase(word, "FP64") ? &kFloat64 : nullptr;
}

bool ParseSetOptions(CommandContext& ctx, Args words, SetOptions* options) {
  for (size_t i = 0; i < words.size(); ++i) {
    const auto is = [&](std::string_view word) { return EqualsIgnoreCase(words[i], word); };
    if ((is("NX") || is("XX")) && options->condition == Condition::kAlways) {
      options->condition = is("NX") ? Condition::kIfAbsent : Condition::kIfPresent;
      continue;
    }
    const bool narrows = is("FPHA");
    if (!narrows && !is("FORMAT")) return Refuse(ctx);
    if (++i == words.size()) return RefuseArity(ctx);
    if (narrows) {
      options->narrows_to = FloatFormatNamed(words[i]);
      if (options->narrows_to == nullptr) return Refuse(ctx, "invalid FPHA type");
    } else if (!is("JSON") && !is("STRING")) {
      return Refuse(ctx, is("BSON") ? "ERR FORMAT BSON is not supported" : "wrong format");
    }
  }
  return true;
}

// One value for one path of one key. Plan() makes all checks, so Apply() cannot fail.
class Assignment {
 public:
  enum class Mode : uint8_t { kReplace, kMerge };

  Assignment(const HashedKey& key, Value value, Mode mode)
      : key_(key), value_(std::move(value)), mode_(mode) {}

  const HashedKey& key() const { return key_; }

  // *growth sums up the bytes that a command adds to this key. Returns false after an error reply.
  bool Plan(CommandContext& ctx, std::string_view path, Condition condition, size_t* growth) {
    if (!FindDocumentToWrite(ctx, key_, &document_) || !Succeeds(ctx, path_.Parse(path)))
      return false;
    if (condition == Condition::kIfPresent && document_ == nullptr) return true;
    if (document_ == nullptr || (path_.query().empty() && mode_ == Mode::kReplace)) {
      sets_root_ = document_ == nullptr || condition != Condition::kIfAbsent;
      return path_.query().empty() || Refuse(ctx, "new objects must be created at the root");
    }
    return FindPlaces(ctx, condition) && Admit(ctx, growth);
  }

  // Makes the plan independent of earlier assignments to the same key.
  void ResolveLater() {
    for (const Targets::Target& target : targets_.all()) {
      named_.emplace_back(document_->root.view(), targets_.LocationOf(target));
      if (adds_member_) named_.back().Append(last_name());
    }
  }

  // A lookup of another key ends the right to change this one.
  void Reopen(CommandContext& ctx) { FindDocumentToWrite(ctx, key_, &document_); }

  // Returns false if nothing has changed.
  bool Apply(CommandContext& ctx) {
    if (sets_root_ && document_ == nullptr) {
      InsertObject(ctx, key_, new Document(std::move(value_)));
    } else if (sets_root_) {
      document_->root = std::move(value_);
    } else if (named_.empty()) {
      for (const Targets::Target& target : targets_.all()) ApplyTo(target);
    }
    for (const NamedLocation& location : named_)
      location.Set(document_->root, Value::CopyOf(value_.view()));
    return sets_root_ || !targets_.all().empty();
  }

 private:
  std::string_view last_name() const { return path_.query().back().name; }

  // Finds the existing values, or else the object that gets a new member.
  bool FindPlaces(CommandContext& ctx, Condition condition) {
    absl::Span<const Selector> query = path_.query();
    int64_t steps = StepsFor(ctx, *document_);
    if (!Succeeds(ctx, targets_.Find(document_->root.view(), query, &steps))) return false;
    const bool exists = !targets_.all().empty();
    if (mode_ == Mode::kReplace) targets_.KeepOutermost();
    if (exists ? condition != Condition::kIfAbsent : condition == Condition::kIfPresent)
      return true;
    targets_ = {};
    if (!IsSingular(path_.query())) return Refuse(ctx, "-Err wrong static path");
    if (exists) return true;
    if (query.back().type != Selector::Type::kName) return Refuse(ctx, "array index out of range");
    query.remove_suffix(1);
    if (!Succeeds(ctx, targets_.Find(document_->root.view(), query, &steps))) return false;
    adds_member_ = !targets_.all().empty() && targets_.all()[0].value.is_object();
    if (!adds_member_) targets_ = {};
    return true;
  }

  bool Admit(CommandContext& ctx, size_t* growth) const {
    const size_t depth = DepthOf(value_.view()) + adds_member_;
    const size_t bytes = value_.view().bytes() + (adds_member_ ? last_name().size() : 0);
    const bool frees_old = mode_ == Mode::kReplace && !adds_member_;
    for (const Targets::Target& target : targets_.all()) {
      if (target.depth + depth > kDepthMax) return Refuse(ctx, kTooDeep);
      *growth += bytes - (frees_old ? std::min(bytes, target.value.bytes()) : 0);
    }
    return AdmitGrowth(ctx, *document_, *growth);
  }

  void ApplyTo(const Targets::Target& target) {
    Value& root = document_->root;
    const Location location = targets_.LocationOf(target);
    if (adds_member_) return AddMember(root, location, last_name(), std::move(value_));
    if (mode_ == Mode::kMerge) return Merge(root, location, value_.view());
    const bool is_last = &target == &targets_.all().back();
    Replace(root, location, is_last ? std::move(value_) : Value::CopyOf(value_.view()));
  }

  HashedKey key_;
  Value value_;
  Mode mode_;
  Path path_;
  Document* document_ = nullptr;
  bool sets_root_ = false;
  bool adds_member_ = false;  // The one target is then the member's object.
  Targets targets_;
  std::vector<NamedLocation> named_;
};

void Assign(CommandContext& ctx, Args args, Assignment::Mode mode) {
  SetOptions options;
  Value value;
  if (!ParseSetOptions(ctx, args.subspan(4), &options) || !ParseValue(ctx, args[3], &value)) return;
  const bool has_options = options.condition != Condition::kAlways || options.narrows_to != nullptr;
  if (mode == Assignment::Mode::kMerge && has_options) return ctx.reply().Error(errors::kSyntax);
  if (options.narrows_to != nullptr) {
    std::optional<Value> narrowed = NarrowArrays(value.view(), *options.narrows_to);
    if (!narrowed.has_value()) return ctx.reply().Error("value out of range for the FPHA type");
    value = *std::move(narrowed);
  }
  Assignment assignment(ctx.Key(1), std::move(value), mode);
  size_t growth = 0;
  if (!assignment.Plan(ctx, args[2], options.condition, &growth)) return;
  if (!assignment.Apply(ctx)) return ctx.reply().Null();
  FinishChange(ctx, assignment.key());
  ctx.reply().Ok();
}

}  // namespace

void Set(CommandContext& ctx, Args args) { Assign(ctx, args, Assignment::Mode::kReplace); }

void MergePatch(CommandContext& ctx, Args args) { Assign(ctx, args, Assignment::Mode::kMerge); }

// As in Redis, each path selects in the document as it was before the command.
void MSet(CommandContext& ctx, Args args) {
  if (args.size() % 3 != 1) {
    RefuseArity(ctx);
    return;
  }
  std::vector<Assignment> assignments;
  assignments.reserve(args.size() / 3);
  absl::flat_hash_map<absl::string_view, size_t> growth_by_key(args.size() / 3);
  // Removing an expired key notifies modules, whose writes would outdate the earlier plans.
  for (size_t i = 1; i < args.size(); i += 3) {
    Value value;
    if (!ParseValue(ctx, args[i + 2], &value)) return;
    assignments.emplace_back(ctx.Hash(args[i]), std::move(value), Assignment::Mode::kReplace);
    ctx.db().FindWrite(assignments.back().key(), ctx.now_ms());
  }
  for (size_t i = 0; i < assignments.size(); ++i) {
    Assignment& assignment = assignments[i];
    const auto [growth, is_new] = growth_by_key.try_emplace(ToAbsl(assignment.key().bytes));
    if (!assignment.Plan(ctx, args[3 * i + 2], Condition::kAlways, &growth->second)) return;
    if (!is_new) assignment.ResolveLater();
  }
  absl::InlinedVector<const HashedKey*, 16> changed;
  for (Assignment& assignment : assignments) {
    assignment.Reopen(ctx);
    if (assignment.Apply(ctx)) changed.push_back(&assignment.key());
  }
  for (const HashedKey* key : changed) FinishChange(ctx, *key);
  ctx.reply().Ok();
}

}  // namespace slotmesh::node::json
