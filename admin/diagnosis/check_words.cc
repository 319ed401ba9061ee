// How findings name members, slots and commands.
#include <utility>

#include "admin/diagnosis/check_parts.h"
#include "admin/view/ownership_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::check {

bool IsOnline(const ClusterView& view, const slots::NodeId& id) {
  return view.StateOf(id).health == NodeHealth::kOnline;
}

uint64_t KeysOf(const ClusterView& view, const slots::NodeId& id) {
  const std::optional<HealthReport>& report = view.StateOf(id).report;
  return report.has_value() ? report->keys : 0;
}

std::string Address(const ClusterView& view, const slots::NodeId& id) {
  if (id == view.myself && !view.own_info.ip.empty()) return AddressOf(view.own_info);
  const slots::NodeInfo* const node = view.map->FindNode(id);
  return node == nullptr ? id.ToHex() : AddressOf(*node);
}

std::string Addresses(const ClusterView& view, const std::vector<slots::NodeId>& ids) {
  std::vector<std::string> names;
  names.reserve(ids.size());
  for (const slots::NodeId& id : ids) names.push_back(Address(view, id));
  return ListOfNames(std::move(names));
}

std::string Unserved(const ClusterView& view, const slots::SlotSet& slots) {
  return view.ok ? StrCat("Requests for ", NameOwned(view, slots), " fail.")
                 : StrCat("No node serves ", NameOwned(view, slots),
                          ". Clients get CLUSTERDOWN for all slots, unless "
                          "cluster-require-full-coverage is no.");
}

std::string Slotmesh(const ClusterView& view, std::string_view words) {
  return AskMember(view, words, view.myself);
}

std::string Slotmesh(const ClusterView& view, std::string_view verb, const slots::NodeId& member,
                     std::string_view flags) {
  const slots::NodeInfo* const named = view.map->FindNode(member);
  const std::string name = named != nullptr ? UniqueName(*view.map, *named) : Address(view, member);
  return Slotmesh(view, StrCat(verb, " ", ShellWord(name), flags.empty() ? "" : " ", flags));
}

std::string AskMember(const ClusterView& view, std::string_view verb, const slots::NodeId& member) {
  return StrCat("slotmesh ", verb, " --node ", ShellWord(Address(view, member)));
}

std::string Call(const ClusterView& view, const slots::NodeId& member, std::string_view command) {
  return StrCat("slotmesh call ", ShellWord(Address(view, member)), " ", command);
}

}  // namespace slotmesh::admin::check
