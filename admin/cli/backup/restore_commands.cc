// slotmesh restore.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/backup/fetch.h"
#include "admin/backup/target_access.h"
#include "admin/cli/backup/backup_options.h"
#include "admin/cli/commands.h"
#include "admin/cli/copy_support.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/slot_list.h"
#include "admin/cli/table.h"
#include "admin/repository/time_text.h"
#include "admin/restore/connected_target.h"
#include "admin/restore/rdb_export.h"
#include "admin/restore/restore.h"
#include "admin/view/json_output.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// The defaults are words, so that an unset shell variable is refused.
constexpr char kLatest[] = "latest";
constexpr char kEverySlot[] = "all";

struct RestoreArguments {
  std::vector<std::string> sources;
  std::string at = kLatest;
  bool with_discarded = false;
  UnpackOptions unpack;
  RestoreOptions options;
  int database = -1;
  std::string slots = kEverySlot;
  std::string only;
  std::string expiries = "keep";
  std::string to_rdb;
  std::string rdb_for = "valkey";
};

// The result for people and for programs.
struct RestoreOutput {
  void Count(const char* field, uint64_t count, const std::string& sentence) {
    json[field] = count;
    if (count > 0) absl::StrAppend(&text, sentence, "\n");
  }
  void Warn(const std::vector<std::string>& warnings) {
    for (const std::string& warning : warnings) {
      json["warnings"].push_back(warning);
      absl::StrAppend(&text, PrintableText(warning), "\n");
    }
  }

  std::vector<std::string> index_failures;
  std::string text;
  Json json = {{"warnings", Json::array()}};
};

void DescribeMoment(const FetchedBackup& fetched, RestoreOutput* out) {
  out->json["moment"] = backup::MomentText(fetched.ms);
  out->json["spread_ms"] = fetched.spread_ms;
  out->json["inexact_slots"] = fetched.inexact.ToString();
  absl::StrAppend(&out->text, "The data is that of ", backup::MomentText(fetched.ms), ", from ",
                  fetched.continuous ? "the continuous backup" : "a full backup", ".\n");
  if (fetched.data.files.size() > 1) {
    absl::StrAppend(&out->text, "The moments of its slots differ by up to ", fetched.spread_ms,
                    " ms.\n");
  }
  out->Warn(fetched.warnings);
  if (fetched.inexact.empty()) return;
  absl::StrAppend(&out->text, "These slots were moving key by key, and have keys of two moments: ",
                  fetched.inexact.ToString(), ".\n");
}

void DescribeExpired(uint64_t expired, const RestoreOptions& options, RestoreOutput* out) {
  out->Count("expired", expired,
             Counted(expired, "key") +
                 (options.choice.shifts_expiries
                      ? " had expired before the data was saved."
                      : " had expired. --expiries shift gives each the time that it had left."));
}

void DescribeRestore(const RestoreReport& report, const RestoreOptions& options,
                     RestoreOutput* out) {
  out->json["restored"] = report.restored;
  absl::StrAppend(&out->text, options.dry_run ? "Would restore " : "Restored ",
                  Counted(report.restored, "key"), ".\n");
  const std::string existing = Counted(report.existing, "key");
  std::string fate = existing + " appeared meanwhile, and the restore left those alone.";
  if (options.replace) fate = existing + " would be replaced.";
  if (options.keep_existing) fate = "The destination keeps its own values of " + existing + ".";
  out->Count("existing", report.existing, fate);
  DescribeExpired(report.expired, options, out);
  out->Count(
      "other_databases", report.other_databases,
      Counted(report.other_databases, "key") +
          " cannot go to this destination. A cluster's ordinary port takes all databases from a "
          "user with +serverbackup, and --to-rdb writes them to files.");
  out->Count("libraries", report.libraries,
             absl::StrCat("Function libraries: ", report.libraries, ".",
                          options.replace ? " They replace those of the same names." : ""));
  out->Count("indexes", report.indexes, absl::StrCat("Search indexes: ", report.indexes, "."));
  out->Count("new_databases", report.new_databases,
             absl::StrCat("New whole databases: ", report.new_databases, "."));
  out->Count("users", report.users,
             absl::StrCat("Users: ", report.users, ". They have their saved passwords."));
  out->Count("settings", report.settings.size(),
             absl::StrCat("Settings: ", report.settings.size(), " (",
                          PrintableText(absl::StrJoin(report.settings, ", ")), ")."));
  out->json["setting_names"] = report.settings;
  out->json["required_modules"] = Json::array();
  for (const backup::RequiredModule& module : report.required_modules) {
    out->json["required_modules"].push_back(module.name);
    absl::StrAppend(&out->text, "Required module: ", PrintableText(module.name), ".\n");
  }
  out->Warn(report.warnings);
  out->index_failures = report.index_failures;
  out->json["index_failures"] = report.index_failures;
  out->json["kept"] = report.kept;
  if (report.kept.empty()) return;
  absl::StrAppend(&out->text, "Without --replace, the destination keeps its own ",
                  PrintableText(absl::StrJoin(report.kept, ", ")), ".\n");
}

void DescribeExport(const ExportReport& report, const RestoreOptions& options, RestoreOutput* out) {
  out->json["restored"] = report.keys;
  out->json["files"] = Json::array();
  for (const auto& [path, keys] : report.files) {
    out->json["files"].push_back({{"path", path}, {"keys", keys}});
    absl::StrAppend(&out->text, options.dry_run ? "Would write " : "Wrote ", Counted(keys, "key"),
                    " to ", path, ".\n");
  }
  DescribeExpired(report.expired, options, out);
}

class RestoreRun {
 public:
  // Borrows both.
  RestoreRun(const Invocation& cli, const RestoreArguments& args)
      : cli_(cli), args_(args), options_(args.options), line_(cli) {
    if (args.database >= 0) options_.choice.database = args.database;
    options_.choice.ordinary = args.only != "whole";
    options_.choice.whole = args.only != "ordinary";
    options_.choice.shifts_expiries = args.expiries == "shift";
  }

  int Run() {
    absl::Status done = ChooseSlots();
    if (done.ok()) done = FindTarget();
    if (done.ok())
      done = std::ranges::any_of(args_.sources, &IsBackupTarget) ? FromBackup() : FromFiles();
    line_.Close();
    if (!done.ok()) return FailCopy(cli_, done);
    cli_.environment.out(cli_.json ? Dump(out_.json) : out_.text);
    return FailForIndexes(cli_, out_.index_failures);
  }

 private:
  absl::Status ChooseSlots() {
    if (args_.slots == kEverySlot) return absl::OkStatus();
    ASSIGN_OR_RETURN(options_.choice.hash_slots, ParseSlotList(args_.slots));
    return absl::OkStatus();
  }

  // A wrong address or password is reported before the long download.
  absl::Status FindTarget() {
    if (!args_.to_rdb.empty()) return absl::OkStatus();
    ASSIGN_OR_RETURN(ClusterWriter::Environment cluster, ClusterToFill(cli_));
    target_ = {cluster, [this] { return cli_.Connect(); }, cli_.connect.login.user};
    return ClusterWriter(cluster).IsClustered().status();
  }

  absl::Status FromFiles() {
    ASSIGN_OR_RETURN(const SavedData data, FindRdbFiles(args_.sources));
    return args_.at == kLatest
               ? Deliver(data)
               : absl::InvalidArgumentError(absl::StrCat("--at needs a repository, and ",
                                                         args_.sources.front(), " is none"));
  }

  absl::Status FromBackup() {
    if (args_.sources.size() > 1)
      return absl::InvalidArgumentError("name one repository, and no file besides");
    UnpackOptions unpack = args_.unpack;
    unpack.repository.store.target = args_.sources.front();
    FetchOptions fetch{.full_folder = SplitOffFullBackup(&unpack.repository.store.target),
                       .with_discarded = args_.with_discarded,
                       .needs_record = !options_.without_config && args_.to_rdb.empty(),
                       .now_ms = absl::ToUnixMillis(cli_.environment.now())};
    if (args_.at != kLatest) {
      ASSIGN_OR_RETURN(const int64_t moment, backup::ParseMoment(args_.at, cli_.environment.now()));
      if (!fetch.full_folder.empty())
        return absl::InvalidArgumentError("a full backup has only one moment, so leave out --at");
      fetch.at_ms = moment;
    }
    const auto show = [this](uint64_t bytes) { line_.Show("reading: " + HumanBytes(bytes)); };
    return WithWorkbench(unpack, cli_.environment, show, [&](Workbench& bench) {
      ASSIGN_OR_RETURN(const FetchedBackup fetched, FetchBackup(bench, fetch));
      DescribeMoment(fetched, &out_);
      return Deliver(fetched.data);
    });
  }

  absl::Status Deliver(const SavedData& data) {
    const auto go_on = [this](const ImportProgress& progress) {
      const bool interrupted = cli_.environment.interrupted();
      if (progress.keys > 0)
        line_.Show(absl::StrFormat("copying: %d of %d keys", progress.copied, progress.keys));
      return !interrupted;
    };
    const int64_t now_ms = absl::ToUnixMillis(cli_.environment.now());
    if (args_.to_rdb.empty()) {
      ConnectedTarget target(target_);
      const absl::StatusOr<RestoreReport> report = Restore(data, options_, target, now_ms, go_on);
      if (report.ok()) DescribeRestore(*report, options_, &out_);
      return report.status();
    }
    const absl::StatusOr<ExportReport> report =
        ExportRdbFiles(data, options_, {args_.to_rdb, args_.rdb_for == "redis"}, now_ms, go_on);
    if (report.ok()) DescribeExport(*report, options_, &out_);
    return report.status();
  }

  const Invocation& cli_;
  const RestoreArguments& args_;
  RestoreOptions options_;
  CopyLine line_;
  ConnectedTarget::Environment target_;
  RestoreOutput out_;
};

int RunRestore(const Invocation& cli, const RestoreArguments& given) {
  RestoreArguments args = given;
  args.options.accept_data_loss = cli.accepted.Has(Loss::kEvictions);
  return RestoreRun(cli, args).Run();
}

std::vector<Option> RestoreChoiceOptions(RestoreArguments* args) {
  KeyChoice& choice = args->options.choice;
  return {{.name = "source",
           .value = &args->sources,
           .help = "A backup's folder or s3://BUCKET/PREFIX; or RDB files of any server, one for "
                   "each shard, or a folder that has them",
           .required = true,
           .completes = Completes::kFile},
          {.name = "--at",
           .value = &args->at,
           .help = "The moment, such as 2026-01-31T12:00:00Z or '10m ago'",
           .value_name = "TIME",
           .shows_default = true},
          {.name = "--match",
           .value = &choice.patterns,
           .help = "Only keys that match this glob pattern; repeatable",
           .value_name = "PATTERN",
           .one_value_each = true},
          {.name = "--database",
           .value = &args->database,
           .help = "Only this database",
           .non_negative = true},
          {.name = "--database-user",
           .value = &choice.user,
           .help = "Only whole databases of this user",
           .completes = Completes::kUser},
          {.name = "--slot-range",
           .value = &args->slots,
           .help = "Only keys of these hash slots, such as 0-5460,7000",
           .value_name = "SLOTS",
           .old_name = "--slots"},
          {.name = "--only",
           .value = &args->only,
           .help = "Only this kind of database",
           .choices = {"ordinary", "whole"}},
          {.name = "--expiries",
           .value = &args->expiries,
           .help = "With shift, each key and field gets the time that it had left",
           .shows_default = true,
           .choices = {"keep", "shift"}},
          {.name = "--with-discarded",
           .value = &args->with_discarded,
           .help = "Include writes up to that moment that a failover has discarded later"}};
}

}  // namespace

std::vector<Subcommand> RestoreCommands() {
  const auto args = std::make_shared<RestoreArguments>();
  RestoreOptions& restore = args->options;
  std::vector<Option> options = RestoreChoiceOptions(args.get());
  options.insert(options.end(),
                 {{.name = "--replace",
                   .value = &restore.replace,
                   .help = "Overwrite the keys, function libraries, users and settings that exist"},
                  {.name = "--keep-existing",
                   .value = &restore.keep_existing,
                   .help = "Restore only the keys that the destination lacks",
                   .excludes = "--replace"},
                  {.name = "--dry-run",
                   .value = &restore.dry_run,
                   .help = "Say what would happen, and change nothing"},
                  {.name = "--without-config",
                   .value = &restore.without_config,
                   .help = "Leave out users and settings"},
                  {.name = "--without-module-data",
                   .value = &restore.without_module_data,
                   .help = "Leave out what modules have saved besides keys"},
                  {.name = "--to-rdb",
                   .value = &args->to_rdb,
                   .help = "Write RDB files into this folder instead of filling a cluster",
                   .completes = Completes::kDirectory},
                  {.name = "--rdb-for",
                   .value = &args->rdb_for,
                   .help = "The server that is to load hash fields with an expiry",
                   .shows_default = true,
                   .needs = "--to-rdb",
                   .choices = {"valkey", "redis"}}});
  AddUnpackOptions(&args->unpack, &options);
  return {MayEvict(
      {.name = "restore",
       .summary = "Restore a backup or RDB files, or some of their keys",
       .examples = {{"Fill an empty cluster with the latest state", "restore s3://backups/prod"},
                    {"Bring back some keys as they were ten minutes ago",
                     "restore s3://backups/prod --at '10m ago' --match 'cart:*' --replace"}},
       .options = std::move(options),
       .action = WithArguments(&RunRestore, args)})};
}

}  // namespace slotmesh::admin
