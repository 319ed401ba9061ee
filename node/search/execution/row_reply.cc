#include "node/search/execution/row_reply.h"

#include <algorithm>
#include <string_view>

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

// The first character tells a number from a text.
void ReplyWithSortKey(const Cell& cell, Reply& reply) {
  if (cell.is_null()) return reply.Null();
  reply.Bulk(cell.is_number() ? StrCat("#", DoubleText(cell.number)) : StrCat("$", cell.text));
}

}  // namespace

// Filters may drop rows, so their number and the total are known only at the end.
RowReply::RowReply(const Request& request, Reply& reply) : request_(request) {
  if (request.kind == RequestKind::kTagValues) {
    rows_ = reply.DeferSet();
  } else if (request.kind == RequestKind::kHybrid) {
    reply.Map(4);
    reply.Simple("total_results");
    total_ = reply.buffer().ReserveLength();
    reply.Simple("results");
    rows_ = reply.DeferArray();
  } else if (reply.resp3()) {
    reply.Map(5);
    reply.Simple("attributes");
    reply.EmptyArray();
    reply.Simple("format");
    reply.Simple("STRING");
    reply.Simple("results");
    rows_ = reply.DeferArray();
  } else {
    rows_ = reply.DeferArray();
    total_ = reply.buffer().ReserveLength();
    ++elements_;
  }
}

template <typename Visit>
void RowReply::ForEachProperty(ConstRow row, const Visit& visit) const {
  for (const auto& [name, column] : request_.shown) {
    // The reply omits a field that the document lacks, but shows a computed null.
    const bool is_computed = request_.columns[column].source == Column::Source::kComputed;
    if (is_computed || row[column].type != Cell::Type::kNull) visit(name, row[column]);
  }
  if (!request_.all_fields) return;
  Cell name;
  Cell value;
  for (std::string_view rest = row[*request_.all_fields].text;
       TakeCell(&rest, &name) && TakeCell(&rest, &value);) {
    if (!std::ranges::contains(request_.shown, name.text, &Property::name)) visit(name.text, value);
  }
}

void RowReply::WriteProperties(ConstRow row, Reply& reply) const {
  size_t size = 0;
  ForEachProperty(row, [&](std::string_view, const Cell&) { ++size; });
  reply.Map(size);
  ForEachProperty(row, [&](std::string_view name, const Cell& value) {
    reply.Bulk(name);
    ReplyWithCell(value, reply);
  });
}

// A row of FT.SEARCH or FT.AGGREGATE. RESP2 has its parts directly in the array of all rows.
void RowReply::WriteResult(ConstRow row, Reply& reply) {
  const bool has_key = request_.kind == RequestKind::kSearch;
  const size_t parts = (has_key ? 1 : 0) + (request_.shown_score ? 1 : 0) +
                       (request_.shown_sort_key ? 1 : 0) + (request_.no_content ? 0 : 1);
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
  if (request_.shown_sort_key) {
    if (resp3) reply.Simple("sortkey");
    ReplyWithSortKey(row[*request_.shown_sort_key], reply);
  }
  if (!request_.no_content) {
    if (resp3) reply.Simple("extra_attributes");
    WriteProperties(row, reply);
  }
  if (!resp3) return;
  reply.Simple("values");
  reply.EmptyArray();
}

void RowReply::Add(ConstRow row, Reply& reply) {
  if (request_.kind == RequestKind::kTagValues) {
    reply.Bulk(row[request_.shown[0].column].text);
    ++elements_;
  } else if (request_.kind == RequestKind::kHybrid) {
    WriteProperties(row, reply);
    ++elements_;
  } else {
    WriteResult(row, reply);
  }
}

void RowReply::Finish(uint64_t total, double elapsed_ms, Reply& reply) {
  // The place that was reserved last must be filled first.
  const bool is_hybrid = request_.kind == RequestKind::kHybrid;
  if (is_hybrid) reply.Finish(rows_, elements_);
  if (total_) reply.buffer().FillLength(*total_, StrCat(":", static_cast<int64_t>(total), "\r\n"));
  if (!is_hybrid) reply.Finish(rows_, elements_);
  if (is_hybrid) {
    reply.Simple("warnings");
    reply.EmptyArray();
    reply.Simple("execution_time");
    reply.Double(elapsed_ms);
  } else if (request_.kind != RequestKind::kTagValues && reply.resp3()) {
    reply.Simple("total_results");
    reply.Integer(static_cast<int64_t>(total));
    reply.Simple("warning");
    reply.EmptyArray();
  }
}

}  // namespace slotmesh::node::search
