#include "node/cluster/single/catalog.h"

#include <utility>

#include "node/acl/user.h"
#include "node/keyspace/keyspace.h"

namespace slotmesh::node {

const Catalog::Namespace& Catalog::NamespaceOf(const Client& client) const {
  const auto found = namespaces_.find(client.single.namespace_name);
  return found == namespaces_.end() ? empty_ : found->second;
}

std::optional<slots::Slot> Catalog::Find(const Client& client, int number) const {
  const Namespace& databases = NamespaceOf(client);
  const auto found = databases.find(number);
  return found == databases.end() ? std::nullopt : std::optional(found->second);
}

std::optional<slots::Slot> Catalog::FindOrLowest(const Client& client, int number) const {
  const Namespace& databases = NamespaceOf(client);
  if (databases.empty()) return std::nullopt;
  return Find(client, number).value_or(databases.begin()->second);
}

bool Catalog::IsCurrent() const {
  const ClusterPicture& picture = state_.picture();
  return picture.remembered == nullptr && picture.has_majority && state_.self() != nullptr;
}

void Catalog::Rebuild() {
  const std::shared_ptr<const ledger::View> before = std::exchange(view_, state_.picture().decided);
  if (before != nullptr && before->databases == view_->databases &&
      before->namespaces == view_->namespaces)
    return;
  ++version_;
  namespaces_.clear();
  for (const slots::UserNamespace& record : view_->namespaces) namespaces_.try_emplace(record.user);
  for (const slots::WholeDatabase& record : view_->databases) {
    namespaces_[record.name.user][static_cast<int>(record.name.number)] = record.slot;
  }
}

// A proxy client keeps the namespace that the client's own node has chosen.
void Catalog::ResolveAgain(Client& client) const {
  SinglePortState& single = client.single;
  if (!single.is_proxy) {
    const bool has_own = client.user != nullptr && namespaces_.contains(client.user->name());
    single.namespace_name = has_own ? client.user->name() : "";
    const slots::UserNamespace* record = view_->FindNamespace(single.namespace_name);
    single.isolated = record != nullptr && record->isolated;
  }
  const std::optional<slots::Slot> slot = Find(client, single.number);
  client.database = slot.has_value() ? *slot : kAbsentDatabase;
  single.resolved_version = version_;
}

}  // namespace slotmesh::node
