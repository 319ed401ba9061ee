// slotmesh import, export, restore.
#include <memory>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "admin/cli/commands.h"
#include "admin/cli/other_server.h"
#include "admin/cli/progress.h"
#include "admin/import/import.h"
#include "admin/restore/import_file.h"
#include "admin/restore/restore.h"
#include "admin/session/advice.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kLineInterval = absl::Seconds(10);  // Where there is no terminal.

std::string LineOf(const ImportProgress& progress) {
  if (progress.copying > 0) {
    return absl::StrFormat("copying: %d of about %d keys", progress.copied, progress.keys);
  }
  return absl::StrFormat("following: %d keys copied, %d changed since, %d to be copied again",
                         progress.copied, progress.changed, progress.behind);
}

// Shows progress. Rewrites one line on a terminal, and prints a line every kLineInterval elsewhere.
class ImportLine {
 public:
  explicit ImportLine(const CliEnvironment& environment) : environment_(environment) {}

  void Show(const ImportProgress& progress) {
    const std::string line = LineOf(progress);
    const bool copied = progress.copying == 0;
    if (environment_.out_terminal) {
      environment_.out(RewriteLine(line, environment_.width));
    } else if (copied != copied_ || environment_.now() - shown_ >= kLineInterval) {
      environment_.out(absl::StrCat(line, "\n"));
      shown_ = environment_.now();
    }
    copied_ = copied;
    open_ = true;
  }
  void Close() const {
    if (environment_.out_terminal && open_) environment_.out("\n");
  }

 private:
  const CliEnvironment& environment_;
  absl::Time shown_ = absl::InfinitePast();
  bool copied_ = false;
  bool open_ = false;  // Show() has been called.
};

// The arguments of import and of export.
struct ImportArguments {
  std::string other;  // The source of an import, or the target of an export.
  OtherServer server;
  bool replace = false;
  bool once = false;
};

// Either server may deny a command at any step of a copy, so the advice is chosen here.
int FailCopy(const Invocation& cli, const absl::Status& error) {
  if (absl::StrContains(error.message(), ": READONLY ")) {
    return cli.Fail(WithAdvice(absl::FailedPreconditionError(error.message()),
                               "The target is a replica. Name its primary."));
  }
  if (!absl::StrContains(error.message(), ": NOPERM ")) return cli.Fail(error);
  return cli.Fail(WithAdvice(absl::PermissionDeniedError(error.message()),
                             "Grant that right with ACL SETUSER, or name another user."));
}

int RunImportFile(const Invocation& cli, const ImportArguments& args,
                  const ClusterWriter::Environment& cluster) {
  ImportLine line(cli.environment);
  const absl::StatusOr<ImportedFile> done =
      ImportFile(args.other, cluster, args.replace, [&](const ImportProgress& progress) {
        const bool interrupted = cli.environment.interrupted();
        if (!cli.json) line.Show(progress);
        return !interrupted;
      });
  line.Close();
  if (!done.ok()) return FailCopy(cli, done.status());
  cli.environment.out(
      cli.json ? absl::StrFormat("{\"copied\": %d, \"expired\": %d}\n", done->copied, done->expired)
               : absl::StrFormat("Copied %d keys from %s, and left out %d that had expired.\n",
                                 done->copied, args.other, done->expired));
  return kExitOk;
}

// The cluster's options for a copy, which works on either kind of port.
ConnectOptions ForCopy(ConnectOptions options) {
  options.accepts_single_port = true;
  options.login.verify = true;
  return options;
}

// Copies a running server until Ctrl-C, or `once`. Prints `success` if the target has all changes.
int CopyAndFollow(const Invocation& cli, const ImportOptions& options, bool once,
                  const char* success) {
  ImportLine line(cli.environment);
  ImportProgress last;
  bool ends = false;
  const absl::Status done = Import(options, [&](const ImportProgress& progress) {
    last = progress;
    const bool interrupted = cli.environment.interrupted();
    if (!cli.json) line.Show(progress);
    ends = ends || interrupted || (once && progress.copying == 0);
    return !ends;
  });
  line.Close();
  if (!done.ok()) return FailCopy(cli, done);
  if (last.copied_plainly > 0) {
    cli.environment.err(absl::StrFormat(
        "%d values have a newer encoding and were read with ordinary commands. They lack what only "
        "newer commands show.\n",
        last.copied_plainly));
  }
  if (last.skips_libraries) {
    cli.environment.err(
        "No function library was copied: the source's user lacks the right +function|list.\n");
  }
  for (const std::string& name : last.disputed_libraries) {
    cli.environment.err(
        absl::StrCat("The source's primaries have different code for the function "
                     "library '",
                     name, "'. Check which one was copied.\n"));
  }
  cli.environment.out(
      cli.json ? absl::StrFormat("{\"copied\": %d, \"changed\": %d}\n", last.copied, last.changed)
               : success);
  return kExitOk;
}

absl::StatusOr<ClusterWriter::Environment> ClusterToFill(const Invocation& cli) {
  const auto member = ChooseNode(ForCopy(cli.connect), cli.environment);
  if (!member.ok()) return member.status();
  const auto open_member = ClientPorts(ForCopy(cli.connect));
  if (!open_member.ok()) return open_member.status();
  return ClusterWriter::Environment{*member, *open_member, cli.environment.now,
                                    cli.environment.sleep};
}

int RunImport(const Invocation& cli, const ImportArguments& args) {
  const auto cluster = ClusterToFill(cli);
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const auto source = ParseHostPort(args.other);
  if (!source.ok() || absl::StrContains(args.other, '/')) return RunImportFile(cli, args, *cluster);
  const auto open_source = OtherPorts(cli, args.server);
  if (!open_source.ok()) return cli.Fail(open_source.status());
  return CopyAndFollow(cli, {*source, *open_source, *cluster, args.replace}, args.once,
                       "The cluster has what the source had when it was last written to.\n");
}

int RunExport(const Invocation& cli, const ImportArguments& args) {
  const auto target = ParseHostPort(args.other);
  if (!target.ok()) return cli.Fail(target.status());
  const auto member = ChooseNode(ForCopy(cli.connect), cli.environment);
  if (!member.ok()) return cli.Fail(member.status());
  const auto open_member = ClientPorts(ForCopy(cli.connect));
  if (!open_member.ok()) return cli.Fail(open_member.status());
  const auto open_target = OtherPorts(cli, args.server);
  if (!open_target.ok()) return cli.Fail(open_target.status());
  const ImportOptions options{
      .source = *member,
      .open_source = *open_member,
      .cluster = {*target, *open_target, cli.environment.now, cli.environment.sleep, "the target"},
      .replace = args.replace,
      .from_single_port = true};
  return CopyAndFollow(cli, options, args.once,
                       "The target has what the databases had when they were last written to.\n");
}

struct RestoreArguments {
  RestoreOptions options;
  int database = -1;
  std::string expiries = "keep";
};

std::string RestoreText(const RestoreReport& report, const RestoreOptions& options) {
  std::string text = absl::StrCat(
      options.dry_run ? "Would restore " : "Restored ", Counted(report.restored, "key"),
      report.libraries > 0 ? absl::StrCat(". Function libraries: ", report.libraries) : "", ".\n");
  const auto add = [&text](uint64_t keys, const char* what) {
    if (keys > 0) absl::StrAppend(&text, Counted(keys, "key"), what, "\n");
  };
  add(report.existing, options.replace ? " would be replaced."
                                       : " appeared meanwhile, and the restore left those alone.");
  add(report.expired, options.shifts_expiries
                          ? " had expired before the files were saved."
                          : " had expired. --expiries shift gives each the time that it had left.");
  add(report.other_databases,
      " cannot go to this port. The ordinary port takes hash slots, and the single port takes the "
      "whole databases that belong to no user.");
  return text;
}

int RunRestore(const Invocation& cli, const RestoreArguments& args) {
  const auto cluster = ClusterToFill(cli);
  if (!cluster.ok()) return cli.Fail(cluster.status());
  RestoreOptions options = args.options;
  if (args.database >= 0) options.database = args.database;
  options.shifts_expiries = args.expiries == "shift";
  ImportLine line(cli.environment);
  const auto report = Restore(options, *cluster, [&](const ImportProgress& progress) {
    const bool interrupted = cli.environment.interrupted();
    if (!cli.json && progress.keys > 0) line.Show(progress);
    return !interrupted;
  });
  line.Close();
  if (!report.ok()) return FailCopy(cli, report.status());
  cli.environment.out(cli.json
                          ? absl::StrFormat("{\"restored\": %d, \"expired\": %d, \"existing\": %d, "
                                            "\"other_databases\": %d, \"libraries\": %d}\n",
                                            report->restored, report->expired, report->existing,
                                            report->other_databases, report->libraries)
                          : RestoreText(*report, options));
  return kExitOk;
}

Subcommand RestoreCommand() {
  const auto args = std::make_shared<RestoreArguments>();
  RestoreOptions& options = args->options;
  return {
      .name = "restore",
      .summary = "Bring back the keys of RDB files, or some of them",
      .options = {{.name = "files",
                   .value = &options.paths,
                   .help = "RDB files of any server, one for each shard, or a folder that has them",
                   .required = true,
                   .completes = Completes::kFile},
                  {.name = "--match",
                   .value = &options.patterns,
                   .help = "Only keys that match this glob pattern; repeatable",
                   .one_value_each = true},
                  {.name = "--database",
                   .value = &args->database,
                   .help = "Only this database",
                   .non_negative = true},
                  {.name = "--expiries",
                   .value = &args->expiries,
                   .help = "With shift, each key and field gets the time that it had left",
                   .shows_default = true,
                   .choices = {"keep", "shift"}},
                  {.name = "--replace",
                   .value = &options.replace,
                   .help = "Overwrite keys and function libraries that exist"},
                  {.name = "--dry-run",
                   .value = &options.dry_run,
                   .help = "Say what would happen, and change nothing"}},
      .action = WithArguments(&RunRestore, args),
  };
}

Subcommand ImportCommand() {
  const auto args = std::make_shared<ImportArguments>();
  args->server.role = "source";
  return {
      .name = "import",
      .summary = "Copy in an RDB file, or a running Redis or Valkey with what changes",
      .options =
          {{.name = "source",
            .value = &args->other,
            .help = "An RDB file, or HOST:PORT of the server or of any in its cluster. To "
                    "fill whole databases, give a single port as --node",
            .required = true,
            .completes = Completes::kFile},
           {.name = "--once",
            .value = &args->once,
            .help = "End when all is copied, instead of following until Ctrl-C"},
           {.name = "--replace",
            .value = &args->replace,
            .help = "Also into a cluster that has keys"},
           {.name = "--source-user", .value = &args->server.login.user, .help = "User there"},
           {.name = "--source-password",
            .value = &args->server.login.password,
            .help = "Password there (or SLOTMESH_SOURCE_PASSWORD)"},
           {.name = "--source-tls", .value = &args->server.tls, .help = "The source speaks TLS"},
           {.name = "--source-tls-ca",
            .value = &args->server.tls_ca_file,
            .help = "Certificate of its authority, if it is not the cluster's (PEM)",
            .completes = Completes::kFile}},
      .action = WithArguments(&RunImport, args),
  };
}

Subcommand ExportCommand() {
  const auto args = std::make_shared<ImportArguments>();
  args->server.role = "target";
  return {
      .name = "export",
      .summary = "Copy whole databases out to a standalone Redis or Valkey, with what changes",
      .options =
          {{.name = "target",
            .value = &args->other,
            .help = "HOST:PORT of the server. Give a single port as --node",
            .required = true},
           {.name = "--once",
            .value = &args->once,
            .help = "End when all is copied, instead of following until Ctrl-C"},
           {.name = "--replace",
            .value = &args->replace,
            .help = "Also into a server that has keys"},
           {.name = "--target-user", .value = &args->server.login.user, .help = "User there"},
           {.name = "--target-password",
            .value = &args->server.login.password,
            .help = "Password there (or SLOTMESH_TARGET_PASSWORD)"},
           {.name = "--target-tls", .value = &args->server.tls, .help = "The target speaks TLS"},
           {.name = "--target-tls-ca",
            .value = &args->server.tls_ca_file,
            .help = "Certificate of its authority, if it is not the cluster's (PEM)",
            .completes = Completes::kFile}},
      .action = WithArguments(&RunExport, args),
  };
}

}  // namespace

std::vector<Subcommand> ImportCommands() {
  return {ImportCommand(), ExportCommand(), RestoreCommand()};
}

}  // namespace slotmesh::admin
