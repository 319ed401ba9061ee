#include "node/cluster/single/catalog.h"

#include <utility>

#include "node/acl/user.h"
#include "node/keyspace/keyspace.h"

namespace slotmesh::node {

const Catalog::Space& Catalog::SpaceOf(const Client& client) const {
  const auto found = spaces_.find(client.single.space);
  return found == spaces_.end() ? empty_ : found->second;
}

std::optional<slots::Slot> Catalog::Find(const Client& client, int number) const {
  const Space& space = SpaceOf(client);
  const auto found = space.find(number);
  return found == space.end() ? std::nullopt : std::optional(found->second);
}

bool Catalog::IsCurrent() const {
  const ClusterPicture& picture = state_.picture();
  return picture.remembered == nullptr && picture.has_majority && state_.self() != nullptr;
}

void Catalog::Rebuild() {
  const std::shared_ptr<const ledger::View> before = std::exchange(view_, state_.picture().decided);
  if (before != nullptr && before->databases == view_->databases && before->spaces == view_->spaces)
    return;
  ++version_;
  spaces_.clear();
  for (const slots::UserSpace& space : view_->spaces) spaces_.try_emplace(space.user);
  for (const slots::WholeDatabase& record : view_->databases) {
    spaces_[record.name.user][static_cast<int>(record.name.number)] = record.slot;
  }
}

// A stand-in keeps the space that the client's own node has chosen.
void Catalog::ResolveAgain(Client& client) const {
  SinglePortState& single = client.single;
  if (!single.stands_in) {
    const bool has_own = client.user != nullptr && spaces_.contains(client.user->name());
    single.space = has_own ? client.user->name() : "";
    const slots::UserSpace* record = view_->FindSpace(single.space);
    single.isolated = record != nullptr && record->isolated;
  }
  const std::optional<slots::Slot> slot = Find(client, single.number);
  client.database = slot.has_value() ? *slot : kAbsentDatabase;
  single.resolved_version = version_;
}

}  // namespace slotmesh::node
