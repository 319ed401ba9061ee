// The rows of the JSON commands.

#include "node/commands/json/json.h"
#include "node/commands/json/json_handlers.h"

namespace slotmesh::node {
namespace {

using slots::KeyFlag;
using slots::KeySpec;

// Unlike Redis's, these specs name every key and its use, so that slots and ACLs are checked.
struct KeyUse {
  Flag flags;
  KeySpec keys;
};
constexpr KeyFlag kReadKey = KeyFlag::kRo | KeyFlag::kAccess;
constexpr KeyFlag kWriteKey = KeyFlag::kRw | KeyFlag::kUpdate;
constexpr KeyUse kReads = {Flag::kReadOnly, KeySpec::At(1, kReadKey)};
constexpr KeyUse kReadsMany = {kReads.flags, KeySpec::Range({.first = 1, .last = -2}, kReadKey)};
constexpr KeyUse kGrows = {Flag::kWrite | Flag::kDenyOom, KeySpec::At(1, kWriteKey)};
constexpr KeyUse kGrowsMany = {kGrows.flags,
                               KeySpec::Range({.first = 1, .last = -1, .step = 3}, kWriteKey)};
constexpr KeyUse kEdits = {Flag::kWrite, KeySpec::At(1, kWriteKey | KeyFlag::kAccess)};
constexpr KeyUse kDeletes = {Flag::kWrite, KeySpec::At(1, KeyFlag::kRw | KeyFlag::kDelete)};

// `since` is a version of RedisJSON.
constexpr CommandSpec Row(CommandSpec row) {
  row.acl = row.acl | Acl::kJson;
  row.group = "json";
  row.module = "ReJSON";
  if (row.since.empty()) row.since = "1.0.0";
  return row;
}

constexpr CommandSpec Row(const KeyUse& use, CommandSpec row) {
  row.flags = use.flags;
  row.keys = {use.keys};
  row.complexity = "O(N) for N values that the command visits.";
  return Row(row);
}

constexpr CommandSpec kDebugRows[] = {
    Row({.name = "help",
         .handler = &json::DebugHelp,
         .arity = Arity::AtLeast(2),
         .acl = Acl::kRead,
         .summary = "Lists the subcommands."}),
    Row({kReads.flags, KeySpec::At(2, KeyFlag::kRo)},
        {.name = "memory",
         .handler = &json::DebugMemory,
         .arity = Arity::AtLeast(3),
         .summary = "Returns the bytes that the selected values use.",
         .arguments = "key#0 [path]"}),
};

constexpr CommandSpec kJsonRows[] = {
    Row(kGrows, {.name = "json.arrappend",
                 .handler = &json::ArrAppend,
                 .arity = Arity::AtLeast(3),
                 .summary = "Appends values to the selected arrays.",
                 .arguments = "key#0 path value+"}),
    Row(kReads, {.name = "json.arrindex",
                 .handler = &json::ArrIndex,
                 .arity = Arity::AtLeast(4),
                 .summary = "Finds the first index of a value in the selected arrays.",
                 .arguments = "key#0 path value [range(start:integer [stop:integer])]"}),
    Row(kGrows, {.name = "json.arrinsert",
                 .handler = &json::ArrInsert,
                 .arity = Arity::AtLeast(5),
                 .summary = "Inserts values into the selected arrays.",
                 .arguments = "key#0 path index:integer value+"}),
    Row(kReads, {.name = "json.arrlen",
                 .handler = &json::ArrLen,
                 .arity = Arity::AtLeast(2),
                 .summary = "Counts the elements of the selected arrays.",
                 .arguments = "key#0 [path]"}),
    Row(kEdits, {.name = "json.arrpop",
                 .handler = &json::ArrPop,
                 .arity = Arity::AtLeast(2),
                 .summary = "Removes and returns one element of each selected array.",
                 .arguments = "key#0 [place(path [index:integer])]"}),
    Row(kDeletes, {.name = "json.arrtrim",
                   .handler = &json::ArrTrim,
                   .arity = Arity::Exactly(5),
                   .summary = "Keeps only a range of the selected arrays.",
                   .arguments = "key#0 path start:integer stop:integer"}),
    Row(kDeletes,
        {.name = "json.clear",
         .handler = &json::Clear,
         .arity = Arity::AtLeast(2),
         .since = "2.0.0",
         .summary = "Empties the selected containers, and sets the selected numbers to 0.",
         .arguments = "key#0 [path]"}),
    Row({.name = "json.debug",
         .arity = Arity::AtLeast(2),
         .place = CommandPlace::kAnyNode,
         .acl = Acl::kRead,
         .summary = "Inspects documents.",
         .subcommands = kDebugRows}),
    Row(kDeletes, {.name = "json.del",
                   .handler = &json::Del,
                   .arity = Arity::AtLeast(2),
                   .summary = "Deletes the selected values.",
                   .arguments = "key#0 [path]"}),
    Row(kDeletes, {.name = "json.forget",
                   .handler = &json::Del,
                   .arity = Arity::AtLeast(2),
                   .summary = "Is another name of JSON.DEL.",
                   .arguments = "key#0 [path]"}),
    Row(kReads, {.name = "json.get",
                 .handler = &json::Get,
                 .arity = Arity::AtLeast(2),
                 .summary = "Returns the selected values as JSON text.",
                 .arguments = "key#0 [INDENT=indent] [NEWLINE=newline] [SPACE=space] [path+]"}),
    Row(kGrows, {.name = "json.merge",
                 .handler = &json::MergePatch,
                 .arity = Arity::AtLeast(4),
                 .since = "2.6.0",
                 .summary = "Applies a merge patch (RFC 7396) to the selected values.",
                 .arguments = "key#0 path value"}),
    Row(kReadsMany, {.name = "json.mget",
                     .handler = &json::MGet,
                     .arity = Arity::AtLeast(3),
                     .summary = "Returns what one path selects in several documents.",
                     .arguments = "key#0+ path"}),
    Row(kGrowsMany, {.name = "json.mset",
                     .handler = &json::MSet,
                     .arity = Arity::AtLeast(4),
                     .since = "2.6.0",
                     .summary = "Sets values in several documents at once.",
                     .arguments = "triplet(key#0 path value)+"}),
    Row(kEdits, {.name = "json.numincrby",
                 .handler = &json::NumIncrBy,
                 .arity = Arity::Exactly(4),
                 .summary = "Adds to the selected numbers.",
                 .arguments = "key#0 path value:double"}),
    Row(kEdits, {.name = "json.nummultby",
                 .handler = &json::NumMultBy,
                 .arity = Arity::Exactly(4),
                 .summary = "Multiplies the selected numbers.",
                 .arguments = "key#0 path value:double"}),
    Row(kEdits, {.name = "json.numpowby",
                 .handler = &json::NumPowBy,
                 .arity = Arity::Exactly(4),
                 .summary = "Raises the selected numbers to a power.",
                 .arguments = "key#0 path value:double"}),
    Row(kReads, {.name = "json.objkeys",
                 .handler = &json::ObjKeys,
                 .arity = Arity::AtLeast(2),
                 .summary = "Lists the names in the selected objects.",
                 .arguments = "key#0 [path]"}),
    Row(kReads, {.name = "json.objlen",
                 .handler = &json::ObjLen,
                 .arity = Arity::AtLeast(2),
                 .summary = "Counts the members of the selected objects.",
                 .arguments = "key#0 [path]"}),
    Row(kReads, {.name = "json.resp",
                 .handler = &json::Resp,
                 .arity = Arity::AtLeast(2),
                 .summary = "Returns the selected values as nested replies.",
                 .arguments = "key#0 [path]"}),
    Row(kGrows, {.name = "json.set",
                 .handler = &json::Set,
                 .arity = Arity::AtLeast(4),
                 .summary = "Creates a document, replaces the selected values, or adds a member.",
                 .arguments =
                     "key#0 path value [condition<!NX|!XX>] [FPHA=type<!FP16|!BF16|!FP32|!FP64>]"}),
    Row(kGrows, {.name = "json.strappend",
                 .handler = &json::StrAppend,
                 .arity = Arity::AtLeast(3),
                 .summary = "Appends to the selected strings.",
                 .arguments = "key#0 [path] value"}),
    Row(kReads, {.name = "json.strlen",
                 .handler = &json::StrLen,
                 .arity = Arity::AtLeast(2),
                 .summary = "Counts the bytes of the selected strings.",
                 .arguments = "key#0 [path]"}),
    Row(kEdits, {.name = "json.toggle",
                 .handler = &json::Toggle,
                 .arity = Arity::Exactly(3),
                 .since = "2.0.0",
                 .summary = "Negates the selected booleans.",
                 .arguments = "key#0 path"}),
    Row(kReads, {.name = "json.type",
                 .handler = &json::TypeOf,
                 .arity = Arity::AtLeast(2),
                 .summary = "Names the types of the selected values.",
                 .arguments = "key#0 [path]"}),
};
static_assert(AllValid(kJsonRows));

}  // namespace

absl::Span<const CommandSpec> JsonCommands() { return kJsonRows; }

}  // namespace slotmesh::node
