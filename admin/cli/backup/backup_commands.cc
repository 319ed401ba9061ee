// slotmesh backup.
#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "admin/backup/full_backup.h"
#include "admin/backup/recording.h"
#include "admin/backup/target_access.h"
#include "admin/backup/verify.h"
#include "admin/cli/backup/backup_options.h"
#include "admin/cli/backup/backup_report.h"
#include "admin/cli/commands.h"
#include "admin/cli/copy_support.h"
#include "admin/cli/json_output.h"
#include "admin/cli/table.h"
#include "admin/repository/time_text.h"
#include "admin/session/advice.h"
#include "admin/session/connect.h"
#include "admin/view/plain_text.h"
#include "node/resp/numbers.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

constexpr char kTargetHelp[] = "A folder, or s3://BUCKET/PREFIX";
constexpr absl::Duration kRecorderPoll = absl::Milliseconds(100);
constexpr absl::Duration kRecorderErrorPatience = absl::Seconds(6);
constexpr absl::Duration kRecorderStopPatience = absl::Minutes(1);

// Each subcommand uses some of these.
struct BackupArguments {
  const std::string& target() const { return unpack.repository.store.target; }

  UnpackOptions unpack;
  std::string rate_limit;
  std::string base_every;
  std::string keep;
  bool from_primaries = false;
  bool deep = false;
};

absl::StatusOr<uint64_t> ParseRateLimit(const std::string& text) {
  const std::optional<uint64_t> bytes = text.empty() ? 0 : node::ParseMemory(text);
  if (bytes.has_value()) return *bytes;
  return absl::InvalidArgumentError(
      absl::StrCat("not a size: ", text, " (for example 50mb, which means bytes per second)"));
}

// The member and the way to client ports, for an ordinary port or a standalone node.
absl::StatusOr<std::pair<HostPort, OpenConnection>> SourceOfBackup(const Invocation& cli) {
  ConnectOptions options = cli.connect;
  options.login.verify = true;
  const absl::StatusOr<HostPort> member = ChooseNode(options, cli.environment);
  if (!member.ok()) return member.status();
  const absl::StatusOr<OpenConnection> open = ClientPorts(options);
  if (!open.ok()) return open.status();
  return std::pair(*member, *open);
}

int BackUpNow(const Invocation& cli, const BackupArguments& args) {
  const absl::StatusOr<uint64_t> rate = ParseRateLimit(args.rate_limit);
  if (!rate.ok()) return cli.Fail(rate.status());
  const auto source = SourceOfBackup(cli);
  if (!source.ok()) return cli.Fail(source.status());
  CopyLine line(cli);
  const absl::StatusOr<StoredBackup> stored = TakeFullBackup(
      {.member = source->first,
       .open = source->second,
       .open_repository =
           [&] { return OpenTarget(args.unpack.repository, cli.environment, /*creates=*/true); },
       .bytes_per_second = *rate,
       .from_primaries = args.from_primaries,
       .on_progress =
           [&line](const FullProgress& progress) {
             line.Show(absl::StrFormat("copying: %d of about %d keys, %s", progress.keys,
                                       progress.keys_total, HumanBytes(progress.bytes)));
           }},
      cli.environment);
  line.Close();
  if (!stored.ok()) return cli.Fail(stored.status());
  uint64_t keys = 0;
  uint64_t bytes = 0;
  Json nodes = Json::array();
  for (const backup::FullPart& part : stored->manifest.parts) {
    keys += part.file.keys;
    bytes += part.file.bytes;
    nodes.push_back(part.node);
  }
  const std::string moment = backup::MomentText(stored->manifest.last_ms);
  cli.environment.out(cli.json
                          ? Dump({{"backup", stored->location},
                                  {"moment", moment},
                                  {"keys", keys},
                                  {"bytes", bytes},
                                  {"nodes", nodes}})
                          : absl::StrCat("Stored ", Counted(keys, "key"), " (", HumanBytes(bytes),
                                         ") of ", moment, " in ", stored->location, ".\n"));
  return kExitOk;
}

// A node has another working directory than the tool.
std::string AbsolutePath(const std::string& path) {
  std::error_code ignored;
  return path.empty() || backup::IsS3Target(path)
             ? path
             : std::filesystem::absolute(path, ignored).lexically_normal().string();
}

// An option that is not given returns to the nodes' own value, unless the recording only `changes`.
absl::StatusOr<Recording::Settings> RecordingSettings(const Invocation& cli,
                                                      const BackupArguments& args, bool changes) {
  Recording::Settings settings;
  const auto set = [&](const char* name, const std::string& value) {
    if (!value.empty() || !changes)
      settings[name] = value.empty() ? std::nullopt : std::optional(value);
  };
  for (const auto& [name, text] :
       {std::pair("backup-base-every", args.base_every), {"backup-keep", args.keep}}) {
    const absl::StatusOr<absl::Duration> time =
        text.empty() ? absl::Seconds(1) : backup::ParseDurationText(text);
    if (!time.ok()) return time.status();
    set(name, text.empty() ? "" : absl::StrCat(absl::ToInt64Seconds(*time)));
  }
  const absl::StatusOr<uint64_t> rate = ParseRateLimit(args.rate_limit);
  if (!rate.ok()) return rate.status();
  const backup::StoreOptions& store = args.unpack.repository.store;
  const auto or_variable = [&](const std::string& value, const char* variable) {
    return value.empty() && backup::IsS3Target(store.target)
               ? cli.environment.getenv(variable).value_or("")
               : value;
  };
  set("backup-target", AbsolutePath(store.target));
  set("backup-rate-limit", args.rate_limit.empty() ? "" : absl::StrCat(*rate));
  set("backup-key-file", AbsolutePath(args.unpack.repository.key_file));
  set("backup-s3-endpoint", or_variable(store.s3_endpoint, "AWS_ENDPOINT_URL"));
  set("backup-s3-region", or_variable(store.s3_region, "AWS_REGION"));
  set("backup-s3-credentials-file", AbsolutePath(store.s3_credentials_file));
  set("backup-s3-ca-file", AbsolutePath(store.s3_ca_file));
  return settings;
}

absl::Status ChangeRecording(const Invocation& cli, Recording& recording,
                             const Recording::Settings& settings) {
  const absl::StatusOr<std::string> warning = recording.Change(settings);
  if (warning.ok() && !warning->empty())
    cli.environment.err(absl::StrCat("slotmesh: warning: ", PrintableText(*warning), "\n"));
  return warning.status();
}

// Waits until all primaries are in `phase`. ABORTED if one of them has an error that lasts.
absl::Status AwaitRecorders(const Invocation& cli, Recording& recording, const std::string& phase,
                            absl::Duration patience) {
  const CliEnvironment& environment = cli.environment;
  const absl::Time begin = environment.now();
  absl::Time fine = begin;
  CopyLine line(cli);
  const absl::Cleanup close = [&line] { line.Close(); };
  while (!environment.interrupted() && environment.now() - begin < patience) {
    const auto recorders = recording.Ask();
    absl::Status trouble = recorders.status();
    size_t waiting = 0;
    for (const RecorderInfo& one : recorders.value_or(std::vector<RecorderInfo>())) {
      if (one.phase != phase) ++waiting;
      if (!one.error.empty())
        trouble = absl::AbortedError(absl::StrCat(ToText(one.node), " says: ", one.error));
    }
    if (trouble.ok() && waiting == 0) return trouble;
    if (trouble.ok()) fine = environment.now();
    if (environment.now() - fine > kRecorderErrorPatience) return trouble;
    if (environment.now() - begin > absl::Seconds(2))
      line.Show(absl::StrCat("waiting for ", Counted(waiting, "shard")));
    environment.sleep(kRecorderPoll);
  }
  return absl::CancelledError("the change is made, but not all shards have completed it yet");
}

int StartRecording(const Invocation& cli, const BackupArguments& args) {
  const auto source = SourceOfBackup(cli);
  if (!source.ok()) return cli.Fail(source.status());
  Recording recording(source->first, source->second, [&cli] { return cli.Connect(); });
  const auto before = recording.Ask();
  if (!before.ok()) return cli.Fail(before.status());
  const std::string target = AbsolutePath(args.target());
  const bool runs = before->front().phase != "off" && before->front().phase != "stopping";
  if (runs && before->front().target != target) {
    return cli.Fail(
        WithAdvice(absl::FailedPreconditionError("a continuous backup to " +
                                                 before->front().target + " is running"),
                   "End it first with slotmesh backup stop."));
  }
  const absl::StatusOr<Recording::Settings> settings = RecordingSettings(cli, args, runs);
  absl::Status status =
      settings.ok() ? ChangeRecording(cli, recording, *settings) : settings.status();
  if (!status.ok()) return cli.Fail(status);
  status = AwaitRecorders(cli, recording, "recording", absl::InfiniteDuration());
  if (absl::IsAborted(status) && !runs && recording.Change({{"backup-target", ""}}).ok()) {
    status = WithAdvice(absl::FailedPreconditionError(
                            absl::StrCat("the backup was not started, because ", status.message())),
                        "Each node needs the target, the key file and the credentials itself.");
  }
  if (!status.ok()) return cli.Fail(status);
  cli.environment.out(cli.json ? Dump({{"recording", target}})
                               : absl::StrCat("Recording to ", target,
                                              ". Each moment from now on can be restored.\n"));
  return kExitOk;
}

int StopRecording(const Invocation& cli) {
  const auto source = SourceOfBackup(cli);
  if (!source.ok()) return cli.Fail(source.status());
  Recording recording(source->first, source->second, [&cli] { return cli.Connect(); });
  absl::Status status = ChangeRecording(cli, recording, {{"backup-target", ""}});
  if (status.ok()) status = AwaitRecorders(cli, recording, "off", kRecorderStopPatience);
  if (!status.ok()) return cli.Fail(status);
  cli.environment.out(cli.json ? Dump({{"recording", nullptr}})
                               : "The continuous backup is off. The target keeps what it has.\n");
  return kExitOk;
}

int ListBackups(const Invocation& cli, const BackupArguments& args) {
  absl::StatusOr<backup::Repository> repository =
      OpenTarget(args.unpack.repository, cli.environment, /*creates=*/false);
  const auto contents = repository.ok() ? backup::ReadContents(*repository) : repository.status();
  if (!contents.ok()) return cli.Fail(contents.status());
  cli.environment.out(cli.json ? BackupsJson(*contents) : BackupsText(*contents));
  return kExitOk;
}

int VerifyTarget(const Invocation& cli, const BackupArguments& args) {
  CopyLine line(cli);
  absl::StatusOr<Verdict> verdict;
  const auto show = [&line](uint64_t bytes) { line.Show("reading: " + HumanBytes(bytes)); };
  const absl::Status done = WithWorkbench(
      args.unpack, cli.environment, show,
      [&](Workbench& bench) { return (verdict = VerifyBackups(bench, args.deep)).status(); });
  line.Close();
  if (!done.ok()) return cli.Fail(done);
  std::string text;
  Json faults = Json::array();
  for (const absl::Status& fault : verdict->faults) {
    faults.push_back(std::string(fault.message()));
    absl::StrAppend(&text, fault.message(), "\n");
  }
  if (args.deep)
    absl::StrAppend(&text, "Restores into scratch nodes: ", verdict->loaded,
                    ". Compared with a snapshot: ", verdict->compared, ".\n");
  absl::StrAppend(&text, Counted(verdict->objects, "object"), " of ", HumanBytes(verdict->bytes),
                  " read, ", faults.empty() ? "no fault" : Counted(faults.size(), "fault"),
                  " found.\n");
  cli.environment.out(cli.json ? Dump({{"objects", verdict->objects},
                                       {"bytes", verdict->bytes},
                                       {"loaded", verdict->loaded},
                                       {"compared", verdict->compared},
                                       {"faults", faults}})
                               : text);
  return faults.empty() ? kExitOk : kExitFailed;
}

Option TargetOption(const char* name, BackupArguments* args) {
  return {.name = name,
          .value = &args->unpack.repository.store.target,
          .help = kTargetHelp,
          .required = true,
          .completes = Completes::kDirectory};
}

Subcommand BackupNowCommand() {
  const auto args = std::make_shared<BackupArguments>();
  std::vector<Option> options = {
      TargetOption("--to", args.get()),
      {.name = "--rate-limit",
       .value = &args->rate_limit,
       .help = "Bytes per second, such as 50mb"},
      {.name = "--from-primaries", .value = &args->from_primaries, .help = "Read from no replica"}};
  AddRepositoryOptions(&args->unpack.repository, &options);
  return {.name = "now",
          .summary = "Take a full backup, through this machine",
          .options = std::move(options),
          .action = WithArguments(&BackUpNow, args)};
}

Subcommand BackupStartCommand() {
  const auto args = std::make_shared<BackupArguments>();
  std::vector<Option> options = {
      TargetOption("--to", args.get()),
      {.name = "--base-every",
       .value = &args->base_every,
       .help = "Time between the snapshots of a shard (24h at first)"},
      {.name = "--keep",
       .value = &args->keep,
       .help = "How long a moment stays restorable (7d at first)"},
      {.name = "--rate-limit",
       .value = &args->rate_limit,
       .help = "Bytes per second for the upload of a shard's snapshot, such as 50mb"}};
  AddRepositoryOptions(&args->unpack.repository, &options);
  return {.name = "start",
          .summary = "Let the nodes record each write. Folders and files are those of the nodes",
          .options = std::move(options),
          .action = WithArguments(&StartRecording, args)};
}

Subcommand BackupListCommand() {
  const auto args = std::make_shared<BackupArguments>();
  std::vector<Option> options = {TargetOption("target", args.get())};
  AddRepositoryOptions(&args->unpack.repository, &options);
  return {.name = "list",
          .summary = "The moments that can be restored, and the gaps",
          .options = std::move(options),
          .action = WithArguments(&ListBackups, args),
          .read_only = true};
}

Subcommand BackupVerifyCommand() {
  const auto args = std::make_shared<BackupArguments>();
  std::vector<Option> options = {TargetOption("target", args.get()),
                                 {.name = "--deep",
                                  .value = &args->deep,
                                  .help = "Also restore into scratch nodes, and compare"}};
  AddUnpackOptions(&args->unpack, &options);
  return {.name = "verify",
          .summary = "Check that all objects are there and intact",
          .options = std::move(options),
          .action = WithArguments(&VerifyTarget, args),
          .read_only = true};
}

}  // namespace

std::vector<Subcommand> BackupCommands() {
  return {{.name = "backup",
           .summary = "Full and continuous backups",
           .subcommands = {
               BackupNowCommand(),
               BackupStartCommand(),
               {.name = "stop", .summary = "End the continuous backup", .action = &StopRecording},
               BackupListCommand(),
               BackupVerifyCommand()}}};
}

}  // namespace slotmesh::admin
