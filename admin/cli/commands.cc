#include "admin/cli/commands.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_split.h"
#include "slots/base/check.h"

namespace slotmesh::admin {
namespace {

constexpr char kToolRemarks[] = R"(
Values:
  MEMBER    HOST:PORT, a URL, a port or host alone, an id, or the start of an id
  URL       redis://USER:PASSWORD@HOST:PORT, or rediss:// for TLS
  DURATION  Such as 500ms, 30s, 1h30m or 7d

Variables, each for the option of the same name:
  SLOTMESH_NODE, SLOTMESH_PROFILE, SLOTMESH_USER, SLOTMESH_PASSWORD,
  SLOTMESH_PASSWORD_FILE, SLOTMESH_SECRET, SLOTMESH_SECRET_FILE,
  SLOTMESH_TLS (yes or no), SLOTMESH_TLS_CERT, SLOTMESH_TLS_KEY, SLOTMESH_TLS_CA

Exit codes:
  0  done
  1  not done, or check found errors
  2  wrong arguments
  3  no node answered
  4  not let in: secret, password or certificates
)";

// The tasks and their subcommands, in the order of the help.
constexpr std::pair<const char*, const char*> kTasks[] = {
    {"Setup", "dev init machine create"},
    {"Status", "status check watch nodes slots events logs"},
    {"Performance", "top load keys slowlog clients"},
    {"Scaling", "add-node rebalance reshard drain remove-node"},
    {"Maintenance", "failover rolling-restart replace-node"},
    {"Data", "call database backup restore import export compare"},
    {"Configuration", "config users secret functions modules"},
    {"Recovery", "unblock accept-empty recover-quorum recover-keys check-rdb check-aof"},
    {"Kubernetes", "pod-stop pod-zone"},
    {"Other", "completion help version"},
};

void GroupByTask(std::vector<Subcommand>* commands) {
  auto next = commands->begin();
  for (const auto& [task, names] : kTasks) {
    for (const absl::string_view name : absl::StrSplit(names, ' ')) {
      const auto found =
          std::ranges::find(next, commands->end(), std::string(name), &Subcommand::name);
      CHECK(found != commands->end());
      found->group = task;
      std::iter_swap(next++, found);
    }
  }
}

// Scripts pass --yes to every command that changes something, whether or not it asks.
void AcceptYes(Subcommand* command) {
  for (Subcommand& inner : command->subcommands) AcceptYes(&inner);
  std::vector<Option>& options = command->options;
  const bool has_yes = std::any_of(options.begin(), options.end(),
                                   [](const Option& option) { return option.name == "--yes"; });
  if (has_yes || command->read_only || !command->subcommands.empty()) return;
  const bool verbatim = !options.empty() && options.back().verbatim;
  options.insert(options.end() - (verbatim ? 1 : 0),
                 {.name = "--yes", .help = "No effect: this command does not ask"});
}

}  // namespace

std::vector<Subcommand> AllCommands(const CliEnvironment& environment) {
  std::vector<Subcommand> all;
  for (const std::vector<Subcommand>& group :
       {ViewCommands(),     LoadCommands(),    KeysCommands(),      ActivityCommands(),
        EventsCommands(),   LayoutCommands(),  MemberCommands(),    DatabaseCommands(),
        RecoveryCommands(), PodCommands(),     CallCommands(),      ImportCommands(),
        BackupCommands(),   RestoreCommands(), FunctionsCommands(), ModulesCommands(),
        UsersCommands(),    ConfigCommands(),  SecretCommands(),    DevCommands(environment),
        InitCommands(),     MachineCommands(), FileCommands(),      CompletionCommands(),
        HelpCommands()}) {
    all.insert(all.end(), group.begin(), group.end());
  }
  for (Subcommand& command : all) AcceptYes(&command);
  GroupByTask(&all);
  return all;
}

Option MemberOption(std::string* member, const char* help) {
  return {.name = "member",
          .value = member,
          .help = help,
          .required = true,
          .completes = Completes::kMember};
}

Subcommand ToolCommand(GlobalArguments* global, const CliEnvironment& environment) {
  return {.name = "slotmesh",
          .summary = "Form, watch and change slotmesh clusters",
          .examples = {{"Start a trial cluster on this machine", "dev up"},
                       {"Look at a cluster elsewhere", "status --node rediss://db1:7000"}},
          .options = GlobalOptions(global),
          .subcommands = AllCommands(environment),
          .remarks = kToolRemarks};
}

}  // namespace slotmesh::admin
