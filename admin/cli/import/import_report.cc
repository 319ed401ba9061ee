#include "admin/cli/import/import_report.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/cli/copy_support.h"
#include "admin/import/evictions.h"
#include "admin/view/json_output.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr char kOmitsWholeDatabases[] =
    "Warning: the cluster's whole databases have keys, and are left out. For them, run the command "
    "again with a single port.";

Json DifferencesJson(const Differences& found) {
  Json keys = Json::array();
  for (const ComparedKey& key : found.examples) {
    keys.push_back({{"database", key.database},
                    {"key", ValidText(key.name)},
                    {"difference", KeyMatchName(key.match)}});
  }
  Json libraries = Json::object();
  for (const auto& [name, match] : found.libraries) libraries[name] = KeyMatchName(match);
  return {
      {"missing", found.missing},           {"extra", found.extra}, {"differing", found.differing},
      {"by_type_only", found.by_type_only}, {"keys", keys},         {"libraries", libraries}};
}

std::string DifferencesText(const Differences& found) {
  std::string text = absl::StrFormat(
      "The destination differs. Keys: %d missing, %d extra, %d differing. Libraries: %d.\n",
      found.missing, found.extra, found.differing, found.libraries.size());
  for (const ComparedKey& key : found.examples) {
    absl::StrAppendFormat(&text, "  %-9s \"%s\" in database %d\n", KeyMatchName(key.match),
                          PrintableText(key.name), key.database);
  }
  if (found.keys() > found.examples.size())
    absl::StrAppend(&text, "  and ", found.keys() - found.examples.size(), " more\n");
  for (const auto& [name, match] : found.libraries) {
    absl::StrAppendFormat(&text, "  %-9s the function library '%s'\n", KeyMatchName(match),
                          PrintableText(name));
  }
  if (std::ranges::contains(found.examples, KeyMatch::kRounded, &ComparedKey::match)) {
    text +=
        "A rounded JSON document had a number that fits neither a 64-bit integer nor a double.\n"
        "Store such numbers as strings, or copy without --verify.\n";
  }
  return text;
}

void AddModuleValuesNote(const Differences& found, std::vector<std::string>* notes) {
  if (found.by_type_only == 0) return;
  notes->push_back(
      absl::StrCat("Compared by type only: ", Counted(found.by_type_only, "module value"), "."));
}

// The reasons why the destination may lack data of the source.
std::vector<std::string> DoubtsAboutImport(const ImportResult& result) {
  std::vector<std::string> doubts;
  if (result.evicted > 0)
    doubts.push_back(absl::StrCat("Warning: ", DescribeEvictions(result.evicted), "."));
  if (result.late_write.has_value()) {
    doubts.push_back(
        absl::StrCat("Warning: the source is still written to, for example its key \"",
                     PrintableText(*result.late_write),
                     "\". The destination lacks these writes. Stop all writers, and copy again."));
  }
  if (!result.source_link.ok())
    doubts.push_back(absl::StrCat("Warning: ", result.source_link.message(), "."));
  if (!result.tracked) {
    doubts.emplace_back(
        "Warning: the source refuses CLIENT TRACKING, so changes were not followed. The copy is "
        "complete only if nobody wrote meanwhile.");
  }
  return doubts;
}

std::vector<std::string> NotesAboutImport(const ImportOptions& options,
                                          const ImportResult& result) {
  std::vector<std::string> notes;
  if (result.omits_whole_databases) notes.emplace_back(kOmitsWholeDatabases);
  for (const std::string& warning : result.replica_warnings) notes.push_back("Warning: " + warning);
  if (result.copied_plainly > 0) {
    notes.push_back(absl::StrCat(result.copied_plainly,
                                 " values have a newer encoding and were read with ordinary "
                                 "commands. They lack what only newer commands show."));
  }
  if (result.skips_libraries)
    notes.emplace_back(
        "No function library was copied: the source's user lacks the right +function|list.");
  for (const std::string& name : result.disputed_libraries) {
    notes.push_back(
        absl::StrCat("The source's primaries have different code for the function library '", name,
                     "'. Check which one was copied."));
  }
  if (options.replace && options.verify) {
    notes.emplace_back("With --replace, the keys that only the destination has were not compared.");
  } else if (!result.spared_databases.empty() && (options.mirror || options.verify)) {
    notes.push_back(absl::StrCat(
        "The destination keeps its keys in the databases that the source did not use: ",
        absl::StrJoin(result.spared_databases, ", "), "."));
  }
  if (result.differences.has_value()) AddModuleValuesNote(*result.differences, &notes);
  return notes;
}

}  // namespace

std::string ImportProgressLine(const ImportProgress& progress) {
  if (progress.copying > 0)
    return absl::StrFormat("copying: %d of about %d keys", progress.copied, progress.keys);
  if (progress.ending)
    return absl::StrFormat("ending: %d keys copied, %d changed since", progress.copied,
                           progress.changed);
  const std::string backlog = absl::StrFormat("%d behind by %.1f s, the end takes %.1f s",
                                              progress.behind, absl::ToDoubleSeconds(progress.lag),
                                              absl::ToDoubleSeconds(progress.time_to_end));
  switch (progress.proof) {
    case ImportProgress::Proof::kComparing:
      return absl::StrFormat("comparing: %d of about %d keys", progress.compared, progress.keys);
    case ImportProgress::Proof::kDiffering:
      return absl::StrFormat("differing: %s, such as \"%s\"", Counted(progress.differing, "key"),
                             absl::CHexEscape(progress.differing_key));
    case ImportProgress::Proof::kReady:
      if (!progress.stalled) return "ready for the switch: " + backlog;
      return absl::StrFormat("waiting for a slow or silent server: at least %d behind by %.1f s",
                             progress.behind, absl::ToDoubleSeconds(progress.lag));
    case ImportProgress::Proof::kNone:
      break;
  }
  return absl::StrFormat("following: %d keys copied, %s", progress.copied, backlog);
}

int ReportImport(const Invocation& cli, const ImportOptions& options, const ImportResult& result) {
  const std::vector<std::string> doubts = DoubtsAboutImport(result);
  std::vector<std::string> warnings = NotesAboutImport(options, result);
  warnings.insert(warnings.end(), doubts.begin(), doubts.end());
  warnings.insert(warnings.end(), result.indexes.warnings.begin(), result.indexes.warnings.end());
  for (const std::string& warning : warnings) cli.environment.err(warning + "\n");
  const Differences found = result.differences.value_or(Differences());
  const bool has_indexes = result.indexes.failures.empty();
  const bool verified = options.verify && found.empty() && !result.late_write.has_value();
  std::string text;
  if (result.removed > 0)
    text = absl::StrCat("Deleted ", Counted(result.removed, "key"), " that the source lacks.\n");
  for (const std::string& index : result.indexes.created) text += "Created " + index + ".\n";
  if (!found.empty()) {
    text += DifferencesText(found);
  } else if (verified) {
    text += has_indexes ? "Verified: the destination has the source's data.\n"
                        : "The destination has the source's keys.\n";
  } else if (doubts.empty() && has_indexes) {
    text += options.exports
                ? "The destination has what the cluster had when it was last written to.\n"
                : "The cluster has what the source had when it was last written to.\n";
  }
  Json json = {{"copied", result.copied},
               {"changed", result.changed},
               {"removed", result.removed},
               {"evicted", result.evicted},
               {"followed", result.tracked},
               {"still_written", result.late_write.has_value()},
               {"verified", verified && has_indexes},
               {"warnings", warnings}};
  json["indexes"] = result.indexes.created.size();
  json["index_failures"] = result.indexes.failures;
  if (options.verify) json["differences"] = DifferencesJson(found);
  cli.environment.out(cli.json ? DumpOnOneLine(json) + "\n" : text);
  if (!has_indexes) return FailForIndexes(cli, result.indexes.failures);
  return options.verify && !verified ? kExitFailed : kExitOk;
}

int ReportComparison(const Invocation& cli, const SidesCompared& result) {
  const Differences& found = result.differences;
  std::vector<std::string> notes;
  if (result.omits_whole_databases) notes.emplace_back(kOmitsWholeDatabases);
  AddModuleValuesNote(found, &notes);
  if (result.skips_libraries)
    notes.emplace_back("No function library was compared: a user lacks the right +function|list.");
  Json lacks;
  for (const auto& [kind, names] :
       {std::pair("users", &result.users), std::pair("modules", &result.modules),
        std::pair("indexes", &result.indexes)}) {
    lacks[kind] = *names;
    if (names->empty()) continue;
    notes.push_back(absl::StrCat("The destination lacks these ", kind, ": ",
                                 PrintableText(absl::StrJoin(*names, ", ")), "."));
  }
  if (cli.json) {
    cli.environment.out(Dump({{"equal", found.empty()},
                              {"compared", result.keys},
                              {"differences", DifferencesJson(found)},
                              {"lacks", lacks},
                              {"warnings", notes}}));
  } else {
    cli.environment.out(found.empty()
                            ? absl::StrCat("No difference in ", Counted(result.keys, "key"), ".\n")
                            : DifferencesText(found));
    for (const std::string& note : notes) cli.environment.err(note + "\n");
  }
  return found.empty() ? kExitOk : kExitFailed;
}

}  // namespace slotmesh::admin
