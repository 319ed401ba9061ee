// Prints the server's tables as JSON, from which bazel/reference writes the pages of reference.
//
// The commands are those of a real node, so no list of families is repeated here. That node never
// runs. It only creates a Unix socket in the working directory.
#include <algorithm>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <nlohmann/json.hpp>
#include <string_view>
#include <variant>
#include <vector>

#include "admin/diagnosis/finding.h"
#include "admin/monitoring/metrics.h"
#include "admin/monitoring/testing/full_snapshot.h"
#include "node/app/node.h"
#include "node/config/config_store.h"
#include "node/config/directives.h"
#include "node/engine/request_place.h"
#include "node/process/stop_signals.h"
#include "node/process/supervisor.h"
#include "node/registry/argument_notation.h"
#include "slots/base/log.h"
#include "slots/base/system_clock.h"

namespace slotmesh::node {
namespace {

using Json = nlohmann::json;

// Describes the values that a directive accepts.
struct AcceptedValues {
  template <typename Number>
  static Json Bounds(const Number& field) {
    return {{"kind", "number"},
            {"min", field.min},
            {"max", field.max},
            {"bytes", field.unit == NumberUnit::kMemory},
            {"octal", field.unit == NumberUnit::kOctal},
            {"percent", field.unit == NumberUnit::kMemoryOrPercent}};
  }

  Json operator()(const BoolField&) const { return {{"kind", "choice"}, {"names", {"yes", "no"}}}; }
  Json operator()(const NumberField& field) const { return Bounds(field); }
  Json operator()(const SizeField& field) const { return Bounds(field); }
  Json operator()(const TextField& field) const {
    return {{"kind", field.check == nullptr ? "text" : "special"}};
  }
  Json operator()(const EnumField& field) const {
    Json names = Json::array();
    for (const EnumName& choice : field.names) names.push_back(choice.name);
    return {{"kind", "choice"}, {"names", names}};
  }
  Json operator()(const SpecialField&) const { return {{"kind", "special"}}; }
};

Json DirectiveRows() {
  const Config defaults;
  Json rows = Json::array();
  for (const Directive& directive : AllDirectives()) {
    rows.push_back({{"name", directive.name},
                    {"alias", directive.alias},
                    {"default", directive.Get(defaults)},
                    {"default_lines", directive.FileLines(defaults)},
                    {"values", std::visit(AcceptedValues(), directive.field)},
                    {"has_effect", directive.effect == DirectiveEffect::kLive},
                    {"only_at_start", directive.Has(kImmutable) || directive.Has(kRepeated)},
                    {"protected", directive.Has(kProtected)},
                    {"shareable", directive.IsShareable()},
                    {"of_one_node", directive.Has(kOfOneNode)}});
  }
  return rows;
}

Json ArgumentRows(const std::vector<Argument>& arguments) {
  Json rows = Json::array();
  for (const Argument& argument : arguments) {
    rows.push_back({{"name", argument.display.empty() ? argument.name : argument.display},
                    {"type", argument.type},
                    {"token", argument.token},
                    {"optional", argument.optional},
                    {"multiple", argument.multiple},
                    {"multiple_token", argument.multiple_token},
                    {"arguments", ArgumentRows(argument.arguments)}});
  }
  return rows;
}

std::string_view PlaceName(const Command& command) {
  if (Has(command.flags(), Flag::kRunsTransaction)) return "transaction";
  switch (PlaceOf(command)) {
    case CommandPlace::kByData:
    case CommandPlace::kOwner:
      return "database";
    case CommandPlace::kOwnersNode:
      return "owner";
    case CommandPlace::kEveryNode:
      return "every node";
    case CommandPlace::kAllNodes:
      return "cluster";
    case CommandPlace::kAnyNode:
      return "any node";
    case CommandPlace::kHere:
      return "this node";
    case CommandPlace::kNotOnSinglePort:
      return "refused";
    case CommandPlace::kOnlyOnSinglePort:
      return "only there";
  }
  return {};
}

void AddCommandRows(const Command& command, Json* rows) {
  const CommandSpec& spec = command.spec();
  if (spec.handler != nullptr) {
    rows->push_back({{"name", command.full_name()},
                     {"group", spec.group},
                     {"summary", spec.summary},
                     {"arguments", ArgumentRows(ParseArguments(spec.arguments).value())},
                     {"deprecated", Has(spec.flags, Flag::kDeprecated)},
                     {"place", PlaceName(command)}});
  }
  for (const auto& subcommand : command.subcommands()) AddCommandRows(*subcommand, rows);
}

class SilentLog : public Log {
 public:
  void Write(Severity, std::string_view) override {}
};

absl::StatusOr<Json> CommandRows() {
  StopSignals::Block();
  ConfigStore settings;
  absl::Status loaded = settings.LoadText("port 0\nhttp-port -1\nunixsocket socket\n", "");
  if (!loaded.ok()) return loaded;
  SilentLog log;
  SystemClock clock;
  Supervisor supervisor(Supervised::kNo);
  const auto zeros = [](absl::Span<unsigned char> bytes) {
    std::fill(bytes.begin(), bytes.end(), 0);
  };
  const auto node = Node::Create({.settings = settings,
                                  .log = log,
                                  .clock = clock,
                                  .supervisor = supervisor,
                                  .secret_bytes = zeros,
                                  .fail = [](const char*) { std::abort(); },
                                  .on_role = [](bool) {}});
  if (!node.ok()) return node.status();
  Json rows = Json::array();
  for (const auto& command : (*node)->engine().registry.commands()) AddCommandRows(*command, &rows);
  return rows;
}

Json FindingNames() {
  Json names = Json::array();
  for (int state = 0; state <= static_cast<int>(admin::ClusterCondition::kLast); ++state) {
    names.push_back(admin::NameOf(static_cast<admin::ClusterCondition>(state)));
  }
  return names;
}

int PrintTables() {
  const absl::StatusOr<Json> commands = CommandRows();
  if (!commands.ok()) {
    std::cerr << commands.status() << "\n";
    return 1;
  }
  std::cout << Json{{"directives", DirectiveRows()},
                    {"commands", *commands},
                    {"metrics", admin::RenderMetrics(admin::FullSnapshot())},
                    {"findings", FindingNames()}};
  return 0;
}

}  // namespace
}  // namespace slotmesh::node

int main() {
  try {
    return slotmesh::node::PrintTables();
  } catch (const std::exception& error) {
    std::cerr << error.what() << "\n";
    return 1;
  }
}
