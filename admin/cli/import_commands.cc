// slotmesh import.
#include <memory>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "admin/cli/commands.h"
#include "admin/cli/import_file.h"
#include "admin/cli/progress.h"
#include "admin/import/import.h"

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

struct ImportArguments {
  std::string source;
  ClientLogin login;  // For the source, which may differ from the cluster's.
  bool tls = false;
  std::string tls_ca_file;  // Empty: the cluster's.
  bool replace = false;
  bool once = false;
};

int RunImportFile(const Invocation& cli, const ImportArguments& args,
                  const ClusterWriter::Environment& cluster) {
  ImportLine line(cli.environment);
  const absl::StatusOr<ImportedFile> done =
      ImportFile(args.source, cluster, args.replace, [&](const ImportProgress& progress) {
        const bool interrupted = cli.environment.interrupted();
        if (!cli.json) line.Show(progress);
        return !interrupted;
      });
  line.Close();
  if (!done.ok()) return cli.Fail(done.status());
  cli.environment.out(
      cli.json
          ? absl::StrFormat("{\"copied\": %d, \"expired\": %d}\n", done->copied, done->expired)
          : absl::StrFormat("Copied %d keys from %s, and left out %d that had expired.\n",
                            done->copied, args.source, done->expired));
  return kExitOk;
}

int RunImport(const Invocation& cli, const ImportArguments& args) {
  const auto member = ChooseNode(cli.connect, cli.environment);
  if (!member.ok()) return cli.Fail(member.status());
  const auto open_member = ClientPorts(cli.connect);
  if (!open_member.ok()) return cli.Fail(open_member.status());
  const ClusterWriter::Environment cluster{*member, *open_member, cli.environment.now,
                                           cli.environment.sleep};
  const auto source = ParseHostPort(args.source);
  if (!source.ok() || absl::StrContains(args.source, '/')) return RunImportFile(cli, args, cluster);
  ConnectOptions of_source = cli.connect;
  of_source.login = args.login;
  of_source.tls = args.tls;
  if (!args.tls_ca_file.empty()) of_source.tls_ca_file = args.tls_ca_file;
  if (of_source.login.password.empty()) {
    of_source.login.password = cli.environment.getenv("SLOTMESH_SOURCE_PASSWORD").value_or("");
  }
  const auto open_source = ClientPorts(of_source);
  if (!open_source.ok()) return cli.Fail(open_source.status());

  ImportLine line(cli.environment);
  ImportProgress last;
  bool ends = false;
  const absl::Status done =
      Import({*source,
              *open_source,
              cluster,
              args.replace},
             [&](const ImportProgress& progress) {
               last = progress;
               if (!cli.json) line.Show(progress);
               const bool interrupted = cli.environment.interrupted();
               ends = ends || interrupted || (args.once && progress.copying == 0);
               return !ends;
             });
  if (!cli.json) line.Close();
  if (!done.ok()) return cli.Fail(done);
  if (last.copied_plainly > 0) {
    cli.environment.err(absl::StrFormat(
        "%d values have a newer encoding and were read with ordinary commands. They lack what only "
        "newer commands show.\n",
        last.copied_plainly));
  }
  cli.environment.out(
      cli.json ? absl::StrFormat("{\"copied\": %d, \"changed\": %d}\n", last.copied, last.changed)
               : "The cluster has what the source had when it was last written to.\n");
  return kExitOk;
}

Subcommand ImportCommand() {
  const auto args = std::make_shared<ImportArguments>();
  return {
      .name = "import",
      .summary = "Copy in an RDB file, or a running Redis or Valkey with what changes",
      .options = {{.name = "source",
                   .value = &args->source,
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
                  {.name = "--source-user", .value = &args->login.user, .help = "User there"},
                  {.name = "--source-password",
                   .value = &args->login.password,
                   .help = "Password there (or SLOTMESH_SOURCE_PASSWORD)"},
                  {.name = "--source-tls", .value = &args->tls, .help = "The source speaks TLS"},
                  {.name = "--source-tls-ca",
                   .value = &args->tls_ca_file,
                   .help = "Certificate of its authority, if it is not the cluster's (PEM)",
                   .completes = Completes::kFile}},
      .action = WithArguments(&RunImport, args),
  };
}

}  // namespace

std::vector<Subcommand> ImportCommands() { return {ImportCommand()}; }

}  // namespace slotmesh::admin
