#include "admin/session/profile.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "admin/session/connect.h"
#include "admin/session/node_url.h"
#include "node/resp/split_args.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/base/text_file.h"
#include "slots/base/text_lines.h"

namespace slotmesh::admin {
namespace {

constexpr std::array kProfileOptions = {"node",    "user",        "password", "password-file",
                                        "secret",  "secret-file", "tls",      "tls-cert",
                                        "tls-key", "tls-ca",      "folder"};
constexpr std::array kProfilePaths = {"password-file", "secret-file", "tls-cert",
                                      "tls-key",       "tls-ca",      "folder"};

absl::Status Unusable(std::string_view what, const std::string& path, const absl::Status& cause) {
  return absl::InvalidArgumentError(
      StrCat("cannot use the ", what, " ", path, ": ", ToStd(cause.message())));
}

std::filesystem::path ProfileFolder(const CliEnvironment& environment) {
  const std::filesystem::path home = environment.getenv("HOME").value_or("");
  const std::filesystem::path folder = environment.getenv("XDG_CONFIG_HOME").value_or("");
  return (folder.empty() ? home / ".config" : folder) / "slotmesh";
}

OptionValues ReadVariables(const CliEnvironment& environment) {
  OptionValues values;
  for (const char* option : kProfileOptions) {
    const std::string name = absl::StrReplaceAll(absl::AsciiStrToUpper(option), {{"-", "_"}});
    values[option] = environment.getenv(("SLOTMESH_" + name).c_str()).value_or("");
  }
  return values;
}

// A secret and its file count as one option, so that a weaker source cannot supply the other form.
void FillOptions(OptionValues values, ConnectOptions* options) {
  if (options->stored_node.empty() && !SplitNodes(values["node"]).empty()) {
    options->stored_node = values["node"];
    if (!options->node_given) options->node = options->stored_node;
    options->node_given = true;
  }
  if (options->login.password.empty() && options->password_file.empty()) {
    options->login.password = values["password"];
    options->password_file = values["password-file"];
  }
  if (options->secret.empty() && options->secret_file.empty()) {
    options->secret = values["secret"];
    options->secret_file = values["secret-file"];
  }
  for (const auto& [name, value] :
       {std::pair("user", &options->login.user),
        std::pair("tls-cert", &options->tls_certificate_file),
        std::pair("tls-key", &options->tls_key_file), std::pair("tls-ca", &options->tls_ca_file),
        std::pair("folder", &options->cluster_folder)}) {
    if (value->empty()) *value = values[name];
  }
}

absl::Status ReadUrls(const std::vector<std::string*>& names, ConnectOptions* options) {
  ASSIGN_OR_RETURN(const UrlAccess access, ReplaceUrls(names));
  FillOptions({{"user", access.user}, {"password", access.password}}, options);
  options->tls = options->tls || access.tls;
  return absl::OkStatus();
}

absl::Status ReadPassword(ConnectOptions* options) {
  if (!options->login.password.empty() || options->password_file.empty()) return absl::OkStatus();
  const absl::StatusOr<std::string> line = ReadFirstLine(options->password_file);
  if (!line.ok()) return Unusable("password file", options->password_file, line.status());
  options->login.password = *line;
  if (!line->empty()) return absl::OkStatus();
  return Unusable("password file", options->password_file,
                  absl::InvalidArgumentError("its first line is empty"));
}

// White space may belong to a password, so only a refusal mentions it.
void AdviseOnOuterSpace(const std::string& origin, ClientLogin* login) {
  if (!HasOuterSpace(login->password)) return;
  login->advice = StrCat("The password", origin,
                         absl::ascii_isspace(login->password.back()) ? " ends" : " begins",
                         " with white space, which counts as part of it");
}

}  // namespace

bool HasOuterSpace(std::string_view password) {
  return absl::StripAsciiWhitespace(ToAbsl(password)).size() != password.size();
}

absl::StatusOr<OptionValues> ParseProfile(std::string_view text) {
  OptionValues values;
  int number = 0;
  for (const std::string_view untrimmed : TextLines(text)) {
    ++number;
    const std::string_view line = ToStd(absl::StripAsciiWhitespace(ToAbsl(untrimmed)));
    if (line.empty() || line.starts_with('#')) continue;
    const std::optional<std::vector<std::string>> words = node::SplitArgs(line);
    const bool known = words.has_value() && words->size() > 1 &&
                       std::ranges::contains(kProfileOptions, words->front());
    if (!known || (words->size() > 2 && words->front() != "node")) {
      return absl::InvalidArgumentError(
          StrCat("line ", number,
                 " is not an option and one value. Quote a value that has spaces. "
                 "The options are ",
                 absl::StrJoin(kProfileOptions, ", ")));
    }
    values[words->front()] = absl::StrJoin(words->begin() + 1, words->end(), ",");
  }
  return values;
}

std::vector<std::string> ProfileNames(const CliEnvironment& environment) {
  std::vector<std::string> names;
  std::error_code no_folder;
  for (const auto& file :
       std::filesystem::directory_iterator(ProfileFolder(environment), no_folder)) {
    if (file.path().extension() == ".conf") names.push_back(file.path().stem());
  }
  return names;
}

std::string ProfilePath(const std::string& name, const CliEnvironment& environment) {
  return ProfileFolder(environment) / (name + ".conf");
}

std::string ClusterIdPath(const std::string& name, const CliEnvironment& environment) {
  return ProfileFolder(environment) / (name + ".cluster-id");
}

std::string ProfileInUse(const std::string& typed, const CliEnvironment& environment) {
  return typed.empty() ? environment.getenv("SLOTMESH_PROFILE").value_or("") : typed;
}

absl::StatusOr<OptionValues> ReadProfile(const std::string& name,
                                         const CliEnvironment& environment) {
  if (name.empty()) return OptionValues();
  const std::filesystem::path home = environment.getenv("HOME").value_or("");
  const std::filesystem::path path = ProfilePath(name, environment);
  const absl::StatusOr<std::string> text = ReadSmallFile(path);
  absl::StatusOr<OptionValues> values = text.ok() ? ParseProfile(*text) : text.status();
  if (!values.ok()) return Unusable("profile", path, values.status());
  for (const char* option : kProfilePaths) {
    std::string& file = (*values)[option];
    if (file.empty()) continue;
    file = file.starts_with("~/") ? home / file.substr(2) : path.parent_path() / file;
  }
  return values;
}

absl::Status CompleteOptions(const std::string& profile, const CliEnvironment& environment,
                             ConnectOptions* options,
                             const std::vector<std::string*>& typed_nodes) {
  options->typed_profile = profile;
  options->sleep = environment.sleep;
  RETURN_IF_ERROR(ReadUrls(typed_nodes, options));
  const std::string name = ProfileInUse(profile, environment);
  ASSIGN_OR_RETURN(const OptionValues stored, ReadProfile(name, environment));
  std::array sources = {ReadVariables(environment), stored};
  if (!profile.empty()) std::swap(sources[0], sources[1]);
  const bool variable_names_node = profile.empty() && !SplitNodes(sources[0]["node"]).empty();
  if (stored.contains("node") && !options->node_given && !variable_names_node) {
    options->cluster_id_file = ClusterIdPath(name, environment);
    options->cluster_id = ReadFirstLine(options->cluster_id_file).value_or("");
  }
  std::string tls;
  for (OptionValues& source : sources) {
    if (tls.empty()) tls = source["tls"];
    FillOptions(std::move(source), options);
    RETURN_IF_ERROR(ReadUrls({&options->node, &options->stored_node}, options));
  }
  if (!options->tls && !tls.empty() && !absl::SimpleAtob(tls, &options->tls)) {
    return absl::InvalidArgumentError("SLOTMESH_TLS and a profile's tls take yes or no");
  }
  const std::string origin = options->login.password.empty() ? " in " + options->password_file : "";
  RETURN_IF_ERROR(ReadPassword(options));
  AdviseOnOuterSpace(origin, &options->login);
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
