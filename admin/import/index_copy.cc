#include "admin/import/index_copy.h"

#include <algorithm>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/import/index_info.h"
#include "admin/import/source.h"
#include "admin/resp/cause.h"
#include "admin/view/poll.h"
#include "node/resp/split_args.h"
#include "node/search/parser/definition_words.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// A server lists only the databases that have keys. These are asked for indexes in any case.
constexpr int kDatabasesAskedForIndexes = 16;
constexpr absl::Duration kIndexTimeout = absl::Seconds(30);
constexpr absl::Duration kIndexRetry = absl::Milliseconds(200);

absl::StatusOr<node::ReplyValue> AskAboutIndex(RespClient& client,
                                               const std::vector<std::string>& words) {
  ASSIGN_OR_RETURN(node::ReplyValue reply, client.Ask(words));
  if (!reply.is_error()) return reply;
  return IsTransientError(reply.text) ? TransientRefusalOf(reply.text) : RefusalOf(reply.text);
}

absl::StatusOr<std::vector<std::string>> ReadDefinition(RespClient& client,
                                                        const std::string& name) {
  ASSIGN_OR_RETURN(const node::ReplyValue info, AskAboutIndex(client, {"FT.INFO", name}));
  return DefinitionOfInfo(name, info);
}

// Visits the name and the FT.INFO of each index in `database`, up to the first error.
absl::Status VisitIndexInfos(
    const OpenConnection& open, const HostPort& server, int database,
    absl::FunctionRef<void(const std::string&, const node::ReplyValue&)> visit) {
  ASSIGN_OR_RETURN(RespClient client, open(server));
  if (database != 0)
    RETURN_IF_ERROR(AskAboutIndex(client, {"SELECT", absl::StrCat(database)}).status());
  ASSIGN_OR_RETURN(const node::ReplyValue list, AskAboutIndex(client, {"FT._LIST"}));
  for (const node::ReplyValue& name : list.elements) {
    ASSIGN_OR_RETURN(const node::ReplyValue info, AskAboutIndex(client, {"FT.INFO", name.text}));
    visit(name.text, info);
  }
  return absl::OkStatus();
}

// An import copies the indexes twice, and must not repeat its sentences.
void AddSentence(std::string sentence, std::vector<std::string>* sentences) {
  if (!std::ranges::contains(*sentences, sentence)) sentences->push_back(std::move(sentence));
}

std::string IndexInDatabase(const std::string& name, int database) {
  return absl::StrCat("the search index ", node::QuoteArg(name),
                      database == 0 ? "" : absl::StrCat(" of database ", database));
}

std::string IndexCommandLines(const node::IndexRecord& record) {
  return absl::StrJoin(node::IndexCommands(record),
                       " and then: ", [](std::string* text, const auto& words) {
                         *text += node::CommandLine(words);
                       });
}

absl::StatusOr<std::set<int>> DatabasesWithIndexes(const CopySide& source, RespClient& client) {
  ASSIGN_OR_RETURN(const node::ReplyValue list, client.Ask({"FT._LIST"}));
  // Each server without search has its own words for that.
  if (list.is_error() && list.text.starts_with("ERR ")) return std::set<int>();
  ASSIGN_OR_RETURN(const node::ReplyValue info, client.Ask({"INFO", "server"}));
  // RediSearch indexes only database 0, but shows those indexes in every database.
  if (!absl::StrContains(info.text, "slotmesh_version:") &&
      !absl::StrContains(info.text, "valkey_version:"))
    return std::set<int>{0};
  ASSIGN_OR_RETURN(std::set<int> databases, source.Databases());
  for (int database = 0; database < kDatabasesAskedForIndexes; ++database)
    databases.insert(database);
  return databases;
}

absl::Status ReadAllIndexes(const CopySide& source, std::vector<node::StoredIndex>* indexes,
                            std::vector<std::string>* failures) {
  const std::vector<HostPort> primaries = source.Primaries();
  ASSIGN_OR_RETURN(RespClient client,
                   source.open()(primaries.empty() ? source.seed() : primaries[0]));
  ASSIGN_OR_RETURN(const std::set<int> databases, DatabasesWithIndexes(source, client));
  for (const int database : databases) {
    if (database != 0) {
      ASSIGN_OR_RETURN(const node::ReplyValue selected,
                       client.Ask({"SELECT", absl::StrCat(database)}));
      if (selected.is_error()) continue;  // The server may have fewer databases.
    }
    ASSIGN_OR_RETURN(const node::ReplyValue list, AskAboutIndex(client, {"FT._LIST"}));
    for (const node::ReplyValue& name : list.elements) {
      auto words = ReadDefinition(client, name.text);
      // The late reply would answer the next request.
      if (absl::IsDeadlineExceeded(words.status())) return words.status();
      if (words.ok()) {
        indexes->push_back({database, {*std::move(words)}});
      } else {
        failures->push_back(absl::StrCat("Cannot recreate ", IndexInDatabase(name.text, database),
                                         ": ", words.status().message(),
                                         ". Create a replacement with FT.CREATE."));
      }
    }
  }
  return absl::OkStatus();
}

// Returns the words without TEMPORARY, or unchanged if they do not have it.
std::vector<std::string> WithoutExpiry(std::vector<std::string> words) {
  absl::StatusOr<node::search::Definition> definition =
      node::search::ParseDefinition(std::vector<std::string_view>(words.begin(), words.end()));
  if (!definition.ok() || definition->temporary_seconds == 0) return words;
  definition->temporary_seconds = 0;
  return node::search::DefinitionWords(*definition);
}

// Returns false if the destination has the same index already. A repeated call completes the work.
absl::StatusOr<bool> WriteIndex(const node::StoredIndex& index,
                                const ClusterWriter::Environment& destination,
                                IndexCopyOptions options) {
  ASSIGN_OR_RETURN(RespClient client, destination.open(destination.member));
  if (index.database != 0)
    RETURN_IF_ERROR(AskAboutIndex(client, {"SELECT", absl::StrCat(index.database)}).status());
  ASSIGN_OR_RETURN(const node::ReplyValue list, AskAboutIndex(client, {"FT._LIST"}));
  std::vector<std::vector<std::string>> commands = node::IndexCommands(index.record);
  bool same = false;
  if (std::ranges::contains(list.elements, index.name(), &node::ReplyValue::text)) {
    ASSIGN_OR_RETURN(const std::vector<std::string> own, ReadDefinition(client, index.name()));
    same = WithoutExpiry(own) == index.record.words;
    if (same) {
      commands.erase(commands.begin());  // Drops FT.CREATE. The aliases may still be missing.
    } else if (options.replace) {
      commands.insert(commands.begin(), std::vector<std::string>{"FT.DROPINDEX", index.name()});
    } else {
      return absl::AlreadyExistsError(
          "the destination keeps another of that name without --replace");
    }
  }
  if (options.dry_run) return !same;
  for (std::vector<std::string>& words : commands) {
    if (options.replace && words[0] == "FT.ALIASADD") words[0] = "FT.ALIASUPDATE";
    absl::Status done = AskAboutIndex(client, words).status();
    // An earlier call may have added the alias to this index.
    const bool keeps_alias = same && absl::StrContains(ReplyIn(done), "Alias already exists");
    if (!done.ok() && !keeps_alias) return done;
  }
  return !same;
}

}  // namespace

std::vector<node::StoredIndex> ReadIndexes(const CopySide& source, IndexReport* report) {
  std::vector<node::StoredIndex> indexes;
  std::vector<std::string> failures;
  if (const absl::Status read = ReadAllIndexes(source, &indexes, &failures); read.ok()) {
    report->failures.clear();  // The caller retries each index, which reports a failure again.
  } else {
    AddSentence(
        absl::StrCat("Search indexes may be missing, because the source does not list them: ",
                     read.message(), "."),
        &report->warnings);
  }
  for (std::string& failure : failures) AddSentence(std::move(failure), &report->failures);
  if (!indexes.empty()) {
    AddSentence(
        "FT.INFO shows no aliases of search indexes. Add them with FT.ALIASADD. That of RediSearch "
        "also omits EF_RUNTIME, EPSILON, PHONETIC, TEMPORARY and synonyms.",
        &report->warnings);
  }
  return indexes;
}

std::vector<node::IndexRecord> ReadIndexesOf(const OpenConnection& open, const HostPort& server,
                                             int database) {
  std::vector<node::IndexRecord> records;
  const auto add = [&](const std::string& name, const node::ReplyValue& info) {
    if (auto words = DefinitionOfInfo(name, info); words.ok())
      records.push_back({*std::move(words)});
  };
  VisitIndexInfos(open, server, database, add).IgnoreError();
  return records;
}

uint64_t ReadIndexBytes(const OpenConnection& open, const HostPort& server, int database) {
  uint64_t bytes = 0;
  const auto add = [&](const std::string& /*name*/, const node::ReplyValue& info) {
    bytes += BytesOfInfo(info);
  };
  VisitIndexInfos(open, server, database, add).IgnoreError();
  return bytes;
}

std::string DescribeIndex(const node::StoredIndex& index,
                          const ClusterWriter::Environment& destination) {
  return IndexInDatabase(index.name(), index.database) +
         (destination.one_server ? " of " + destination.name : "");
}

bool CopyIndex(const node::StoredIndex& original, const ClusterWriter::Environment& destination,
               IndexCopyOptions options, IndexReport* report) {
  // Applications may use only the source for a long time, and the idle copy would then expire.
  node::StoredIndex index = original;
  index.record.words = WithoutExpiry(original.record.words);
  absl::StatusOr<bool> created;
  for (Poll poll(destination, kIndexTimeout, kIndexRetry); poll.Next();) {
    created = WriteIndex(index, destination, options);
    if (!absl::IsUnavailable(created.status())) break;
  }
  if (!created.ok()) {
    const bool kept = options.may_keep && absl::IsAlreadyExists(created.status());
    AddSentence(absl::StrCat("Cannot recreate ", DescribeIndex(index, destination), ": ",
                             created.status().message(),
                             ". Its definition is: ", IndexCommandLines(index.record)),
                kept ? &report->warnings : &report->failures);
  } else if (*created) {
    report->created.insert(DescribeIndex(index, destination));
    if (index.record.words != original.record.words) {
      AddSentence(absl::StrCat("The copy of ", DescribeIndex(index, destination),
                               " is not TEMPORARY, because it would delete the copied documents."),
                  &report->warnings);
    }
  }
  return created.ok();
}

void AdviseIndex(const node::StoredIndex& index, IndexReport* report) {
  AddSentence(
      absl::StrCat("If the destination lacks ", IndexInDatabase(index.name(), index.database),
                   ", run: ", IndexCommandLines(index.record)),
      &report->warnings);
}

}  // namespace slotmesh::admin
