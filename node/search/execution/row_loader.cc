#include "node/search/execution/row_loader.h"

#include <algorithm>

#include "node/json/document.h"
#include "node/json/limits.h"
#include "node/json/select.h"
#include "node/json/text_writer.h"
#include "node/search/parser/schema.h"
#include "node/types/hash.h"

namespace slotmesh::node::search {
namespace {

const json::Value& RootOf(const Entry& entry) {
  return static_cast<const json::Document*>(entry.object())->root;
}

Cell CellOfJson(json::View value, Column::Source source, RowArena& arena) {
  if (value.is_string()) return Cell::Text(value.string());
  if (value.is_boolean()) return Cell::Text(value.boolean() ? "1" : "0");
  if (value.is_number() && source == Column::Source::kValue) return Cell::Number(value.number());
  if (value.kind() == json::Kind::kNull)
    return {source == Column::Source::kText ? Cell::Type::kJsonNull : Cell::Type::kNull};
  json::TextWriter writer({}, kResultBytesMax);
  writer.Write(value);
  std::string_view text = writer.text();
  if (text.ends_with(".0")) text.remove_suffix(2);  // RediSearch shows 3.0 as 3.
  return Cell::Text(arena.Copy(text));
}

}  // namespace

RowLoader::RowLoader(const Request& request, bool early, Workspace& workspace)
    : request_(request), workspace_(workspace) {
  for (ColumnId id = 0; id < request.columns.size(); ++id) {
    const Column& column = request.columns[id];
    if (!column.is_in_document() || column.early != early) continue;
    // A name that is neither a JSONPath nor in the schema gives null for a JSON document.
    const bool may_be_path =
        request.definition->on_json &&
        (column.identifier.starts_with('$') ||
         std::ranges::contains(request.definition->fields, column.identifier, &Field::identifier));
    const bool is_path =
        may_be_path &&
        paths_.emplace_front().Parse(path_texts_.emplace_front(PathOf(column.identifier))).ok();
    targets_.push_back({id, is_path ? &paths_.front() : nullptr});
  }
}

bool RowLoader::Load(const Entry* entry, UnixMillis now, Row row, Budget& budget) {
  const bool on_json = request_.definition->on_json;
  if (entry == nullptr || entry->kind() != (on_json ? json::Document::kKind : Hash::kKind))
    return false;
  if (on_json && !json::Document::IsOf(*entry->object()->type())) return false;
  if (on_json) path_steps_ = json::PathStepsMax(RootOf(*entry).bytes());
  for (const Target& target : targets_) {
    if (!workspace_.error.ok()) break;
    const Column& column = request_.columns[target.id];
    row[target.id] = on_json ? FromJson(*entry, target, budget) : FromHash(*entry, now, column);
  }
  return true;
}

Cell RowLoader::FromHash(const Entry& entry, UnixMillis now, const Column& column) {
  const auto& hash = static_cast<const Hash&>(*entry.object());
  if (column.source == Column::Source::kAllFields) {
    all_fields_.clear();
    hash.ForEachUntil({now}, [&](const Hash::Pair& pair) {
      const size_t size = all_fields_.size() + pair.field.size() + pair.value.size();
      if (!workspace_.error.CheckLimit(size, kResultBytesMax, "bytes in the result")) return true;
      AppendCell(&all_fields_, Cell::Text(pair.field));
      AppendCell(&all_fields_, Cell::Text(pair.value));
      return false;
    });
    return Cell::List(all_fields_);
  }
  Hash::Pair pair;
  // The value may point into the scratch, which must therefore live as long as the row.
  Hash::Scratch& scratch = *workspace_.row_arena.New<Hash::Scratch>();
  return hash.Find(column.identifier, {now}, scratch, &pair) ? Cell::Text(pair.value) : Cell();
}

Cell RowLoader::FromJson(const Entry& entry, const Target& target, Budget& budget) {
  constexpr int64_t kStepNanos = 5;
  if (target.path == nullptr) return {};
  const int64_t before = path_steps_;
  Cell cell;
  workspace_.error.Update(json::Select(
      RootOf(entry).view(), target.path->query(), &path_steps_,
      [&](json::View value, json::Location) {
        cell = CellOfJson(value, request_.columns[target.id].source, workspace_.row_arena);
        return false;  // Stops after the first value.
      }));
  budget.Spend(kStepNanos * (before - path_steps_ + std::ssize(cell.text)));
  return cell;
}

}  // namespace slotmesh::node::search
