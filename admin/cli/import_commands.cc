// slotmesh import, export.
#include <memory>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "admin/cli/commands.h"
#include "admin/cli/copy_support.h"
#include "admin/cli/other_server.h"
#include "admin/import/import.h"
#include "admin/restore/import_file.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

std::string LineOf(const ImportProgress& progress) {
  if (progress.copying > 0) {
    return absl::StrFormat("copying: %d of about %d keys", progress.copied, progress.keys);
  }
  return absl::StrFormat("following: %d keys copied, %d changed since, %d to be copied again",
                         progress.copied, progress.changed, progress.behind);
}

// The arguments of import and of export.
struct ImportArguments {
  std::string other;  // The source of an import, or the target of an export.
  OtherServer server;
  bool replace = false;
  bool once = false;
};

int RunImportFile(const Invocation& cli, const ImportArguments& args,
                  const ClusterWriter::Environment& cluster) {
  CopyLine line(cli);
  const absl::StatusOr<ImportedFile> done =
      ImportFile(args.other, cluster, args.replace, [&](const ImportProgress& progress) {
        const bool interrupted = cli.environment.interrupted();
        line.Show(LineOf(progress));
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

// Copies a running server until Ctrl-C, or `once`. Prints `success` if the target has all changes.
int CopyAndFollow(const Invocation& cli, const ImportOptions& options, bool once,
                  const char* success) {
  CopyLine line(cli);
  ImportProgress last;
  bool ends = false;
  const absl::Status done = Import(options, [&](const ImportProgress& progress) {
    last = progress;
    const bool interrupted = cli.environment.interrupted();
    line.Show(LineOf(progress));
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

std::vector<Subcommand> ImportCommands() { return {ImportCommand(), ExportCommand()}; }

}  // namespace slotmesh::admin
