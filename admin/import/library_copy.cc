#include "admin/import/library_copy.h"

#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/resp/cause.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// A node refuses a change once if it looks like a delayed copy of one that another node has made.
absl::StatusOr<node::ReplyValue> AskForChange(RespClient& client,
                                              const std::vector<std::string>& words) {
  absl::StatusOr<node::ReplyValue> reply = client.Ask(words);
  const bool repeats = reply.ok() && CauseOf(*reply) == Cause::kLibraryOvertaken;
  return repeats ? client.Ask(words) : reply;
}

absl::Status LibraryError(const std::string& context, const std::string& error) {
  if (!IsTransientError(error)) return RefusalOf(error, context + ": ");
  return TransientRefusalOf(error, context + ": ");
}

absl::StatusOr<LibraryTexts> ListLibraryTexts(const HostPort& server, RespClient& client) {
  absl::StatusOr<node::ReplyValue> list = client.Ask({"FUNCTION", "LIST", "WITHCODE"});
  if (!list.ok()) return About(server, list.status());
  if (list->is_error()) {
    absl::Status error = LibraryError(absl::StrCat(ToText(server), ": FUNCTION LIST"), list->text);
    // Redis 6 and some hosted servers lack the command, and each has its own words for that.
    if (absl::IsUnavailable(error) || !list->text.starts_with("ERR ")) return error;
  }
  LibraryTexts texts;
  for (node::ReplyValue& library : list->elements) {
    std::map<std::string, std::string> fields;
    for (size_t i = 0; i + 1 < library.elements.size(); i += 2) {
      fields[library.elements[i].text] = std::move(library.elements[i + 1].text);
    }
    texts[fields["library_name"]] = std::move(fields["library_code"]);
  }
  return texts;
}

}  // namespace

bool DeniesLibraries(const CopySide& side) {
  absl::StatusOr<RespClient> client = side.open()(side.seed());
  const auto list = client.ok() ? client->Ask({"FUNCTION", "LIST"}) : client.status();
  return list.ok() && CauseOf(*list) == Cause::kNoPermission;
}

absl::StatusOr<SourceLibraries> ReadSourceLibraries(absl::Span<const HostPort> servers,
                                                    const OpenConnection& open) {
  SourceLibraries all;
  for (const HostPort& server : servers) {
    ASSIGN_OR_RETURN(RespClient client, open(server));
    ASSIGN_OR_RETURN(const LibraryTexts texts, ListLibraryTexts(server, client));
    for (const auto& [name, code] : texts) {
      const auto [first, is_new] = all.texts.try_emplace(name, code);
      if (!is_new && first->second != code) all.disputed.insert(name);
    }
  }
  return all;
}

absl::StatusOr<std::map<std::string, KeyMatch>> CompareLibraries(const CopySide& source,
                                                                 const CopySide& destination) {
  ASSIGN_OR_RETURN(const auto wanted, ReadSourceLibraries(source.Primaries(), source.open()));
  std::map<std::string, KeyMatch> differences;
  for (const HostPort& primary : destination.Primaries()) {
    ASSIGN_OR_RETURN(SourceLibraries installed, ReadSourceLibraries({primary}, destination.open()));
    for (const auto& [name, code] : wanted.texts) {
      const auto same = installed.texts.extract(name);
      if (same.empty()) {
        differences[name] = KeyMatch::kMissing;
      } else if (same.mapped() != code) {
        differences[name] = KeyMatch::kOtherValue;
      }
    }
    // The loop above has extracted every library that the source has.
    for (const auto& [name, code] : installed.texts) differences[name] = KeyMatch::kExtra;
  }
  return differences;
}

absl::Status LibraryCopy::Check(const LibraryTexts& wanted) {
  if (wanted.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const std::vector<HostPort> addresses, writer_.Primaries());
  for (const HostPort& address : addresses) RETURN_IF_ERROR(Inspect(address, wanted).status());
  return absl::OkStatus();
}

absl::Status LibraryCopy::Sync(const LibraryTexts& wanted) {
  if (wanted.empty() && copied_.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const std::vector<HostPort> addresses, writer_.Primaries());
  // With `cluster-functions no`, each primary has libraries of its own. All are inspected before
  // the first change, so that a conflict changes nothing.
  std::vector<Primary> primaries;
  for (const HostPort& address : addresses) {
    ASSIGN_OR_RETURN(Primary primary, Inspect(address, wanted));
    primaries.push_back(std::move(primary));
  }
  // The names are recorded first, so that a call after an error takes them for copies.
  for (const auto& [name, code] : wanted) copied_.insert(name);
  for (Primary& primary : primaries) {
    // Primaries that share their libraries have received the changes from the first one.
    ASSIGN_OR_RETURN(primary.installed, ListLibraryTexts(primary.address, primary.client));
    RETURN_IF_ERROR(Update(primary, wanted));
  }
  std::erase_if(copied_, [&](const std::string& name) { return !wanted.contains(name); });
  return absl::OkStatus();
}

absl::StatusOr<LibraryCopy::Primary> LibraryCopy::Inspect(const HostPort& address,
                                                          const LibraryTexts& wanted) const {
  ASSIGN_OR_RETURN(RespClient client, target_.open(address));
  ASSIGN_OR_RETURN(const LibraryTexts installed, ListLibraryTexts(address, client));
  for (const auto& [name, code] : installed) {
    const auto same = wanted.find(name);
    if (replace_ || copied_.contains(name) || same == wanted.end() || same->second == code) {
      continue;
    }
    return absl::FailedPreconditionError(
        absl::StrCat(target_.name, " has a different function library '", name,
                     "' already: with --replace it gets the source's code"));
  }
  return Primary{address, std::move(client)};
}

absl::Status LibraryCopy::Update(Primary& primary, const LibraryTexts& wanted) const {
  for (const std::string& name : copied_) {
    if (wanted.contains(name) || !primary.installed.contains(name)) continue;
    RETURN_IF_ERROR(Delete(primary, name));
  }
  // A function may have moved between libraries. Its old library then has to change first.
  while (true) {
    std::vector<std::string> blocked;
    absl::Status clash;
    bool progressed = false;
    for (const auto& [name, code] : wanted) {
      const auto installed = primary.installed.find(name);
      if (installed != primary.installed.end() && installed->second == code) continue;
      absl::Status loaded = Load(primary, name, code);
      if (!loaded.ok() && !absl::IsAlreadyExists(loaded)) return loaded;
      progressed = progressed || loaded.ok();
      if (!loaded.ok() && primary.installed.contains(name)) blocked.push_back(name);
      clash.Update(loaded);
    }
    if (clash.ok()) return clash;
    if (progressed) continue;
    if (blocked.size() < 2) return absl::FailedPreconditionError(clash.message());
    // Libraries that have exchanged functions block each other until one of them is deleted.
    RETURN_IF_ERROR(Delete(primary, blocked[0]));
  }
}

absl::Status LibraryCopy::Delete(Primary& primary, const std::string& name) const {
  const absl::StatusOr<node::ReplyValue> reply =
      AskForChange(primary.client, {"FUNCTION", "DELETE", name});
  if (!reply.ok()) return About(primary.address, reply.status());
  // A library that is already gone is no error.
  if (reply->is_error() && CauseOf(*reply) != Cause::kNoSuchLibrary) {
    return LibraryError(
        absl::StrCat(target_.name, " does not delete the function library '", name, "'"),
        reply->text);
  }
  primary.installed.erase(name);
  return absl::OkStatus();
}

absl::Status LibraryCopy::Load(Primary& primary, const std::string& name,
                               const std::string& code) const {
  const absl::StatusOr<node::ReplyValue> reply =
      AskForChange(primary.client, {"FUNCTION", "LOAD", "REPLACE", code});
  if (!reply.ok()) return About(primary.address, reply.status());
  if (!reply->is_error()) {
    primary.installed[name] = code;
    return absl::OkStatus();
  }
  absl::Status error = LibraryError(
      absl::StrCat(target_.name, " refuses the function library '", name, "'"), reply->text);
  if (CauseOf(*reply) != Cause::kNameTaken) return error;
  return absl::AlreadyExistsError(error.message());
}

}  // namespace slotmesh::admin
