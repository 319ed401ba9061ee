#include "admin/session/newcomer.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/resp/layout.h"
#include "admin/view/info_fields.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kInspectEvery = absl::Milliseconds(100);

// Else a member with keys may be a replica, and what is there was joined before.
bool IsAlone(const Newcomer& node) { return node.members.size() <= 1; }

absl::Status CannotJoin(const Newcomer& node, absl::string_view why) {
  return absl::FailedPreconditionError(absl::StrCat(
      ToText(node.address), " holds ", Counted(node.keys + node.whole_database_keys, "key"), why));
}

absl::Status Empty(const Newcomer& node, const OpenConnection& open) {
  auto client = open(node.address);
  if (!client.ok()) return client.status();
  for (const std::vector<std::string>& words :
       {std::vector<std::string>{"FLUSHALL"}, std::vector<std::string>{"CLUSTER", "RESET"}}) {
    const auto reply = client->Ask(words);
    if (!reply.ok()) return reply.status();
    if (reply->is_error()) {
      return absl::FailedPreconditionError(
          absl::StrCat(ToText(node.address), ": ", absl::StrJoin(words, " "), ": ", reply->text));
    }
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Newcomer> InspectNewcomer(const HostPort& address, const OpenConnection& open) {
  auto client = open(address);
  if (!client.ok()) return client.status();
  ASSIGN_OR_RETURN(const Layout layout, ReadLayout(address, *client, LayoutRights::kOperator));
  Newcomer newcomer{.address = address, .id = layout.self.id, .slots = layout.self.slots};
  newcomer.members = layout.members;
  const auto keyspace = client->Ask({"INFO", "keyspace"});
  if (!keyspace.ok()) return keyspace.status();
  if (!keyspace->is_error()) newcomer.keys = InfoKeys(ParseInfoFields(keyspace->text));
  const auto cluster_info = client->Ask({"CLUSTER", "INFO"});
  if (!cluster_info.ok()) return cluster_info.status();
  // INFO keyspace leaves out whole databases.
  newcomer.whole_database_keys =
      InfoNumber(ParseInfoFields(cluster_info->text), "cluster_my_whole_database_keys");
  return newcomer;
}

absl::Status CheckFounders(const std::vector<HostPort>& nodes, const OpenConnection& open,
                           const std::function<void(absl::Duration)>& rest) {
  std::vector<Newcomer> with_keys;
  for (const HostPort& address : nodes) {
    absl::StatusOr<Newcomer> node = InspectNewcomer(address, open);
    const auto waits = [&] { return node.ok() && IsAlone(*node) && node->slots.empty(); };
    for (absl::Duration waited; waits() && node->keys > 0; waited += kInspectEvery) {
      if (waited >= kClaimWithin) {
        return CannotJoin(*node,
                          " in slots that it does not own: another node would get the slots, and "
                          "the keys would be lost. A restart lets it claim them; FLUSHALL removes "
                          "them");
      }
      rest(kInspectEvery);
      node = InspectNewcomer(address, open);
    }
    if (!node.ok()) return node.status();
    if (node->keys == 0 || !IsAlone(*node)) continue;
    for (const Newcomer& other : with_keys) {
      if (!other.slots.Intersects(node->slots)) continue;
      return CannotJoin(
          *node, absl::StrCat(" and ", ToText(other.address), " ", other.keys, ", both of slot ",
                              *(other.slots & node->slots).First(),
                              ": a cluster can begin with one of them only. Start the other one "
                              "empty, and copy its keys with slotmesh import --replace"));
    }
    with_keys.push_back(*std::move(node));
  }
  return absl::OkStatus();
}

absl::Status CheckJoiner(const HostPort& node, const OpenConnection& open,
                         const std::vector<std::string>& known, bool accept_data_loss,
                         uint64_t* keys_to_remove) {
  const absl::StatusOr<Newcomer> newcomer = InspectNewcomer(node, open);
  if (!newcomer.ok()) return newcomer.status();
  const bool member = std::find(known.begin(), known.end(), newcomer->id) != known.end();
  if (member || newcomer->keys + newcomer->whole_database_keys == 0) return absl::OkStatus();
  if (!IsAlone(*newcomer)) {
    return CannotJoin(*newcomer, absl::StrCat(" of a cluster of ", newcomer->members.size(),
                                              " nodes: take it out of that one first (slotmesh "
                                              "remove-node)"));
  }
  if (newcomer->whole_database_keys > 0) {
    return CannotJoin(*newcomer,
                      ", including keys of whole databases, and a node joins empty. To keep them, "
                      "form a new cluster with it (slotmesh create); to remove them, start it "
                      "again with an empty directory");
  }
  if (keys_to_remove != nullptr) *keys_to_remove = newcomer->keys;
  if (accept_data_loss)
    return keys_to_remove != nullptr ? absl::OkStatus() : Empty(*newcomer, open);
  return CannotJoin(*newcomer,
                    ", and a node joins empty. To keep them, copy them into the cluster first "
                    "(slotmesh import --replace); to remove them, add --accept-data-loss");
}

}  // namespace slotmesh::admin
