#include "node/search/execution/row_reply.h"

#include <algorithm>

#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

void ReplyWithCell(const Cell& cell, Reply& reply) {
  NumberDigits digits;
  if (cell.is_null()) return reply.Null();
  if (!cell.is_list()) return reply.Bulk(ToText(cell, digits));
  size_t size = 0;
  ForEachElement(cell, [&](const Cell&) { ++size; });
  reply.Array(size);
  ForEachElement(cell, [&](const Cell& element) { reply.Bulk(ToText(element, digits)); });
}

}  // namespace

RowReply::RowReply(const Request& request, Reply& reply) : request_(request) {
  if (reply.resp3()) {
    reply.Map(5);
    reply.Simple("attributes");
    reply.EmptyArray();
    reply.Simple("format");
    reply.Simple("STRING");
    reply.Simple("results");
  }
  array_ = reply.DeferArray();
  if (!reply.resp3()) total_ = reply.buffer().ReserveLength();
}

template <typename Visit>
void RowReply::ForEachProperty(ConstRow row, const Visit& visit) const {
  for (const auto& [name, column] : request_.shown) {
    const bool is_computed = request_.columns[column].source == Column::Source::kComputed;
    if (is_computed || row[column].type != Cell::Type::kNull) visit(name, row[column]);
  }
  if (!request_.all_fields) return;
  Cell name;
  Cell value;
  for (std::string_view rest = row[*request_.all_fields].text;
       TakeCell(&rest, &name) && TakeCell(&rest, &value);) {
    if (std::ranges::count(request_.shown, name.text, &Property::name) == 0)
      visit(name.text, value);
  }
}

void RowReply::Add(ConstRow row, Reply& reply) {
  const bool has_key = request_.kind == RequestKind::kSearch;
  const size_t parts =
      (has_key ? 1 : 0) + (request_.shown_score ? 1 : 0) + (request_.no_content ? 0 : 1);
  const bool resp3 = reply.resp3();
  elements_ += resp3 ? 1 : parts;
  if (resp3) reply.Map(parts + 1);
  if (has_key) {
    if (resp3) reply.Simple("id");
    reply.Bulk(row[kKeyColumn].text);
  }
  if (request_.shown_score) {
    if (resp3) reply.Simple("score");
    reply.Double(row[*request_.shown_score].number);
  }
  if (!request_.no_content) {
    if (resp3) reply.Simple("extra_attributes");
    size_t size = 0;
    ForEachProperty(row, [&](std::string_view, const Cell&) { ++size; });
    reply.Map(size);
    ForEachProperty(row, [&](std::string_view name, const Cell& value) {
      reply.Bulk(name);
      ReplyWithCell(value, reply);
    });
  }
  if (!resp3) return;
  reply.Simple("values");
  reply.EmptyArray();
}

void RowReply::Finish(uint64_t total, Reply& reply) {
  if (!reply.resp3()) {
    reply.buffer().FillLength(total_, StrCat(":", static_cast<int64_t>(total), "\r\n"));
    return reply.Finish(array_, 1 + elements_);
  }
  reply.Finish(array_, elements_);
  reply.Simple("total_results");
  reply.Integer(static_cast<int64_t>(total));
  reply.Simple("warning");
  reply.EmptyArray();
}

}  // namespace slotmesh::node::search
