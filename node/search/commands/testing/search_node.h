// An engine with search and time series, whose event loop the test turns. Each look at the clock
// ends a slice, so that small amounts of data need many.
#ifndef SLOTMESH_NODE_SEARCH_COMMANDS_TESTING_SEARCH_NODE_H_
#define SLOTMESH_NODE_SEARCH_COMMANDS_TESTING_SEARCH_NODE_H_

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "node/commands/generic/generic.h"
#include "node/commands/hashes/hashes.h"
#include "node/commands/testing/test_engine.h"
#include "node/search/commands/search.h"
#include "node/search/labels/label_search.h"
#include "node/timeseries/series.h"
#include "slots/base/check.h"

namespace slotmesh::node::search {

class SearchNode final : private ClientHost, private Log {
 public:
  explicit SearchNode(bool has_slots = false, Membership* cluster = nullptr)
      : test({.families = {{HashCommands()},
                           {GenericCommands(),
                            [](TestEngine&) { return std::make_shared<GenericFamily>(); }}},
              .extension_types = {&timeseries::SeriesType()},
              .cluster = has_slots}),
        family(
            {engine, test.listener(), test.dispatcher().accounting(), *this, MakeLoop(), cluster}) {
    CHECK(engine.registry.AddFamily(SearchCommands(), &family).ok());
    CHECK(engine.registry
              .AddFamily(timeseries::TimeSeriesCommands(),
                         static_cast<timeseries::LabelQueries*>(&labels))
              .ok());
    family.catalog.SetOffered(true);
    test.clock().nanos_per_look = Scheduler::kSliceNanos;
  }

  std::unique_ptr<Client> Connect() {
    return std::make_unique<Client>(test.clients().NextId(), static_cast<ClientHost*>(this));
  }
  // Replaces all indexes of the database with the index `i`.
  void Define(const std::string& words, int database = 0) {
    const std::vector<std::string> all = absl::StrSplit("i " + words, ' ');
    engine.keyspace.index_records().Replace(database, {{"i", {all}}});
  }
  void Send(Client& client, const std::string& line) {
    const std::vector<std::string> words = absl::StrSplit(line, ' ');
    test.dispatcher().BeginTurn();
    test.dispatcher().Execute(client, std::vector<std::string_view>(words.begin(), words.end()),
                              RequestOrigin::kClient);
  }
  // Turns the loop until the client has its reply. Returns its values, separated by blanks.
  std::string Await(Client& client) {
    while (client.waits()) Turn();
    std::string values;
    const std::vector<std::string> lines = absl::StrSplit(client.output.ToString(), "\r\n");
    for (const std::string& line : lines) {
      if (line.empty() || line[0] == '*' || line[0] == '$') continue;
      values += (values.empty() ? "" : " ") + line;
    }
    client.output.Clear();
    return values;
  }
  std::string Call(const std::string& line) {
    const std::unique_ptr<Client> client = Connect();
    Send(*client, line);
    return Await(*client);
  }

  void Turn() {
    test.dispatcher().BeginTurn();
    while (!timers_.empty() && timers_.begin()->first <= engine.turn_ns)
      timers_.extract(timers_.begin()).mapped()();
    for (const auto& task : std::exchange(posted_, {})) task();
  }
  bool is_idle() const { return posted_.empty(); }
  void Settle() {
    while (!is_idle()) Turn();
  }

 private:
  Scheduler::Host MakeLoop() {
    return {test.clock(),
            [this](std::function<void()> task) { posted_.push_back(std::move(task)); },
            [this](std::chrono::nanoseconds delay, std::function<void()> task) {
              timers_.emplace(test.clock().MonotonicNanos() + delay.count(), std::move(task));
            }};
  }
  void Resume(Client& /*client*/) override {}
  void Flush(Client& /*client*/) override {}
  void Close(Client& /*client*/, bool /*after_replies*/) override {}
  void Write(Severity /*severity*/, std::string_view /*text*/) override {}

  std::vector<std::function<void()>> posted_;
  std::multimap<int64_t, std::function<void()>> timers_;

 public:
  TestEngine test;
  Engine& engine = test.engine();
  SearchFamily family;
  LabelSearch labels{family};
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_COMMANDS_TESTING_SEARCH_NODE_H_
