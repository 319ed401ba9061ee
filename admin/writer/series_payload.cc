#include "admin/writer/series_payload.h"

#include <memory>
#include <utility>
#include <vector>

#include "node/codec/dump.h"
#include "node/codec/rdb_reader.h"
#include "node/codec/rdb_writer.h"
#include "node/codec/type_id.h"
#include "node/timeseries/series.h"
#include "node/types/load_value.h"
#include "slots/hash_slot.h"

namespace slotmesh::admin {
namespace {

using node::timeseries::Rule;
using node::timeseries::Series;
using node::timeseries::SeriesType;

// Null for any other value.
std::unique_ptr<Series> LoadSeries(std::string_view payload) {
  if (!IsSeriesPayload(payload)) return nullptr;
  const absl::StatusOr<node::DumpedValue> value = node::OpenDump(payload, /*any_version=*/true);
  if (!value.ok()) return nullptr;
  const node::ExtensionTypes types = {&SeriesType()};
  node::RdbReader reader(value->body);
  const absl::StatusOr<node::Object*> object =
      node::LoadValue(value->type, reader, {.extension_types = &types});
  return std::unique_ptr<Series>(static_cast<Series*>(object.value_or(nullptr)));
}

const node::ReplyValue* InfoValue(const node::ReplyValue& info, std::string_view name) {
  for (size_t i = 0; i + 1 < info.elements.size(); i += 2) {
    if (info.elements[i].text == name) return &info.elements[i + 1];
  }
  return nullptr;
}

// The items are the target, the bucket's duration, the aggregator and the alignment.
std::optional<SeriesLinks::Rule> RuleOf(const node::ReplyValue& shown) {
  const std::vector<node::ReplyValue>& items = shown.elements;
  if (items.size() < 4 || items[1].integer <= 0 || items[3].integer < 0) return std::nullopt;
  const auto aggregator = node::timeseries::AggregatorNamed(items[2].text);
  if (!aggregator) return std::nullopt;
  return SeriesLinks::Rule{
      items[0].text,
      *aggregator,
      {static_cast<uint64_t>(items[1].integer), static_cast<uint64_t>(items[3].integer)}};
}

// Opens the rule's bucket. Returns false if the series may have dropped some of its samples.
bool ReopenFromSamples(const Series& series, Rule& rule) {
  // Expired samples count too, for as long as their chunk remains.
  rule.Reopen({&series.samples});
  return !rule.state.open || rule.state.open->from >= series.View().retained_from ||
         rule.state.open->from >= series.samples.chunks().front()->first().time;
}

}  // namespace

bool IsSeriesPayload(std::string_view payload) {
  if (!payload.starts_with(static_cast<char>(node::RdbType::kModule2))) return false;
  uint64_t id = 0;
  return node::RdbReader(payload.substr(1)).Length(&id) &&
         node::TypeId::NameBits(id) ==
             node::TypeId::NameBits(node::TypeId::Of(SeriesType().name(), 0));
}

std::optional<SeriesLinks> SeriesLinks::FromInfo(const node::ReplyValue& info) {
  const node::ReplyValue* const source = InfoValue(info, "sourceKey");
  const node::ReplyValue* const rules = InfoValue(info, "rules");
  if (source == nullptr || rules == nullptr || rules->elements.size() > node::timeseries::kRulesMax)
    return std::nullopt;
  SeriesLinks links;
  if (!source->is_null()) links.source = source->text;
  for (const node::ReplyValue& shown : rules->elements) {
    std::optional<Rule> rule = RuleOf(shown);
    if (!rule) return std::nullopt;
    links.rules.push_back(*std::move(rule));
  }
  return links;
}

LinkedPayload SetSeriesLinks(std::string_view key, const SeriesLinks& links, std::string* payload) {
  const std::unique_ptr<Series> series = LoadSeries(*payload);
  if (series == nullptr) return {};
  const std::vector<std::string> stored_links = SeriesType().LinkedKeys(*series);
  LinkedPayload result = {.had_links = !stored_links.empty()};
  if (!result.had_links && links.empty()) return result;

  std::vector<Rule> rules;
  for (const SeriesLinks::Rule& shown : links.rules) {
    Rule& rule = rules.emplace_back(shown.target, shown.aggregator, shown.buckets);
    const Rule* const stored = series->FindRule(shown.target);
    if (stored != nullptr && stored->aggregator() == shown.aggregator &&
        stored->buckets == shown.buckets) {
      rule.state = stored->state;
    } else if (!ReopenFromSamples(*series, rule)) {
      result.incomplete_target = shown.target;
    }
  }
  for (const std::string& name : stored_links) series->RemoveRule(name);
  for (Rule& rule : rules) series->AddRule(std::move(rule));
  series->SetSource(links.source);

  payload->clear();
  node::RdbWriter writer(payload);
  writer.set_place({key});
  writer.Type(node::RdbType::kModule2);
  SeriesType().Serialise(*series, writer);
  node::SealDump(payload);
  return result;
}

std::optional<std::string> LinkToOtherSlot(std::string_view key, std::string_view payload) {
  const std::unique_ptr<Series> series = LoadSeries(payload);
  if (series == nullptr) return std::nullopt;
  for (std::string& name : SeriesType().LinkedKeys(*series)) {
    if (slots::HashSlot(name) != slots::HashSlot(key)) return std::move(name);
  }
  return std::nullopt;
}

}  // namespace slotmesh::admin
