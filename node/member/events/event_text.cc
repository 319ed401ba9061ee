#include "node/member/events/event_text.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "functions/engine/flags.h"
#include "node/config/directives.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr size_t kEventTextBytesMax = 200;
constexpr size_t kAuditedWordsMax = 16;

enum class AuditedWords : uint8_t { kNone, kFirst, kAll, kSettings, kLibrary, kDatabase };

// By the beginning of a command's full name. Unlike style rule 12 asks, this is no field of the
// rows, so that all that can reach an event is reviewed in one place. Other commands show no word.
constexpr std::pair<std::string_view, AuditedWords> kAuditedWords[] = {
    {"acl|deluser", AuditedWords::kAll},       {"acl|setuser", AuditedWords::kFirst},
    {"client|pause", AuditedWords::kAll},      {"cluster|", AuditedWords::kAll},
    {"config|set", AuditedWords::kSettings},   {"flushdb", AuditedWords::kDatabase},
    {"function|delete", AuditedWords::kFirst}, {"function|load", AuditedWords::kLibrary},
    {"module|", AuditedWords::kFirst},         {"sflush", AuditedWords::kAll},
    {"shutdown", AuditedWords::kAll},          {"swapdb", AuditedWords::kAll},
    {"trimslots", AuditedWords::kAll},         {"acl|log", AuditedWords::kAll},
    {"client|kill", AuditedWords::kAll},       {"acl|delrole", AuditedWords::kAll},
    {"acl|setrole", AuditedWords::kFirst}};

AuditedWords AuditedWordsOf(std::string_view full_name) {
  for (const auto& [prefix, shown] : kAuditedWords) {
    if (full_name.starts_with(prefix)) return shown;
  }
  return AuditedWords::kNone;
}

std::string AuditedArguments(AuditedWords shown, Args words, int database) {
  if (shown == AuditedWords::kNone) return "";
  if (shown == AuditedWords::kDatabase) return StrCat(" of database ", database);
  if (shown == AuditedWords::kLibrary) {
    const absl::StatusOr<functions::LibraryHead> head = functions::ParseLibrary(words.back());
    return head.ok() ? StrCat(" ", head->name) : "";
  }
  const size_t count = std::min(words.size(), shown == AuditedWords::kFirst ? 1 : kAuditedWordsMax);
  std::string text;
  for (size_t i = 0; i < count; ++i) {
    const std::string_view word = words[i].substr(0, kEventTextBytesMax);
    // A rule with a password becomes the user's name if the caller forgets the name.
    const bool hidden = shown == AuditedWords::kSettings
                            ? i % 2 == 1 && !MayShowSetting(words[i - 1], word)
                            : word.find_first_of("><#!") != std::string_view::npos;
    text += StrCat(" ", hidden ? "(redacted)" : word);
  }
  return count < words.size() ? text + " ..." : text;
}

}  // namespace

std::string EventText(std::string_view text) {
  return PrintableText(text.substr(0, kEventTextBytesMax));
}

admin::Actor EventActor(const admin::Actor& actor) {
  return {EventText(actor.user), EventText(actor.address)};
}

bool MayShowSetting(std::string_view name, std::string_view value) {
  constexpr size_t kBytesMax = 24;
  const Directive* const directive = FindDirective(name);
  return directive != nullptr && !directive->Has(kSensitive) && value.size() <= kBytesMax &&
         std::ranges::all_of(value, [](char c) { return absl::ascii_isalnum(c) || c == '-'; });
}

std::optional<AuditedRequest> DescribeAuditedCommand(std::string_view full_name, Args args,
                                                     int database) {
  const Args words = args.subspan(full_name.contains('|') ? 2 : 1);
  const std::string_view first = words.empty() ? "" : words[0];
  if (full_name == "cluster|migration" && EqualsIgnoreCase(first, "status")) return std::nullopt;
  if (full_name == "acl|log" && !EqualsIgnoreCase(first, "reset")) return std::nullopt;
  std::string command = absl::AsciiStrToUpper(ToAbsl(full_name));
  std::ranges::replace(command, '|', ' ');
  return AuditedRequest{
      .command = command,
      .text = command + AuditedArguments(AuditedWordsOf(full_name), words, database),
      .stops_node = full_name == "shutdown" && !EqualsIgnoreCase(first, "abort")};
}

}  // namespace slotmesh::node
