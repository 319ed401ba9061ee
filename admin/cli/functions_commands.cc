// slotmesh functions: the cluster's function libraries.
#include <fstream>
#include <iterator>
#include <memory>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "admin/cli/commands.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/render.h"
#include "admin/session/choose.h"
#include "admin/session/cluster_client.h"

namespace slotmesh::admin {
namespace {

using MemberLibraries = MemberReply<wire::LibrariesReply>;

// A library's text is at most 1 MiB; a file beyond this is not read to its end.
constexpr size_t kFileBytesMax = size_t{2} << 20;

absl::StatusOr<std::string> ReadText(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  if (!file) return absl::InvalidArgumentError(absl::StrCat("cannot read ", path));
  std::string text(kFileBytesMax + 1, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (file.bad()) return absl::InvalidArgumentError(absl::StrCat("cannot read ", path));
  text.resize(static_cast<size_t>(file.gcount()));
  if (text.size() <= kFileBytesMax) return text;
  return absl::InvalidArgumentError(
      absl::StrCat(path, " is larger than ", kFileBytesMax, " bytes: no library is"));
}

const wire::Library* Find(const wire::LibrariesReply& reply, const std::string& name) {
  for (const wire::Library& library : reply.libraries()) {
    if (library.name() == name) return &library;
  }
  return nullptr;
}

// Appends to `drift` each library in which `reply` differs from `cluster`, the newest known state.
void CompareLibraries(const wire::LibrariesReply& cluster, const wire::LibrariesReply& reply,
                      const std::string& node, std::vector<LibraryDrift>* drift) {
  std::set<std::string> names;
  for (const wire::Library& library : cluster.libraries()) names.insert(library.name());
  for (const wire::Library& library : reply.libraries()) names.insert(library.name());
  for (const std::string& name : names) {
    const wire::Library* decided = Find(cluster, name);
    const wire::Library* own = Find(reply, name);
    LibraryDrift found{.node = node, .library = name};
    if (decided != nullptr) found.cluster = decided->digest();
    if (own != nullptr) found.here = own->here();
    if (found.cluster == found.here) continue;
    if (!reply.clustered()) {
      found.problem = "the node decides alone (cluster-functions no)";
    } else if (reply.version() < cluster.version()) {
      found.problem = "the node does not know of the last change yet";
    } else {
      found.problem = own == nullptr ? "not there" : own->problem();
    }
    drift->push_back(std::move(found));
  }
}

LibraryDiff DiffOf(const std::vector<MemberLibraries>& members) {
  const wire::LibrariesReply* cluster = nullptr;
  for (const MemberLibraries& member : members) {
    if (!member.reply.ok() || !member.reply->clustered()) continue;
    if (cluster == nullptr || member.reply->version() > cluster->version()) {
      cluster = &*member.reply;
    }
  }
  LibraryDiff diff;
  wire::LibrariesReply decided;
  for (int i = 0; cluster != nullptr && i < cluster->libraries_size(); ++i) {
    if (cluster->libraries(i).version() != 0) *decided.add_libraries() = cluster->libraries(i);
  }
  if (cluster != nullptr) decided.set_version(cluster->version());
  diff.version = decided.version();
  diff.libraries = static_cast<size_t>(decided.libraries_size());
  for (const MemberLibraries& member : members) {
    const std::string node = AddressText(*member.node);
    const size_t before = diff.drift.size();
    if (!member.reply.ok()) {
      const std::string why(member.reply.status().message());
      diff.drift.push_back({.node = node, .problem = absl::StrCat("does not answer: ", why)});
    } else {
      CompareLibraries(decided, *member.reply, node, &diff.drift);
    }
    if (diff.drift.size() == before) ++diff.members;
  }
  return diff;
}

struct LoadLibraryArguments {
  std::string file;
  bool replace = false;
};

int LoadLibrary(const Invocation& cli, const LoadLibraryArguments& args) {
  wire::LoadLibraryRequest request;
  auto text = ReadText(args.file);
  if (!text.ok()) return cli.Fail(text.status());
  request.set_text(*std::move(text));
  request.set_replace(args.replace);
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  if (cli.dry_run) return ShowDryRun(cli, *session->client, request);
  const auto reply = session->client->Call<wire::LoadLibraryReply>(request);
  if (!reply.ok()) return cli.Fail(reply.status());
  if (reply->lone()) cli.WarnOfLoneNode();
  cli.environment.out(cli.json ? FieldsJson({{"loaded", reply->name()}})
                               : absl::StrCat("Library '", reply->name(), "' is the ",
                                              reply->lone() ? "node" : "cluster", "'s now.\n"));
  return kExitOk;
}

Subcommand LoadLibraryCommand() {
  const auto args = std::make_shared<LoadLibraryArguments>();
  return {
      .name = "load",
      .summary = "Load a library on every node",
      .examples = {{"Deploy a new version", "functions load cart.lua --replace"}},
      .options = {{.name = "file",
                   .value = &args->file,
                   .help = "\"#!lua name=...\" and what follows",
                   .required = true,
                   .completes = Completes::kFile},
                  {.name = "--replace",
                   .value = &args->replace,
                   .help = "In place of the library of the same name"}},
      .action = WithArguments(&LoadLibrary, args),
  };
}

int ListLibraries(const Invocation& cli) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  const auto reply = session->client->Call<wire::LibrariesReply>(wire::LibrariesRequest());
  if (!reply.ok()) return cli.Fail(reply.status());
  cli.environment.out(cli.json ? LibrariesJson(*reply) : LibrariesText(*reply));
  return kExitOk;
}

struct DeleteLibraryArguments {
  std::string name;
};

int DeleteLibrary(const Invocation& cli, const DeleteLibraryArguments& args) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  wire::DeleteLibraryRequest request;
  request.set_name(args.name);
  if (cli.dry_run) return ShowDryRun(cli, *session->client, request);
  const auto reply = session->client->Call<wire::DeleteLibraryReply>(request);
  if (!reply.ok()) return cli.Fail(reply.status());
  if (reply->lone()) cli.WarnOfLoneNode();
  cli.environment.out(cli.json ? FieldsJson({{"deleted", args.name}})
                               : absl::StrCat("Library '", args.name, "' is gone.\n"));
  return kExitOk;
}

Subcommand DeleteLibraryCommand() {
  const auto args = std::make_shared<DeleteLibraryArguments>();
  return {
      .name = "delete",
      .summary = "Remove a library everywhere",
      .examples = {{"Remove the library cart", "functions delete cart"}},
      .options = {{.name = "name", .value = &args->name, .help = "Its name", .required = true}},
      .action = WithArguments(&DeleteLibrary, args),
  };
}

// Returns kExitFailed if a member does not answer, or has other libraries than the cluster.
int DiffLibraries(const Invocation& cli) {
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const auto members = cluster->CallEach<wire::LibrariesReply>(wire::LibrariesRequest(), AnyMember);
  if (const absl::Status denied = DenialIn(members); !denied.ok()) return cli.Fail(denied);
  const LibraryDiff diff = DiffOf(members);
  cli.environment.out(cli.json ? DiffJson(diff) : DiffText(diff));
  return diff.drift.empty() ? kExitOk : kExitFailed;
}

}  // namespace

std::vector<Subcommand> FunctionsCommands() {
  return {{
      .name = "functions",
      .summary = "Manage the function libraries (FUNCTION, FCALL)",
      .subcommands = {WithDryRun(LoadLibraryCommand()),
                      {.name = "list",
                       .summary = "List the libraries, and their state on --node",
                       .examples = {{"See what one node has loaded",
                                     "functions list --node db2:7000"}},
                       .action = &ListLibraries,
                       .read_only = true},
                      WithDryRun(DeleteLibraryCommand()),
                      {.name = "diff",
                       .summary = "Find nodes whose libraries differ (exit code 1)",
                       .examples = {{"Check a deployment", "functions diff"}},
                       .action = &DiffLibraries,
                       .read_only = true}},
  }};
}

}  // namespace slotmesh::admin
