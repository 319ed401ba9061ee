// The rows of the FT commands.
//
// No row has keys or a request policy, so a cluster client sends it to one node of its choice.

#include <string_view>

#include "node/search/commands/definition_handlers.h"
#include "node/search/commands/search.h"
#include "node/search/commands/search_handlers.h"

namespace slotmesh::node::search {
namespace {

constexpr CommandSpec SearchRow(Flag flags, CommandSpec row) {
  row.flags = flags;
  row.acl = row.acl | Acl::kSearch;
  row.group = row.module = "search";
  row.since = "2.0.0";  // Of RediSearch.
  if (Has(flags, Flag::kWrite)) row.request_flags = &DefinitionFlags;
  // Tracking reports no change of a query's result.
  if (Has(flags, Flag::kReadOnly)) row.tips = {"dont_cache"};
  return row;
}

constexpr CommandSpec Reading(const CommandSpec& row) { return SearchRow(Flag::kReadOnly, row); }
constexpr CommandSpec Querying(const CommandSpec& row) {
  return SearchRow(Flag::kReadOnly | Flag::kWorksInBackground, row);
}
constexpr CommandSpec Adding(const CommandSpec& row) {
  return SearchRow(Flag::kWrite | Flag::kDenyOom, row);
}
constexpr CommandSpec Removing(const CommandSpec& row) { return SearchRow(Flag::kWrite, row); }
constexpr CommandSpec Unsupported(std::string_view name) {
  return SearchRow(Flag::kNone, {.name = name,
                                 .handler = &FtUnsupported,
                                 .arity = Arity::AtLeast(1),
                                 .place = CommandPlace::kAnyNode,
                                 .summary = "Refused. It needs a search module."});
}

// Releases have promised this arity for the commands that they refused.
constexpr Arity kCheckedByHandler = Arity::AtLeast(1);

constexpr CommandSpec kSearchRows[] = {
    Reading({.name = "ft._list",
             .handler = &FtList,
             .arity = Arity::Exactly(1),
             .acl = Acl::kAdmin,
             .summary = "Lists the indexes of the database."}),
    Querying({.name = "ft.aggregate",
              .handler = &FtAggregate,
              .arity = Arity::AtLeast(3),
              .summary = "Groups, transforms and sorts the documents that match a query.",
              .arguments = "index query [option+]"}),
    Adding({.name = "ft.aliasadd",
            .handler = &FtAliasAdd,
            .arity = Arity::Exactly(3),
            .summary = "Gives an index another name.",
            .arguments = "alias index"}),
    Removing({.name = "ft.aliasdel",
              .handler = &FtAliasDel,
              .arity = Arity::Exactly(2),
              .summary = "Removes an alias.",
              .arguments = "alias"}),
    Reading({.name = "ft.aliaslist",
             .handler = &FtAliasList,
             .arity = Arity::Exactly(2),
             .summary = "Lists the aliases of an index.",
             .arguments = "index"}),
    Adding({.name = "ft.aliasupdate",
            .handler = &FtAliasUpdate,
            .arity = Arity::Exactly(3),
            .summary = "Creates an alias, or moves it to another index.",
            .arguments = "alias index"}),
    Adding({.name = "ft.alter",
            .handler = &FtAlter,
            .arity = Arity::AtLeast(5),
            .summary = "Adds fields to an index.",
            .arguments = "index !SCHEMA !ADD field+"}),
    Reading({.name = "ft.config",
             .handler = &FtConfig,
             .arity = kCheckedByHandler,
             .acl = Acl::kAdmin,
             .summary = "Returns settings of search under the names of RediSearch.",
             .arguments = "!GET option"}),
    Adding({.name = "ft.create",
            .handler = &FtCreate,
            .arity = Arity::AtLeast(5),
            .summary = "Creates an index of hashes or JSON documents.",
            .arguments = "index [ON=kind<!HASH|!JSON>] [PREFIX=prefixes(count:integer prefix+)] "
                         "[option+] !SCHEMA field+"}),
    Reading({.name = "ft.cursor",
             .handler = &FtCursor,
             .arity = kCheckedByHandler,
             .summary = "Returns the next rows of a cursor, or closes it.",
             .arguments = "action<!READ|!DEL> index cursor:integer [COUNT=count:integer]"}),
    Removing({.name = "ft.drop",
              .handler = &FtDrop,
              .arity = Arity::AtLeast(2),
              .acl = Acl::kDangerous,
              .summary = "Removes an index, and by default its documents.",
              .arguments = "index [!KEEPDOCS]"}),
    Removing({.name = "ft.dropindex",
              .handler = &FtDropIndex,
              .arity = Arity::AtLeast(2),
              .acl = Acl::kDangerous,
              .summary = "Removes an index, and with DD its documents.",
              .arguments = "index [!DD]"}),
    Reading({.name = "ft.explain",
             .handler = &FtExplain,
             .arity = kCheckedByHandler,
             .summary = "Returns the plan of a query as a text.",
             .arguments = "index query [option+]"}),
    Reading({.name = "ft.explaincli",
             .handler = &FtExplainCli,
             .arity = kCheckedByHandler,
             .summary = "Returns the plan of a query as a list of lines.",
             .arguments = "index query [option+]"}),
    Querying(
        {.name = "ft.hybrid",
         .handler = &FtHybrid,
         .arity = kCheckedByHandler,
         .summary = "Combines the best matches of a text query and of a vector query.",
         .arguments = "index SEARCH=query [search-option+] VSIM=vsim(field vector) [option+]"}),
    Querying({.name = "ft.info",
              .handler = &FtInfo,
              .arity = Arity::Exactly(2),
              .summary = "Returns the definition and the size of an index.",
              .arguments = "index"}),
    Querying({.name = "ft.profile",
              .handler = &FtProfile,
              .arity = kCheckedByHandler,
              .summary = "Runs a query, and adds its plan and its times.",
              .arguments =
                  "index command<!SEARCH|!AGGREGATE|!HYBRID> [!LIMITED] QUERY=query [option+]"}),
    Querying({.name = "ft.search",
              .handler = &FtSearch,
              .arity = Arity::AtLeast(3),
              .summary = "Returns the documents that match a query.",
              .arguments = "index query [option+]"}),
    Querying({.name = "ft.tagvals",
              .handler = &FtTagValues,
              .arity = kCheckedByHandler,
              .acl = Acl::kDangerous,
              .summary = "Lists the distinct tags of a field.",
              .arguments = "index field"}),
    Unsupported("ft.add"),
    Unsupported("ft.del"),
    Unsupported("ft.dictadd"),
    Unsupported("ft.dictdel"),
    Unsupported("ft.dictdump"),
    Unsupported("ft.get"),
    Unsupported("ft.mget"),
    Unsupported("ft.spellcheck"),
    Unsupported("ft.sugadd"),
    Unsupported("ft.sugdel"),
    Unsupported("ft.sugget"),
    Unsupported("ft.suglen"),
    Unsupported("ft.syndump"),
    Unsupported("ft.synupdate"),
};
static_assert(AllValid(kSearchRows));

}  // namespace

absl::Span<const CommandSpec> SearchCommands() { return kSearchRows; }

}  // namespace slotmesh::node::search
