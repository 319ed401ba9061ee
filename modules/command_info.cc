#include "modules/command_info.h"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <string>
#include <string_view>

#include "absl/strings/str_split.h"
#include "node/registry/argument_notation.h"
#include "slots/base/strings.h"
#include "slots/key_spec.h"

namespace slotmesh::modules {
namespace {

using slots::KeyFlag;
using slots::KeySpec;

// Deeper arguments are no description of a command.
constexpr int kArgumentDepthMax = 16;
// Bytes of an argument's entry up to `display_text`, which callers of before 7.2 do not have.
constexpr size_t kArgSizeWithoutDisplay = offsetof(RedisModuleCommandArg, display_text);

absl::Status Invalid(std::string_view what) { return absl::InvalidArgumentError(ToAbsl(what)); }

// Entry `index` of an array whose entries have that many bytes.
template <typename T>
const T& At(const T* array, size_t size, size_t index) {
  return *reinterpret_cast<const T*>(reinterpret_cast<const char*>(array) + size * index);
}

// The name that COMMAND DOCS shows; empty for an unknown type.
std::string_view ArgumentTypeName(RedisModuleCommandArgType type) {
  switch (type) {
    case REDISMODULE_ARG_TYPE_STRING:
      return "string";
    case REDISMODULE_ARG_TYPE_INTEGER:
      return "integer";
    case REDISMODULE_ARG_TYPE_DOUBLE:
      return "double";
    case REDISMODULE_ARG_TYPE_KEY:
      return "key";
    case REDISMODULE_ARG_TYPE_PATTERN:
      return "pattern";
    case REDISMODULE_ARG_TYPE_UNIX_TIME:
      return "unix-time";
    case REDISMODULE_ARG_TYPE_PURE_TOKEN:
      return "pure-token";
    case REDISMODULE_ARG_TYPE_ONEOF:
      return "oneof";
    case REDISMODULE_ARG_TYPE_BLOCK:
      return "block";
  }
  return {};
}

// What is read of `info`.
class InfoReader {
 public:
  InfoReader(const RedisModuleCommandInfo& info, RedisModuleCommand& command)
      : info_(info), command_(command), row_(command.row) {}

  absl::Status Read() {
    if (info_.version == nullptr) return Invalid("its version is missing");
    Text(info_.summary, &row_.summary);
    Text(info_.complexity, &row_.complexity);
    Text(info_.since, &row_.since);
    if (info_.arity != 0) row_.arity = {info_.arity};
    absl::Status status = History();
    Tips();
    if (status.ok()) status = Keys();
    if (status.ok()) status = Arguments(info_.args, 0, &lists_.arguments);
    return status;
  }
  void Commit() {
    const CommandLists& lists = command_.lists = std::move(lists_);
    if (info_.key_specs != nullptr) row_.keys.Borrow(lists.keys);
    row_.tips.Borrow(lists.tips);
    row_.history.Borrow(lists.history);
    row_.argument_tree = lists.arguments.empty() ? nullptr : &lists.arguments;
    command_.row = row_;
  }

 private:
  void Text(const char* text, std::string_view* to) {
    if (text != nullptr) *to = command_.Keep(text);
  }

  absl::Status History() {
    for (size_t i = 0; info_.history != nullptr; ++i) {
      const auto& entry = At(info_.history, info_.version->sizeof_historyentry, i);
      if (entry.since == nullptr) break;
      if (entry.changes == nullptr) return Invalid("a change of its history is missing");
      lists_.history.push_back({command_.Keep(entry.since), command_.Keep(entry.changes)});
    }
    return absl::OkStatus();
  }

  void Tips() {
    if (info_.tips == nullptr) return;
    for (const absl::string_view tip : absl::StrSplit(info_.tips, ' ', absl::SkipEmpty())) {
      lists_.tips.push_back(command_.Keep(ToStd(tip)));
    }
  }

  absl::Status Keys() {
    if (info_.key_specs == nullptr) return absl::OkStatus();
    for (size_t i = 0;; ++i) {
      const auto& entry = At(info_.key_specs, info_.version->sizeof_keyspec, i);
      if (entry.begin_search_type == REDISMODULE_KSPEC_BS_INVALID) return absl::OkStatus();
      KeySpec spec;
      absl::Status status = Begin(entry, &spec);
      if (status.ok()) status = Find(entry, &spec);
      if (!status.ok()) return status;
      lists_.keys.push_back(spec);
    }
  }

  absl::Status Begin(const RedisModuleCommandKeySpec& entry, KeySpec* spec) {
    constexpr uint64_t kAccess = REDISMODULE_CMD_KEY_RO | REDISMODULE_CMD_KEY_RW |
                                 REDISMODULE_CMD_KEY_OW | REDISMODULE_CMD_KEY_RM;
    constexpr uint64_t kWrites =
        REDISMODULE_CMD_KEY_INSERT | REDISMODULE_CMD_KEY_DELETE | REDISMODULE_CMD_KEY_UPDATE;
    if (std::popcount(entry.flags & kAccess) != 1) {
      return Invalid("a key spec needs exactly one of the flags RO, RW, OW, RM");
    }
    if (std::popcount(entry.flags & kWrites) > 1) {
      return Invalid("a key spec has more than one of the flags INSERT, DELETE, UPDATE");
    }
    spec->flags = static_cast<KeyFlag>(entry.flags);
    switch (entry.begin_search_type) {
      case REDISMODULE_KSPEC_BS_UNKNOWN:
        return absl::OkStatus();
      case REDISMODULE_KSPEC_BS_INDEX:
        spec->begin = KeySpec::Begin::kIndex;
        spec->position = entry.bs.index.pos;
        return absl::OkStatus();
      case REDISMODULE_KSPEC_BS_KEYWORD:
        if (entry.bs.keyword.keyword == nullptr) return Invalid("a key spec's keyword is missing");
        spec->begin = KeySpec::Begin::kKeyword;
        spec->keyword = command_.Keep(entry.bs.keyword.keyword);
        spec->start_from = entry.bs.keyword.startfrom;
        return absl::OkStatus();
      case REDISMODULE_KSPEC_BS_INVALID:
        break;
    }
    return Invalid("a key spec begins in a way that is not known");
  }

  static absl::Status Find(const RedisModuleCommandKeySpec& entry, KeySpec* spec) {
    switch (entry.find_keys_type) {
      case REDISMODULE_KSPEC_FK_OMITTED:  // One key.
        spec->find = KeySpec::Find::kRange;
        return absl::OkStatus();
      case REDISMODULE_KSPEC_FK_UNKNOWN:
        return absl::OkStatus();
      case REDISMODULE_KSPEC_FK_RANGE:
        spec->find = KeySpec::Find::kRange;
        spec->last = entry.fk.range.lastkey;
        spec->step = std::max(entry.fk.range.keystep, 1);
        spec->limit = entry.fk.range.limit;
        return absl::OkStatus();
      case REDISMODULE_KSPEC_FK_KEYNUM:
        spec->find = KeySpec::Find::kKeyNum;
        spec->count_at = entry.fk.keynum.keynumidx;
        spec->first_key = entry.fk.keynum.firstkey;
        spec->step = std::max(entry.fk.keynum.keystep, 1);
        return absl::OkStatus();
    }
    return Invalid("a key spec finds keys in a way that is not known");
  }

  absl::Status Arguments(const RedisModuleCommandArg* args, int depth,
                         std::vector<node::Argument>* out) {
    if (args == nullptr) return absl::OkStatus();
    if (depth > kArgumentDepthMax) return Invalid("its arguments are nested too deeply");
    for (size_t i = 0;; ++i) {
      const auto& arg = At(args, info_.version->sizeof_arg, i);
      if (arg.name == nullptr) return absl::OkStatus();
      const absl::Status status = One(arg, depth, &out->emplace_back());
      if (!status.ok()) return status;
    }
  }

  absl::Status One(const RedisModuleCommandArg& arg, int depth, node::Argument* out) {
    constexpr int kKnown = REDISMODULE_CMD_ARG_OPTIONAL | REDISMODULE_CMD_ARG_MULTIPLE |
                           REDISMODULE_CMD_ARG_MULTIPLE_TOKEN;
    const auto invalid = [&](std::string_view what) {
      return Invalid(StrCat("argument '", arg.name, "' ", what));
    };
    out->name = arg.name;
    out->type = ArgumentTypeName(arg.type);
    if (out->name.empty()) return invalid("has no name");
    if (out->type.empty()) return invalid("is of a type that is not known");
    if (arg.type == REDISMODULE_ARG_TYPE_PURE_TOKEN && arg.token == nullptr) {
      return invalid("has no token");
    }
    const bool is_key = arg.type == REDISMODULE_ARG_TYPE_KEY;
    const bool has_parts =
        arg.type == REDISMODULE_ARG_TYPE_ONEOF || arg.type == REDISMODULE_ARG_TYPE_BLOCK;
    if ((arg.flags & ~kKnown) != 0) return invalid("has flags that are not known");
    if (is_key && arg.key_spec_index < 0) return invalid("is a key without a key spec");
    if (!is_key && arg.key_spec_index > 0) return invalid("is no key and has a key spec");
    if (has_parts != (arg.subargs != nullptr)) {
      return invalid(has_parts ? "has no parts" : "has parts, and is of a type without such");
    }
    if (is_key) out->key_spec = arg.key_spec_index;
    Text(arg.token, &out->token);
    Text(arg.summary, &out->summary);
    Text(arg.since, &out->since);
    Text(arg.deprecated_since, &out->deprecated_since);
    if (info_.version->sizeof_arg > kArgSizeWithoutDisplay) Text(arg.display_text, &out->display);
    out->optional = (arg.flags & REDISMODULE_CMD_ARG_OPTIONAL) != 0;
    out->multiple = (arg.flags & REDISMODULE_CMD_ARG_MULTIPLE) != 0;
    out->multiple_token = (arg.flags & REDISMODULE_CMD_ARG_MULTIPLE_TOKEN) != 0;
    return Arguments(arg.subargs, depth + 1, &out->arguments);
  }

  const RedisModuleCommandInfo& info_;
  RedisModuleCommand& command_;
  node::CommandSpec row_;
  CommandLists lists_;
};

}  // namespace

absl::Status FillIn(const RedisModuleCommandInfo& info, RedisModuleCommand& command) {
  InfoReader reader(info, command);
  const absl::Status status = reader.Read();
  if (status.ok()) reader.Commit();
  return status;
}

}  // namespace slotmesh::modules
