#include "admin/console/answers_json.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "admin/console/load_json.h"
#include "admin/load/totals.h"

namespace slotmesh::admin {
namespace {

std::string WithAnswerers(const MemberAnswers& answers, Json object) {
  Json& nodes = object["answered"] = Json::array();
  for (const MemberAnswer& answer : answers) nodes.push_back(answer.node);
  return DumpOnOneLine(object);
}

template <typename Report>
std::vector<Report> ReportsIn(const MemberAnswers& answers) {
  std::vector<Report> reports;
  for (auto& [node, report] : DecodeAnswers<Report>(answers)) reports.push_back(std::move(report));
  return reports;
}

template <typename Row, typename Amount>
Json GreatestJson(std::vector<Row> rows, Amount amount) {
  KeepGreatest(kConsoleRows, amount, &rows);
  return JsonOf(rows);
}

}  // namespace

// All slots form one list of numbers, because 17,408 objects or lists would take long to build.
std::string SlotLoadsJson(const MemberAnswers& answers) {
  std::vector<SlotLoads> reports = ReportsIn<SlotLoads>(answers);
  AddOverhead(absl::MakeSpan(reports));
  Json slots = Json::array();
  bool measured = true;
  bool sampled = true;
  uint64_t age_seconds = 0;
  for (const SlotLoads& report : reports) {
    if (report.slots.empty()) continue;
    measured = measured && report.measured_seconds_ago.has_value();
    sampled = sampled && report.samples_requests;
    age_seconds = std::max(age_seconds, report.measured_seconds_ago.value_or(0));
    for (const SlotLoad& one : report.slots) {
      for (const uint64_t number :
           {uint64_t{one.slot}, one.keys, one.bytes, one.millirequests, one.cpu_nanos})
        slots.push_back(number);
    }
  }
  Json object = {
      {"columns", {"slot", "keys", "bytes", "millirequests_per_second", "cpu_nanos_per_second"}},
      {"measured_seconds_ago", measured ? Json(age_seconds) : Json()},
      {"samples_requests", sampled}};
  object["slots"] = std::move(slots);
  return WithAnswerers(answers, std::move(object));
}

std::string HistoryJson(const MemberAnswers& answers) {
  return WithAnswerers(
      answers, {{"step_seconds", LoadHistory::kStepSeconds},
                {"steps", JsonOf(CombineHistories(ReportsIn<LoadHistory>(answers)).steps)}});
}

std::string NotableKeysJson(const MemberAnswers& answers) {
  std::vector<KeyLoad> hot = JoinAnswers<KeyReport>(answers).rows;
  std::vector<KeyLoad> big = hot;
  std::erase_if(hot, [](const KeyLoad& key) { return key.millirequests == 0; });
  std::erase_if(big, [](const KeyLoad& key) { return key.keys == 0; });
  return WithAnswerers(answers, {{"hot", GreatestJson(std::move(hot), &KeyLoad::millirequests)},
                                 {"big", GreatestJson(std::move(big), &KeyLoad::bytes)}});
}

std::string SlowLogJson(const MemberAnswers& answers) {
  const auto report = JoinAnswers<SlowReport>(answers);
  return WithAnswerers(answers,
                       {{"total", report.total},
                        {"entries", GreatestJson(report.rows, &SlowCommand::unix_seconds)}});
}

std::string ClientsJson(const MemberAnswers& answers) {
  const auto report = JoinAnswers<ClientReport>(answers);
  return WithAnswerers(answers,
                       {{"total", report.total},
                        {"by_memory", GreatestJson(report.rows, &ClientLoad::memory_bytes)},
                        {"by_commands", GreatestJson(report.rows, &ClientLoad::commands)}});
}

std::string EventsJson(const EventHistory& history) {
  return DumpOnOneLine({{"events", JsonOf(history.Condensed())}});
}

}  // namespace slotmesh::admin
