#include "admin/operations/write_minimum.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/numbers.h"
#include "admin/diagnosis/finding.h"
#include "admin/operations/operation.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

struct WriteMinimum {
  std::string_view directive;
  size_t primaries_counted;  // 1 if the primary's own copy counts towards the value.
  std::string_view writes;
};
constexpr WriteMinimum kWriteMinimums[] = {{"min-in-sync", 1, "synced writes"},
                                           {"min-replicas-to-write", 0, "writes"},
                                           {"min-slaves-to-write", 0, "writes"}};

std::vector<std::string> PrimariesWithFewerCopies(const ClusterView& view, size_t counted,
                                                  size_t needed) {
  const auto is_online = [&](const slots::NodeId& id) {
    return view.StateOf(id).health == NodeHealth::kOnline;
  };
  std::vector<std::string> names;
  for (const slots::ShardInfo& shard : view.map->data().shards) {
    const size_t copies = counted + std::ranges::count_if(shard.replicas, is_online);
    if (!shard.slots.empty() && copies < needed)
      names.push_back(PrimaryAddress(*view.map, shard.id));
  }
  std::ranges::sort(names);
  return names;
}

bool Sets(const node::SharedEdit& edit, std::string_view directive) {
  return edit.kind == node::SharedEdit::Kind::kSetSetting && EqualsIgnoreCase(edit.name, directive);
}

}  // namespace

std::vector<node::SharedEdit> WithImpliedMinimum(std::vector<node::SharedEdit> edits,
                                                 ConfigControl& config) {
  constexpr char kMinimum[] = "min-in-sync";
  const auto turns_synced_on = [](const node::SharedEdit& edit) {
    return Sets(edit, "write-safety") && EqualsIgnoreCase(edit.value, "synced");
  };
  const auto sets_minimum = [&](const node::SharedEdit& edit) { return Sets(edit, kMinimum); };
  if (std::ranges::none_of(edits, turns_synced_on) || std::ranges::any_of(edits, sets_minimum))
    return edits;
  const ConfigReport report = config.Report(/*with_users=*/false).value_or(ConfigReport());
  for (const ConfigReport::Setting& setting : report.settings) {
    if (setting.name == kMinimum)
      edits.push_back({node::SharedEdit::Kind::kSetSetting, kMinimum, setting.value});
  }
  return edits;
}

std::vector<std::string> WarningsOfWriteMinimum(const ClusterView& view,
                                                const std::vector<node::SharedEdit>& edits) {
  std::vector<std::string> warnings;
  for (const node::SharedEdit& edit : edits) {
    for (const WriteMinimum& minimum : kWriteMinimums) {
      size_t needed = 0;
      if (!Sets(edit, minimum.directive) || !absl::SimpleAtoi(edit.value, &needed)) continue;
      const auto names = PrimariesWithFewerCopies(view, minimum.primaries_counted, needed);
      if (names.empty()) continue;
      warnings.push_back(StrCat("warning: with ", minimum.directive, " ", needed, ", ",
                                minimum.writes, " fail with NOREPLICAS on ", ListOfNames(names),
                                ", for lack of replicas"));
    }
  }
  return warnings;
}

}  // namespace slotmesh::admin
