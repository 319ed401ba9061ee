#include "admin/session/newcomer.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/resp/layout.h"
#include "admin/view/info_fields.h"
#include "admin/view/loss.h"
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

// True if the node is in a formed cluster that has none of the members `ids`. A node that has just
// been removed may still list its former cluster, and is about to leave it.
bool IsInAnotherCluster(const Newcomer& node, const std::vector<std::string>& ids) {
  return !IsAlone(node) && node.cluster_has_slots &&
         std::ranges::find_first_of(node.members, ids) == node.members.end();
}

absl::Status InAnotherCluster(const Newcomer& node, absl::string_view remedy) {
  return absl::FailedPreconditionError(absl::StrCat(ToText(node.address),
                                                    " belongs to a formed cluster of ",
                                                    node.members.size(), " nodes: ", remedy));
}

// A member that has just been removed needs a moment to learn that, and to drop its copy.
absl::StatusOr<Newcomer> InspectAfterRemoval(const HostPort& address, const OpenConnection& open,
                                             const std::vector<std::string>& known,
                                             const std::function<void(absl::Duration)>& rest) {
  for (absl::Duration waited;; waited += kInspectEvery) {
    ASSIGN_OR_RETURN(Newcomer node, InspectNewcomer(address, open));
    const bool lists_members =
        std::ranges::find_first_of(node.members, known) != node.members.end();
    const bool is_leaving = node.keys + node.whole_database_keys > 0 &&
                            !std::ranges::contains(known, node.id) &&
                            (lists_members || (IsAlone(node) && node.slots.empty()));
    if (!is_leaving || waited >= kClaimWithin || rest == nullptr) return node;
    rest(kInspectEvery);
  }
}

// `earlier` are the founders before it.
absl::Status CheckIsNewFounder(const Newcomer& node, const std::vector<Newcomer>& earlier) {
  const auto same = std::ranges::find(earlier, node.id, &Newcomer::id);
  if (same != earlier.end()) {
    return absl::InvalidArgumentError(absl::StrCat(
        ToText(same->address), " and ", ToText(node.address), " are the same node: name it once"));
  }
  // The first node itself decides whether a run on its own cluster is a repetition.
  if (earlier.empty() || !IsInAnotherCluster(node, {earlier.front().id})) return absl::OkStatus();
  return InAnotherCluster(
      node, "add the fresh nodes to it with slotmesh add-node, or name only fresh nodes");
}

absl::Status Empty(const Newcomer& node, const OpenConnection& open) {
  ASSIGN_OR_RETURN(auto client, open(node.address));
  for (const std::vector<std::string>& words :
       {std::vector<std::string>{"FLUSHALL"}, std::vector<std::string>{"CLUSTER", "RESET"}}) {
    ASSIGN_OR_RETURN(const auto reply, client.Ask(words));
    if (reply.is_error()) {
      return absl::FailedPreconditionError(
          absl::StrCat(ToText(node.address), ": ", absl::StrJoin(words, " "), ": ", reply.text));
    }
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Newcomer> InspectNewcomer(const HostPort& address, const OpenConnection& open) {
  ASSIGN_OR_RETURN(auto client, open(address));
  ASSIGN_OR_RETURN(const Layout layout, ReadLayout(address, client, LayoutRights::kOperator));
  Newcomer newcomer{.address = address, .id = layout.self.id, .slots = layout.self.slots};
  newcomer.members = layout.members;
  newcomer.cluster_has_slots = !layout.PrimariesWithSlots().empty();
  ASSIGN_OR_RETURN(const auto keyspace, client.Ask({"INFO", "keyspace"}));
  if (!keyspace.is_error()) newcomer.keys = InfoKeys(ParseInfoFields(keyspace.text));
  ASSIGN_OR_RETURN(const auto cluster_info, client.Ask({"CLUSTER", "INFO"}));
  const InfoFields fields = ParseInfoFields(cluster_info.text);
  // INFO keyspace leaves out whole databases.
  newcomer.whole_database_keys = InfoNumber(fields, "cluster_my_whole_database_keys");
  newcomer.shares_config = InfoNumber(fields, "cluster_shares_config") != 0;
  return newcomer;
}

absl::Status CheckFounders(const std::vector<HostPort>& nodes, const OpenConnection& open,
                           const std::function<void(absl::Duration)>& rest) {
  std::vector<Newcomer> founders;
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
    RETURN_IF_ERROR(CheckIsNewFounder(*node, founders));
    founders.push_back(*node);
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
                         const std::vector<std::string>& known, int assigned_slots,
                         bool accept_data_loss, uint64_t* keys_to_remove,
                         const std::function<void(absl::Duration)>& rest) {
  ASSIGN_OR_RETURN(const Newcomer newcomer, InspectAfterRemoval(node, open, known, rest));
  const bool member = std::find(known.begin(), known.end(), newcomer.id) != known.end();
  if (member) return absl::OkStatus();
  const bool is_formed = assigned_slots > 0;
  if (is_formed && IsAlone(newcomer) && newcomer.shares_config) {
    return absl::FailedPreconditionError(
        absl::StrCat(ToText(node),
                     " has shared users, settings, modules or indexes of its own, and a node joins "
                     "without any. Drop its indexes with FT.DROPINDEX and run "
                     "slotmesh config clear --node ",
                     ToText(node), ", or start it again with an empty directory"));
  }
  if (newcomer.keys + newcomer.whole_database_keys == 0) {
    if (IsAlone(newcomer) && assigned_slots + newcomer.slots.count() > slots::kSlotCount) {
      return absl::FailedPreconditionError(
          absl::StrCat(ToText(node),
                       " is a cluster of its own, and its slots have owners here. Send it CLUSTER "
                       "RESET, or start it again with an empty directory"));
    }
    if (!is_formed || !IsInAnotherCluster(newcomer, known)) return absl::OkStatus();
    return InAnotherCluster(newcomer, "take it out of that one first (slotmesh remove-node)");
  }
  if (!IsAlone(newcomer)) {
    return CannotJoin(newcomer, absl::StrCat(" of a cluster of ", newcomer.members.size(),
                                             " nodes: take it out of that one first (slotmesh "
                                             "remove-node)"));
  }
  if (newcomer.whole_database_keys > 0) {
    return CannotJoin(newcomer,
                      ", including keys of whole databases, and a node joins empty. To keep them, "
                      "form a new cluster with it (slotmesh create); to remove them, start it "
                      "again with an empty directory");
  }
  if (keys_to_remove != nullptr) *keys_to_remove = newcomer.keys;
  if (accept_data_loss) return keys_to_remove != nullptr ? absl::OkStatus() : Empty(newcomer, open);
  return CannotJoin(newcomer,
                    ", and a node joins empty. To keep them, copy them into the cluster first "
                    "(slotmesh import --replace); to remove them, add " +
                        ConsentTo(Loss::kNodeKeys));
}

}  // namespace slotmesh::admin
