#include "admin/restore/testing/fake_target.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/operations/write_minimum.h"
#include "admin/resp/backup_calls.h"
#include "admin/rpc/wire_config.h"
#include "admin/rpc/wire_names.h"
#include "node/cluster/link/library_digest.h"
#include "slots/base/status_macros.h"
#include "slots/tenant_libraries.h"

namespace slotmesh::admin {
namespace {

std::string WholeName(const slots::DatabaseName& name) {
  return absl::StrCat(name.user, "/", name.number);
}

node::ReplyValue TextReply(std::string text) {
  return {.kind = node::ReplyKind::kBulk, .text = std::move(text)};
}

node::ReplyValue NumberReply(int64_t number) {
  return {.kind = node::ReplyKind::kInteger, .integer = number};
}

}  // namespace

absl::Status FakeTarget::Record(const std::string& change) {
  if (on_change != nullptr) RETURN_IF_ERROR(on_change(change));
  changes.push_back(change);
  return absl::OkStatus();
}

absl::StatusOr<RestoreTarget::Description> FakeTarget::Describe() {
  const HostPort first{"127.0.0.1", 7000};
  if (kind == Kind::kSinglePort) {
    return Description{"the target", first, false, absl::UnimplementedError("It has no layout."),
                       single_port_login};
  }
  if (kind == Kind::kStandalone)
    return Description{"the target", first, false, LayoutOfOneServer(first)};
  Layout shards{{.clustered = true, .databases = databases}};
  for (const slots::ShardInfo& shard : cluster.map.shards) {
    const auto port = static_cast<uint16_t>(first.port + shards.shards.size());
    shards.shards.push_back({.slots = shard.slots, .primary = {first.host, port}});
  }
  for (const slots::WholeDatabase& database : databases) shards.shards[0].slots.Add(database.slot);
  return Description{"the target", first, true, shards};
}

// --- Keys. ---

KeySink& FakeTarget::SinkOf(const slots::DatabaseName& database) {
  return sinks_.try_emplace(WholeName(database), *this, WholeName(database)).first->second;
}

absl::StatusOr<std::string> FakeTarget::Sink::NameOf(int database) const {
  if (whole_.empty()) return absl::StrCat(database);
  for (const slots::WholeDatabase& one : target_.databases) {
    if (WholeName(one.name) == whole_) return whole_;
  }
  return absl::NotFoundError("no shard has " + whole_);
}

absl::Status FakeTarget::Sink::Start(absl::Span<KeyState> states, const WriteOptions& options) {
  states_ = states;
  options_ = options;
  return absl::OkStatus();
}

absl::Status FakeTarget::Sink::Finish() {
  ASSIGN_OR_RETURN(const std::string name, NameOf(states_.front().database));
  const bool writes = options_.action != WriteAction::kLookUp;
  if (writes) RETURN_IF_ERROR(target_.Record("keys " + name));
  for (const KeyState& state : states_) {
    const bool exists = target_.keys.contains(name) && target_.keys[name].contains(state.key);
    if (exists && options_.action != WriteAction::kReplace) {
      options_.existing->push_back(state.key);
    } else if (writes) {
      target_.keys[name][state.key] = state.payload;
      target_.last_deadline_ms = state.ttl_ms;
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<bool> FakeTarget::Sink::IsEmpty(int database) {
  ASSIGN_OR_RETURN(const std::string name, NameOf(database));
  return !target_.keys.contains(name);
}

absl::Status FakeTarget::Sink::CheckValueSize(int /*database*/, const node::Entry& entry) {
  if (!entry.is_string() || entry.string_length() <= target_.value_bytes_max)
    return absl::OkStatus();
  return absl::FailedPreconditionError("a value is too large");
}

// --- Commands on client ports. ---

absl::Status FakeTarget::CheckSharedLibraries(const LibraryTexts& wanted) {
  for (const auto& [name, code] : wanted) {
    if (libraries.contains(name) && libraries[name] != code)
      return absl::FailedPreconditionError("it has a different function library " + name);
  }
  return absl::OkStatus();
}

absl::Status FakeTarget::LoadSharedLibraries(const LibraryTexts& wanted, bool replace) {
  if (!replace) RETURN_IF_ERROR(CheckSharedLibraries(wanted));
  for (const auto& [name, code] : wanted) {
    RETURN_IF_ERROR(Record("library " + name));
    libraries[name] = code;
  }
  return absl::OkStatus();
}

void FakeTarget::CreateIndex(const node::StoredIndex& index, const slots::DatabaseName* whole,
                             IndexCopyOptions options, IndexReport* report) {
  const std::string database = whole != nullptr ? WholeName(*whole) : absl::StrCat(index.database);
  const std::string change = absl::StrCat("index ", database, " ", index.name());
  if (options.dry_run || Record(change).ok()) {
    report->created.insert(change);
  } else {
    report->failures.push_back(change);
  }
}

absl::StatusOr<node::ReplyValue> FakeTarget::Answer(const HostPort& server,
                                                    const std::vector<std::string>& words) {
  const std::string command = absl::StrCat(words.at(0), " ", words.at(1));
  node::ReplyValue reply{.kind = node::ReplyKind::kArray};
  if (command == "ACL LIST") {
    for (const auto& [name, rules] : users)
      reply.elements.push_back(TextReply(absl::StrCat("user ", name, " ", rules)));
  } else if (command == "CONFIG GET") {
    for (const auto& [name, value] : settings)
      reply.elements.insert(reply.elements.end(), {TextReply(name), TextReply(value)});
  } else if (command == "MODULE LIST") {
    for (const auto& [name, version] : modules) {
      reply.elements.push_back(
          {.elements = {TextReply("name"), TextReply(name), TextReply("ver"), NumberReply(version),
                        TextReply("path"), TextReply(name + ".so")}});
    }
  } else if (command == "INFO memory") {
    return TextReply(
        absl::StrCat("used_memory:", used_memory, "\r\nmaxmemory:", maxmemory, "\r\n"));
  } else if (command == "SERVERBACKUP HASTYPE") {
    return NumberReply(module_types.contains(words.at(2)) ? 1 : 0);
  } else if (command == "SERVERBACKUP MODULEDATA") {
    RETURN_IF_ERROR(Record(absl::StrCat("module data ", server.port)));
  } else if (command == "CONFIG SET") {
    RETURN_IF_ERROR(Record("setting " + words.at(2)));
    settings[words.at(2)] = words.at(3);
  } else if (command == "ACL SETUSER") {
    RETURN_IF_ERROR(Record("user " + words.at(2)));
    users[words.at(2)] = absl::StrJoin(words.begin() + 3, words.end(), " ");
  } else {
    return absl::UnimplementedError(command);
  }
  return reply;
}

absl::StatusOr<RestoreTarget::Connection> FakeTarget::Connect(const HostPort& server) {
  return Connection(
      [this, server](const std::vector<std::string>& words) { return Answer(server, words); });
}

std::vector<ServerReply> FakeTarget::AskEach(const std::vector<HostPort>& servers,
                                             const std::vector<std::string>& words) {
  std::vector<ServerReply> replies;
  for (const HostPort& server : servers) {
    const absl::StatusOr<node::ReplyValue> reply = Answer(server, words);
    replies.push_back({server, StatusOfReply(server, reply), reply.value_or(node::ReplyValue())});
  }
  return replies;
}

// --- The Admin service. ---

// The warnings are those that a member computes.
absl::Status FakeTarget::ChangeConfig(const wire::ChangeConfigRequest& request,
                                      wire::ChangeConfigReply* reply) {
  using Edit = wire::ChangeConfigRequest::Edit;
  ASSIGN_OR_RETURN(const std::vector<node::SharedEdit> edits, FromWire(request));
  RETURN_IF_ERROR(Record("config"));
  for (const std::string& warning : WarningsOfWriteMinimum(cluster.Build(), edits))
    reply->add_warnings(warning);
  for (const Edit& edit : request.edits()) {
    if (edit.kind() == Edit::SET_SETTING) settings[edit.name()] = edit.value();
    if (edit.kind() == Edit::SET_USER) users[edit.name()] = absl::StrJoin(edit.words(), " ");
    if (edit.kind() == Edit::DELETE_USER) users.erase(edit.name());
  }
  return absl::OkStatus();
}

absl::Status FakeTarget::CallInto(const Message& request, Message* reply) {
  if (const auto* change = dynamic_cast<const wire::ChangeConfigRequest*>(&request))
    return ChangeConfig(*change, static_cast<wire::ChangeConfigReply*>(reply));
  if (const auto* create = dynamic_cast<const wire::CreateDatabaseRequest*>(&request)) {
    const slots::DatabaseName name = FromWire(create->name());
    RETURN_IF_ERROR(Record("create " + WholeName(name) + (create->isolated() ? " isolated" : "")));
    const auto slot = static_cast<slots::Slot>(slots::kSlotCount + databases.size());
    databases.push_back({slot, name, {create->maxmemory(), create->policy()}});
    // Each database without a wish goes to a new shard.
    database_nodes.push_back(create->on().empty() ? WholeName(name) : create->on());
    static_cast<wire::CreateDatabaseReply*>(reply)->mutable_database()->set_node(
        database_nodes.back());
    return absl::OkStatus();
  }
  if (const auto* deletion = dynamic_cast<const wire::DeleteDatabaseRequest*>(&request))
    return Record("delete " + WholeName(FromWire(deletion->name())));
  if (const auto* load = dynamic_cast<const wire::LoadLibraryRequest*>(&request))
    return Record("library of " + std::string(slots::SplitPrefix(load->text()).prefix));
  if (const auto* require = dynamic_cast<const wire::RequireModuleRequest*>(&request))
    return Record("require " + require->module().name());
  if (dynamic_cast<wire::AnnounceRestoreReply*>(reply) != nullptr) return Record("announce");
  if (dynamic_cast<wire::ConfigReply*>(reply) != nullptr) return absl::OkStatus();
  auto* const listed = dynamic_cast<wire::LibrariesReply*>(reply);
  if (listed == nullptr) return absl::UnimplementedError(request.GetTypeName());
  listed->set_clustered(true);
  for (const auto& [name, code] : libraries) {
    wire::Library& library = *listed->add_libraries();
    library.set_name(name);
    library.set_digest(node::LibraryDigestOf(code).ToHex());
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
