// slotmesh backup.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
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
#include "admin/cli/backup/s3_directives.h"
#include "admin/cli/commands.h"
#include "admin/cli/copy_support.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/table.h"
#include "admin/repository/time_text.h"
#include "admin/session/advice.h"
#include "admin/session/connect.h"
#include "admin/store/open_store.h"
#include "admin/view/health_report.h"
#include "admin/view/json_output.h"
#include "node/resp/numbers.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr char kTargetHelp[] = "A folder, or s3://BUCKET/PREFIX";
constexpr absl::Duration kRecorderPoll = absl::Milliseconds(100);
constexpr absl::Duration kRecorderErrorPatience = absl::Seconds(6);
constexpr absl::Duration kRecorderStopPatience = absl::Minutes(1);
constexpr absl::Duration kUploadPatience = absl::Seconds(40);  // Above any backup-upload-interval.

// Each subcommand uses some of these.
struct BackupArguments {
  const std::string& target() const { return unpack.repository.store.target; }

  UnpackOptions unpack;
  std::string rate_limit;
  std::string base_every;
  std::string keep;
  bool from_primaries = false;
  bool new_source = false;
  bool deep = false;
  bool yes = false;
};

// The member and the way to client ports, for an ordinary port or a standalone node.
absl::StatusOr<std::pair<HostPort, OpenConnection>> SourceOfBackup(const Invocation& cli) {
  ConnectOptions options = cli.connect;
  options.login.verify = true;
  options.rights = LayoutRights::kBackup;
  ASSIGN_OR_RETURN(const HostPort member, ChooseNode(options, cli.environment));
  ASSIGN_OR_RETURN(const OpenConnection open, ClientPorts(options));
  return std::pair(member, open);
}

std::string EncryptionLine(const std::string& key_file) {
  return key_file.empty()
             ? "The backup is not encrypted.\n"
             : absl::StrCat("The backup is encrypted with the key in ", key_file, ".\n");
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
       .accepts_other_source = args.new_source,
       .on_progress =
           [&line](const FullProgress& progress) {
             if (!progress.obstacle.empty())
               return line.Show("waiting for a shard: " + progress.obstacle);
             line.Show(absl::StrFormat("copying: %d of about %d keys, %s", progress.keys,
                                       progress.keys_total, HumanBytes(progress.bytes)));
           }},
      cli.environment);
  line.Close();
  if (!stored.ok()) return cli.Fail(stored.status());
  const auto [keys, bytes] = stored->manifest.Totals();
  Json nodes = Json::array();
  for (const backup::FullPart& part : stored->manifest.parts) nodes.push_back(part.node);
  const std::string& key_file = args.unpack.repository.key_file;
  const std::string moment = backup::MomentText(stored->manifest.last_ms);
  cli.environment.out(cli.json
                          ? Dump({{"backup", stored->location},
                                  {"moment", moment},
                                  {"keys", keys},
                                  {"bytes", bytes},
                                  {"nodes", nodes},
                                  {"key_file", key_file}})
                          : absl::StrCat("Stored ", Counted(keys, "key"), " (", HumanBytes(bytes),
                                         ") in ", args.target(), ". The moment is ", moment, ".\n",
                                         EncryptionLine(key_file)));
  return kExitOk;
}

// The retention always stays, because a shorter one deletes history.
absl::StatusOr<Recording::Settings> RecordingSettings(const Invocation& cli,
                                                      const Recording::Settings& current,
                                                      const BackupArguments& args, bool changes) {
  Recording::Settings settings;
  const auto set = [&](const char* name, const std::string& value) {
    SetOption(name, value, changes, &settings);
  };
  for (const auto& [name, text] :
       {std::pair("backup-base-every", args.base_every), {"backup-keep", args.keep}}) {
    const absl::StatusOr<absl::Duration> time =
        text.empty() ? absl::Seconds(1) : backup::ParseDurationText(text);
    if (!time.ok()) return time.status();
    set(name, text.empty() ? "" : absl::StrCat(absl::ToInt64Seconds(*time)));
  }
  if (args.keep.empty()) settings.erase("backup-keep");
  ASSIGN_OR_RETURN(const uint64_t rate, ParseRateLimit(args.rate_limit));
  const backup::StoreOptions& store = args.unpack.repository.store;
  set("backup-target", PathForNodes(store.target));
  set("backup-rate-limit", args.rate_limit.empty() ? "" : absl::StrCat(rate));
  set("backup-key-file", PathForNodes(args.unpack.repository.key_file));
  absl::Status added = AddS3Directives(store, current, changes, cli.environment, &settings);
  if (!added.ok()) return added;
  return settings;
}

absl::Status ChangeRecording(const Invocation& cli, Recording& recording,
                             const Recording::Settings& settings) {
  const absl::StatusOr<std::string> warning = recording.Change(settings);
  if (warning.ok() && !warning->empty())
    cli.environment.err(absl::StrCat("slotmesh: warning: ", PrintableText(*warning), "\n"));
  return warning.status();
}

// A standalone node cannot rehearse CONFIG SET.
absl::Status RehearseRecording(const Invocation& cli, Recording& recording,
                               const Recording::Settings& settings) {
  ASSIGN_OR_RETURN(const auto request, recording.RequestFor(settings));
  if (!request.has_value()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const Session session, cli.Connect());
  return DryRun().Rehearse(*session.client, *request);
}

// Waits until `is_done` holds for all recorders. It also gets the time since the call. ABORTED if a
// recorder has an error that lasts.
absl::Status AwaitRecorders(const Invocation& cli, Recording& recording, absl::Duration patience,
                            absl::FunctionRef<bool(const RecorderInfo&, absl::Duration)> is_done) {
  const CliEnvironment& environment = cli.environment;
  const absl::Time begin = environment.now();
  absl::Time fine = begin;
  CopyLine line(cli);
  const absl::Cleanup close = [&line] { line.Close(); };
  while (!environment.interrupted() && environment.now() - begin < patience) {
    const absl::Duration waited = environment.now() - begin;
    const auto recorders = recording.Ask();
    absl::Status trouble = recorders.status();
    size_t waiting = 0;
    for (const RecorderInfo& one : recorders.value_or(std::vector<RecorderInfo>())) {
      if (!is_done(one, waited)) ++waiting;
      if (!one.error.empty())
        trouble = absl::AbortedError(absl::StrCat(ToText(one.node), " says: ", one.error));
    }
    if (trouble.ok() && waiting == 0) return trouble;
    if (trouble.ok()) fine = environment.now();
    if (environment.now() - fine > kRecorderErrorPatience) return trouble;
    if (waited > absl::Seconds(3))
      line.Show(absl::StrCat("waiting for ", Counted(waiting, "shard")));
    environment.sleep(kRecorderPoll);
  }
  return absl::CancelledError("the change is made, but not all shards have completed it yet");
}

// True if the last restorable moment is at most `span` old. The node rounds its age down.
bool HasMomentWithin(const RecorderInfo& recorder, absl::Duration span) {
  return absl::Seconds(recorder.age_seconds + 1) <= span;
}

// The second wait proves that the new settings work, and gives the shards a moment in common.
absl::Status AwaitRestorable(const Invocation& cli, Recording& recording, bool with_bases) {
  absl::Status started =
      AwaitRecorders(cli, recording, absl::InfiniteDuration(),
                     [with_bases](const RecorderInfo& one, absl::Duration) {
                       return one.phase == (one.is_replica ? "standby" : "recording") &&
                              !(with_bases && one.takes_base);
                     });
  if (!started.ok()) return started;
  return AwaitRecorders(cli, recording, absl::InfiniteDuration(),
                        [](const RecorderInfo& one, absl::Duration waited) {
                          return one.is_replica || HasMomentWithin(one, waited);
                        });
}

// Undoes the change if the nodes cannot record with it. `undo` has their current settings.
absl::Status TryRecording(const Invocation& cli, Recording& recording,
                          const Recording::Settings& settings,
                          absl::StatusOr<Recording::Settings> undo, const RecorderInfo& first) {
  const bool runs = first.runs();
  // A cluster resets the other options at its next start.
  if (!runs && !(first.standalone && undo.ok()))
    undo = Recording::Settings{{"backup-target", ""},
                               {"backup-keep", undo.ok() ? (*undo)["backup-keep"] : std::nullopt}};
  if (!undo.ok()) return undo.status();
  std::erase_if(*undo, [&settings](const auto& one) { return !settings.contains(one.first); });
  absl::Status status = ChangeRecording(cli, recording, settings);
  if (status.ok()) status = AwaitRestorable(cli, recording, /*with_bases=*/false);
  if (!absl::IsAborted(status) || !recording.Change(*undo).ok()) return status;
  return WithAdvice(absl::FailedPreconditionError(absl::StrCat(
                        runs ? "the backup keeps its settings" : "the backup was not started",
                        ", because ", status.message())),
                    "The nodes open the repository and the files themselves, not the tool.");
}

// 0 if `settings` have no retention.
int64_t KeptSeconds(Recording::Settings settings) {
  return node::ParseInt64(settings["backup-keep"].value_or("")).value_or(0);
}

// A script cannot be asked, so it gets a warning.
bool AgreesToRetention(const Invocation& cli, const Recording::Settings& current,
                       const Recording::Settings& settings, bool records, bool yes) {
  const int64_t before = KeptSeconds(current);
  const int64_t after = KeptSeconds(settings);
  if (after == 0 || after >= before) return true;
  const std::string kept = backup::DurationText(after);
  // Without a recording, `before` may be only the default, and the repository may be new.
  cli.environment.err(
      records ? absl::StrCat("slotmesh: warning: the retention falls from ",
                             backup::DurationText(before), " to ", kept,
                             ", and the nodes will delete any older moments\n")
              : absl::StrCat("slotmesh: warning: if the repository has moments older than ", kept,
                             ", the nodes will delete them\n"));
  return yes || !cli.CheckCanAsk("").ok() || cli.Confirm("Continue?");
}

int ShowRecording(const Invocation& cli, const Recording& recording, const RecorderInfo& first,
                  const std::string& target) {
  Recording::Settings settings = recording.AskSettings().value_or(Recording::Settings());
  const std::string key_file = settings["backup-key-file"].value_or("");
  const int64_t kept = KeptSeconds(settings);
  if (first.has_own_replicas) {
    cli.environment.err(
        "slotmesh: warning: run this command against each replica too, or the backup ends with a "
        "failover\n");
  }
  cli.environment.out(
      cli.json ? Dump({{"recording", target},
                       {"key_file", key_file},
                       {"keep_seconds", kept == 0 ? Json() : Json(kept)}})
               : absl::StrCat(first.is_replica ? "After a promotion, this replica records to "
                                               : "Each moment from now on can be restored from ",
                              target, ".\n",
                              kept == 0 ? ""
                                        : absl::StrCat("A moment is kept for ",
                                                       backup::DurationText(kept), ".\n"),
                              EncryptionLine(key_file)));
  return kExitOk;
}

int StartRecording(const Invocation& cli, const BackupArguments& args) {
  if (absl::Status formed = backup::CheckTargetForm(args.target()); !formed.ok())
    return cli.Fail(formed);
  const auto source = SourceOfBackup(cli);
  if (!source.ok()) return cli.Fail(source.status());
  Recording recording(source->first, source->second, [&cli] { return cli.Connect(); });
  const auto before = recording.Ask();
  if (!before.ok()) return cli.Fail(before.status());
  const RecorderInfo& first = before->front();
  const std::string target = PathForNodes(args.target());
  if (first.runs() && PathForNodes(first.target) != target) {
    return cli.Fail(WithAdvice(
        absl::FailedPreconditionError("a continuous backup to " + first.target + " is running"),
        "End it first with slotmesh backup stop."));
  }
  const absl::StatusOr<Recording::Settings> current = recording.AskSettings();
  const Recording::Settings known = current.value_or(Recording::Settings());
  absl::StatusOr<Recording::Settings> settings = RecordingSettings(cli, known, args, first.runs());
  if (!settings.ok()) return cli.Fail(settings.status());
  if (first.runs()) (*settings)["backup-target"] = first.target;
  if (!AgreesToRetention(cli, known, *settings, first.runs(), args.yes || cli.dry_run))
    return cli.Fail(absl::CancelledError("nothing was changed"));
  if (cli.dry_run) {
    const DryRun run{.steps = {StrCat(first.runs() ? "change the" : "start a",
                                      " continuous backup to ", target)},
                     .notes = {"Only a real run shows whether the nodes can write there."}};
    return run.Show(cli, RehearseRecording(cli, recording, *settings));
  }
  // A replica and an earlier release refuse AUDIT and KEEP.
  if (first.runs()) recording.Demand(*before, "AUDIT").IgnoreError();
  const absl::Status started = TryRecording(cli, recording, *settings, current, first);
  if (started.ok() && !args.keep.empty()) recording.Demand(*before, "KEEP").IgnoreError();
  return started.ok() ? ShowRecording(cli, recording, first, target) : cli.Fail(started);
}

int TakeBases(const Invocation& cli) {
  const auto source = SourceOfBackup(cli);
  if (!source.ok()) return cli.Fail(source.status());
  Recording recording(source->first, source->second, [&cli] { return cli.Connect(); });
  const auto recorders = recording.Ask();
  if (cli.dry_run && recorders.ok()) {
    const RecorderInfo& first = recorders->front();
    if (!first.runs() || first.is_replica)
      return cli.Fail(
          absl::FailedPreconditionError(ToText(first.node) + " records no continuous backup"));
    return DryRun{{StrCat("store ", Counted(recorders->size(), "base"), " in ", first.target)}}
        .Show(cli);
  }
  absl::Status status = recorders.ok() ? recording.Demand(*recorders, "BASE") : recorders.status();
  if (status.ok()) status = AwaitRestorable(cli, recording, /*with_bases=*/true);
  if (!status.ok()) return cli.Fail(status);
  const std::string& repository = recorders->front().target;
  cli.environment.out(cli.json ? Dump({{"recording", repository}, {"bases", recorders->size()}})
                               : absl::StrCat("Stored ", Counted(recorders->size(), "base"), " in ",
                                              repository, ".\n"));
  return kExitOk;
}

// Waits until the repository has the present. A silent repository causes no error for minutes.
absl::Status AwaitUploads(const Invocation& cli, Recording& recording) {
  ASSIGN_OR_RETURN(const auto before, recording.Ask());
  uint32_t age_seconds = 0;  // It includes the skew, which the slowest clock must make up.
  for (const RecorderInfo& one : before) {
    age_seconds = std::max(age_seconds, std::min(one.age_seconds, kBackupAgeSecondsMax));
    if (one.error.empty()) continue;
    return absl::FailedPreconditionError(absl::StrCat("the repository lacks the last ",
                                                      one.age_seconds, " s, because ",
                                                      ToText(one.node), " says: ", one.error));
  }
  const absl::Status stored =
      AwaitRecorders(cli, recording, kUploadPatience + absl::Seconds(age_seconds),
                     [](const RecorderInfo& one, absl::Duration waited) {
                       return one.is_replica || !one.runs() || HasMomentWithin(one, waited);
                     });
  if (stored.ok()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "the repository has not stored the last writes, so the backup continues");
}

int StopRecording(const Invocation& cli, const BackupArguments& args) {
  const auto source = SourceOfBackup(cli);
  if (!source.ok()) return cli.Fail(source.status());
  Recording recording(source->first, source->second, [&cli] { return cli.Connect(); });
  const bool accepts_gap = cli.accepted.Has(Loss::kBackupGap);
  absl::Status status = accepts_gap ? absl::OkStatus() : AwaitUploads(cli, recording);
  if (!status.ok() && AdviceOf(status).empty())
    status = WithAdvice(status, "Repair that, or add " + ConsentTo(Loss::kBackupGap) +
                                    " to end the backup without the last writes.");
  if (!status.ok()) return cli.Fail(status);
  recording.set_skips_silent(accepts_gap);
  if (cli.dry_run)
    return DryRun{{"turn the continuous backup off"}}.Show(
        cli, RehearseRecording(cli, recording, {{"backup-target", ""}}));
  status = ChangeRecording(cli, recording, {{"backup-target", ""}});
  if (status.ok()) {
    status =
        AwaitRecorders(cli, recording, kRecorderStopPatience,
                       [](const RecorderInfo& one, absl::Duration) { return one.phase == "off"; });
  }
  if (status.ok()) NameKeptS3Directives(recording, cli.environment);
  if (!status.ok()) return cli.Fail(status);
  cli.environment.out(cli.json
                          ? Dump({{"recording", nullptr}})
                          : "The continuous backup is off. The repository keeps what it has.\n");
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
  const int64_t now_ms = absl::ToUnixMillis(cli.environment.now());
  const auto show = [&line](uint64_t bytes) { line.Show("reading: " + HumanBytes(bytes)); };
  const absl::Status done =
      WithWorkbench(args.unpack, cli.environment, show, [&](Workbench& bench) {
        return (verdict = VerifyBackups(bench, args.deep, now_ms)).status();
      });
  line.Close();
  if (!done.ok()) return cli.Fail(done);
  std::string text;
  Json faults = Json::array();
  for (const absl::Status& fault : verdict->faults) {
    faults.push_back(std::string(fault.message()));
    absl::StrAppend(&text, fault.message(), "\n");
  }
  Json latest;
  if (const std::optional<int64_t> ms = verdict->latest_ms) {
    latest = backup::MomentText(*ms);
    absl::StrAppend(&text, "The latest restorable moment is ", backup::MomentText(*ms), ".\n");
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
                                       {"latest", latest},
                                       {"faults", faults}})
                               : text);
  return faults.empty() ? kExitOk : kExitFailed;
}

Option TargetOption(const char* name, BackupArguments* args) {
  return {.name = name,
          .value = &args->unpack.repository.store.target,
          .help = kTargetHelp,
          .value_name = "REPOSITORY",
          .required = true,
          .completes = Completes::kDirectory};
}

Subcommand BackupNowCommand() {
  const auto args = std::make_shared<BackupArguments>();
  std::vector<Option> options = {
      TargetOption("--to", args.get()),
      {.name = "--rate-limit",
       .value = &args->rate_limit,
       .help = "Bytes per second, such as 50mb",
       .value_name = "SIZE"},
      {.name = "--from-primaries", .value = &args->from_primaries, .help = "Read from no replica"},
      {.name = "--new-source",
       .value = &args->new_source,
       .help = "Also if the repository has the backups of another cluster"}};
  AddRepositoryOptions(&args->unpack.repository, &options);
  return {.name = "now",
          .summary = "Take a full backup, through this machine",
          .examples = {{"Back up into a local folder", "backup now --to /var/backups/slotmesh"}},
          .options = std::move(options),
          .action = WithArguments(&BackUpNow, args)};
}

Subcommand BackupStartCommand() {
  const auto args = std::make_shared<BackupArguments>();
  std::vector<Option> options = {
      TargetOption("--to", args.get()),
      {.name = "--base-every",
       .value = &args->base_every,
       .help = "Time between the snapshots of a shard (24h at first)",
       .value_name = "DURATION"},
      {.name = "--keep",
       .value = &args->keep,
       .help = "How long a moment stays restorable (7d at first)",
       .value_name = "DURATION"},
      {.name = "--rate-limit",
       .value = &args->rate_limit,
       .help = "Bytes per second for the upload of a shard's snapshot, such as 50mb",
       .value_name = "SIZE"},
      {.name = "--yes", .value = &args->yes, .help = "Do not ask before shortening --keep"}};
  AddRepositoryOptions(&args->unpack.repository, &options);
  return {.name = "start",
          .summary = "Start the continuous backup. Paths are those of the nodes",
          .examples = {{"Keep each moment of two weeks restorable",
                        "backup start --to s3://backups/prod --keep 14d"}},
          .options = std::move(options),
          .action = WithArguments(&StartRecording, args)};
}

Subcommand BackupBaseCommand() {
  return {.name = "base",
          .summary = "Add a new snapshot of each shard to the continuous backup",
          .examples = {{"Shorten the replay of later restores", "backup base"}},
          .action = &TakeBases};
}

Subcommand BackupStopCommand() {
  const auto args = std::make_shared<BackupArguments>();
  return {.name = "stop",
          .summary = "End the continuous backup",
          .examples = {{"Stop recording, and keep what is stored", "backup stop"}},
          .action = WithArguments(&StopRecording, args)};
}

Subcommand BackupListCommand() {
  const auto args = std::make_shared<BackupArguments>();
  std::vector<Option> options = {TargetOption("target", args.get())};
  AddRepositoryOptions(&args->unpack.repository, &options);
  return {.name = "list",
          .summary = "List the moments that can be restored, and the gaps",
          .examples = {{"Look into a bucket", "backup list s3://backups/prod"}},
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
          .examples = {{"Rehearse a restore on this machine",
                        "backup verify s3://backups/prod --deep"}},
          .options = std::move(options),
          .action = WithArguments(&VerifyTarget, args),
          .read_only = true};
}

}  // namespace

std::vector<Subcommand> BackupCommands() {
  return {{.name = "backup",
           .summary = "Take, list and verify full and continuous backups",
           .subcommands = {BackupNowCommand(), WithDryRun(BackupStartCommand()),
                           WithDryRun(BackupBaseCommand()),
                           WithDryRun(MayLose({Loss::kBackupGap}, BackupStopCommand())),
                           BackupListCommand(), BackupVerifyCommand()}}};
}

}  // namespace slotmesh::admin
