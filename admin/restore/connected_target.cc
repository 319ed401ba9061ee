#include "admin/restore/connected_target.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "admin/import/evictions.h"
#include "admin/import/side_checks.h"
#include "admin/resp/backup_calls.h"
#include "admin/view/info_fields.h"
#include "admin/view/poll.h"
#include "slots/base/status_macros.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

// A node indexes a key after it has acknowledged the write, and only then needs the memory for it.
// Other clients' writes may keep the queue from ever being empty, so the wait lasts only while the
// queue shrinks.
void AwaitIndexing(const ClusterWriter::Environment& cluster, const HostPort& primary) {
  absl::StatusOr<RespClient> client = cluster.open(primary);
  if (!client.ok()) return;
  uint64_t least = UINT64_MAX;
  for (Poll poll(cluster, absl::Seconds(10), absl::Milliseconds(20)); least > 0 && poll.Next();) {
    const absl::StatusOr<node::ReplyValue> info = client->Ask({"INFO", "search"});
    if (!info.ok()) return;
    const uint64_t pending = InfoNumber(ParseInfoFields(info->text), "search_pending_keys");
    if (pending < least) poll.ExtendDeadline();
    least = std::min(least, pending);
  }
}

}  // namespace

absl::StatusOr<RestoreTarget::Description> ConnectedTarget::Describe() {
  ASSIGN_OR_RETURN(const bool clustered, port_.writer().IsClustered());
  // A user without the right to SERVERBACKUP can still restore keys, so only an outage is an error.
  absl::StatusOr<Layout> layout = finder_.Ask();
  if (absl::IsUnavailable(layout.status())) return layout.status();
  Description description{env_.cluster.name, env_.cluster.member, clustered, std::move(layout)};
  if (!clustered && !description.layout.ok()) {
    ASSIGN_OR_RETURN(description.login, AskSinglePortLogin());
  }
  return description;
}

absl::StatusOr<std::optional<std::string>> ConnectedTarget::AskSinglePortLogin() const {
  ASSIGN_OR_RETURN(RespClient client, env_.cluster.open(env_.cluster.member));
  if (!IsSinglePort(client)) return std::nullopt;
  // A certificate can log in a user that the options do not name. Not every user may ask.
  ASSIGN_OR_RETURN(const node::ReplyValue user, client.Ask({"ACL", "WHOAMI"}));
  if (!user.is_error()) return user.text;
  return env_.user.empty() ? "default" : env_.user;
}

// Each connection asks for the layout again, so a writer follows the database to a new owner.
absl::StatusOr<RespClient> ConnectedTarget::OpenDatabase(const slots::DatabaseName& name) {
  ASSIGN_OR_RETURN(const Layout layout, finder_.Ask());
  const auto database = std::ranges::find(layout.databases, name, &slots::WholeDatabase::name);
  for (const backup::ShardLayout& shard : layout.shards) {
    if (database == layout.databases.end() || !shard.slots.Contains(database->slot)) continue;
    ASSIGN_OR_RETURN(RespClient client, env_.cluster.open(shard.primary));
    RETURN_IF_ERROR(StatusOfReply(
        shard.primary, client.Ask({"SERVERBACKUP", "SELECT", absl::StrCat(database->slot)})));
    return client;
  }
  // The writer retries this error. The asked member may not know a new database yet.
  return absl::UnavailableError(absl::StrCat("no shard has ", slots::Describe(name)));
}

ClusterWriter::Environment ConnectedTarget::EnvironmentOf(const slots::DatabaseName& name) {
  ClusterWriter::Environment environment = env_.cluster;
  environment.open = [this, name](const HostPort&) { return OpenDatabase(name); };
  environment.name = slots::Describe(name);
  environment.one_server = true;
  return environment;
}

KeySink& ConnectedTarget::SinkOf(const slots::DatabaseName& database) {
  // Each sink keeps connections open, and a backup may have a thousand databases.
  constexpr size_t kSinksMax = 64;
  auto& sinks = database_sinks_;
  // This runs for each key, and most keys follow one of the same database.
  const auto known = std::find_if(sinks.rbegin(), sinks.rend(),
                                  [&](const auto& one) { return one.first == database; });
  if (known != sinks.rend()) {
    std::rotate(std::prev(known.base()), known.base(), sinks.end());
  } else {
    if (sinks.size() == kSinksMax) sinks.erase(sinks.begin());
    sinks.emplace_back(database, std::make_unique<WriterSink>(EnvironmentOf(database)));
  }
  return *sinks.back().second;
}

std::map<std::string, uint64_t> ConnectedTarget::CountEvictions() {
  const std::vector<HostPort> primaries = Primaries().value_or(std::vector<HostPort>());
  for (const HostPort& primary : primaries) AwaitIndexing(env_.cluster, primary);
  return admin::CountEvictions(primaries, env_.cluster.open);
}

std::vector<std::string> ConnectedTarget::AwaitReplicas(const std::set<int>& databases) {
  const ClusterWriter::Environment& cluster = env_.cluster;
  // Any primary can name the others. The member that the user has named may have failed meanwhile.
  for (const HostPort& primary : Primaries().value_or(std::vector<HostPort>())) {
    const absl::StatusOr<CopySide> side = CopySide::Open(primary, cluster.open);
    if (side.ok()) return admin::AwaitReplicas(*side, databases, {cluster.now, cluster.sleep});
  }
  return {};
}

std::vector<node::IndexRecord> ConnectedTarget::IndexesOf(int database,
                                                          const slots::DatabaseName* whole) {
  return whole == nullptr ? ReadIndexesOf(env_.cluster.open, member(), database)
                          : ReadIndexesOf(EnvironmentOf(*whole).open, member(), 0);
}

void ConnectedTarget::CreateIndex(const node::StoredIndex& index, const slots::DatabaseName* whole,
                                  IndexCopyOptions options, IndexReport* report) {
  if (whole == nullptr) {
    CopyIndex(index, env_.cluster, options, report);
  } else {
    CopyIndex({0, index.record}, EnvironmentOf(*whole), options, report);
  }
}

absl::StatusOr<RestoreTarget::Connection> ConnectedTarget::Connect(const HostPort& server) {
  ASSIGN_OR_RETURN(RespClient opened, env_.cluster.open(server));
  // A std::function must be copyable.
  return Connection([client = std::make_shared<RespClient>(std::move(opened))](
                        const std::vector<std::string>& words) { return client->Ask(words); });
}

absl::StatusOr<AdminClient*> ConnectedTarget::Admin() {
  if (!session_.has_value()) {
    ASSIGN_OR_RETURN(session_, env_.connect());
  }
  return session_->client.get();
}

}  // namespace slotmesh::admin
