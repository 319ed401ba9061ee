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
    absl::StatusOr<RespClient> client = open(server);
    if (!client.ok()) return client.status();
    const absl::StatusOr<LibraryTexts> texts = ListLibraryTexts(server, *client);
    if (!texts.ok()) return texts.status();
    for (const auto& [name, code] : *texts) {
      if (all.texts.try_emplace(name, code).first->second != code) all.disputed.insert(name);
    }
  }
  return all;
}

absl::StatusOr<std::map<std::string, KeyMatch>> CompareLibraries(const CopySide& source,
                                                                 const CopySide& destination) {
  const auto wanted = ReadSourceLibraries(source.Primaries(), source.open());
  if (!wanted.ok()) return wanted.status();
  std::map<std::string, KeyMatch> differences;
  for (const HostPort& primary : destination.Primaries()) {
    absl::StatusOr<SourceLibraries> held = ReadSourceLibraries({primary}, destination.open());
    if (!held.ok()) return held.status();
    for (const auto& [name, code] : wanted->texts) {
      const auto same = held->texts.extract(name);
      if (same.empty()) {
        differences[name] = KeyMatch::kMissing;
      } else if (same.mapped() != code) {
        differences[name] = KeyMatch::kOtherValue;
      }
    }
    for (const auto& [name, code] : held->texts) differences[name] = KeyMatch::kExtra;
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
  const absl::StatusOr<std::vector<HostPort>> addresses = writer_.Primaries();
  if (!addresses.ok()) return addresses.status();
  // With `cluster-functions no`, each primary has libraries of its own.
  std::vector<Primary> primaries;
  for (const HostPort& address : *addresses) {
    absl::StatusOr<Primary> primary = Inspect(address, wanted);
    if (!primary.ok()) return primary.status();
    primaries.push_back(*std::move(primary));
  }
  for (const auto& [name, code] : wanted) copied_.insert(name);
  for (Primary& primary : primaries) {
    // Primaries that share their libraries have received the changes from the first one.
    absl::StatusOr<LibraryTexts> held = ListLibraryTexts(primary.address, primary.client);
    if (!held.ok()) return held.status();
    primary.held = *std::move(held);
    if (absl::Status updated = Update(primary, wanted); !updated.ok()) return updated;
  }
  std::erase_if(copied_, [&](const std::string& name) { return !wanted.contains(name); });
  return absl::OkStatus();
}

absl::StatusOr<LibraryCopy::Primary> LibraryCopy::Inspect(const HostPort& address,
                                                          const LibraryTexts& wanted) const {
  absl::StatusOr<RespClient> client = target_.open(address);
  if (!client.ok()) return client.status();
  const absl::StatusOr<LibraryTexts> held = ListLibraryTexts(address, *client);
  if (!held.ok()) return held.status();
  for (const auto& [name, code] : *held) {
    const auto same = wanted.find(name);
    if (replace_ || copied_.contains(name) || same == wanted.end() || same->second == code) {
      continue;
    }
    return absl::FailedPreconditionError(
        absl::StrCat(target_.name, " has a different function library '", name,
                     "' already: with --replace it gets the source's code"));
  }
  return Primary{address, *std::move(client)};
}

absl::Status LibraryCopy::Update(Primary& primary, const LibraryTexts& wanted) const {
  for (const std::string& name : copied_) {
    if (wanted.contains(name) || !primary.held.contains(name)) continue;
    if (absl::Status deleted = Delete(primary, name); !deleted.ok()) return deleted;
  }
  // A function may have moved between libraries. Its old library then has to change first.
  while (true) {
    std::vector<std::string> blocked;
    absl::Status clash;
    bool progressed = false;
    for (const auto& [name, code] : wanted) {
      const auto held = primary.held.find(name);
      if (held != primary.held.end() && held->second == code) continue;
      absl::Status loaded = Load(primary, name, code);
      if (!loaded.ok() && !absl::IsAlreadyExists(loaded)) return loaded;
      progressed = progressed || loaded.ok();
      if (!loaded.ok() && primary.held.contains(name)) blocked.push_back(name);
      clash.Update(loaded);
    }
    if (clash.ok()) return clash;
    if (progressed) continue;
    if (blocked.size() < 2) return absl::FailedPreconditionError(clash.message());
    // Libraries that have exchanged functions block each other until one of them is deleted.
    if (absl::Status deleted = Delete(primary, blocked[0]); !deleted.ok()) return deleted;
  }
}

absl::Status LibraryCopy::Delete(Primary& primary, const std::string& name) const {
  const absl::StatusOr<node::ReplyValue> reply =
      AskForChange(primary.client, {"FUNCTION", "DELETE", name});
  if (!reply.ok()) return About(primary.address, reply.status());
  if (reply->is_error() && CauseOf(*reply) != Cause::kNoSuchLibrary) {
    return LibraryError(
        absl::StrCat(target_.name, " does not delete the function library '", name, "'"),
        reply->text);
  }
  primary.held.erase(name);
  return absl::OkStatus();
}

absl::Status LibraryCopy::Load(Primary& primary, const std::string& name,
                               const std::string& code) const {
  const absl::StatusOr<node::ReplyValue> reply =
      AskForChange(primary.client, {"FUNCTION", "LOAD", "REPLACE", code});
  if (!reply.ok()) return About(primary.address, reply.status());
  if (!reply->is_error()) {
    primary.held[name] = code;
    return absl::OkStatus();
  }
  absl::Status error = LibraryError(
      absl::StrCat(target_.name, " refuses the function library '", name, "'"), reply->text);
  if (CauseOf(*reply) != Cause::kNameTaken) return error;
  return absl::AlreadyExistsError(error.message());
}

}  // namespace slotmesh::admin
