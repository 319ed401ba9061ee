#include "admin/setup/cluster_folder.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "admin/setup/alert_rules.h"
#include "admin/setup/certificates.h"
#include "admin/setup/document.h"
#include "node/resp/split_args.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/base/text_file.h"
#include "slots/base/text_lines.h"
#include "slots/crc16.h"

namespace slotmesh::admin::setup {
namespace {

constexpr char kInventoryFile[] = "cluster.json";

std::string YamlQuoted(const std::string& text) {
  return StrCat("'", absl::StrReplaceAll(text, {{"'", "''"}}), "'");
}

// Keeps only the PEM blocks whose label ends in `label`, so that a combined file cannot pass its
// key on as part of a certificate.
absl::StatusOr<std::string> ReadPem(const std::string& path, std::string_view label) {
  constexpr size_t kKilobytesMax = 1024;
  const absl::StatusOr<std::string> text = ReadSmallFile(path, kKilobytesMax);
  if (!text.ok())
    return absl::InvalidArgumentError(StrCat("cannot use ", path, ": ", text.status().message()));
  std::string blocks;
  bool inside = false;
  for (const std::string_view untrimmed : TextLines(*text)) {
    const std::string_view line = ToStd(absl::StripAsciiWhitespace(ToAbsl(untrimmed)));
    inside |= line.starts_with("-----BEGIN ") && line.ends_with(StrCat(label, "-----"));
    if (inside && !line.empty()) blocks += StrCat(line, "\n");
    inside &= !line.starts_with("-----END ");
  }
  if (!blocks.empty()) return blocks;
  return absl::InvalidArgumentError(StrCat(path, " has no ", label, " in PEM form"));
}

// Also checks a pair that the inventory has already, because the CA may have changed.
absl::Status TakePair(const std::string& stem, const std::string& ca, const std::string& address,
                      absl::Time now, KeyPair* pair) {
  if (pair->certificate().empty()) {
    ASSIGN_OR_RETURN(*pair->mutable_certificate(), ReadPem(stem + ".crt", "CERTIFICATE"));
    ASSIGN_OR_RETURN(*pair->mutable_key(), ReadPem(stem + ".key", "PRIVATE KEY"));
  }
  const absl::Status fit = CheckKeyPair(*pair, ca, address, now);
  if (fit.ok()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      StrCat("cannot use ", stem, ".crt with its key and ca.crt: ", fit.message()));
}

// The first line of a generated file has the checksum of the rest, so that an edit shows.
std::string WithChecksumLine(std::string_view text) {
  return StrCat("# slotmesh init updates this file until you edit it. Checksum: ",
                slots::Crc16(text), "-", text.size(), "\n", text);
}

absl::Status WriteUnlessEdited(const std::string& path, std::string_view text) {
  std::error_code ignored;
  if (std::filesystem::exists(path, ignored)) {
    const std::string old = ReadSmallFile(path).value_or("");
    if (old != WithChecksumLine(old.substr(old.find('\n') + 1))) return absl::OkStatus();
  }
  return WritePrivateFile(path, WithChecksumLine(text));
}

// True for an unedited prometheus.yml of version 0.2.0, which has the targets and no checksum.
bool HasOnlyStaticTargets(absl::string_view text, const std::string& job) {
  if (!absl::ConsumePrefix(&text, job + "    static_configs:\n      - targets:\n")) return false;
  const std::vector<absl::string_view> lines = absl::StrSplit(text, '\n', absl::SkipEmpty());
  return std::ranges::all_of(
      lines, [](absl::string_view line) { return absl::StartsWith(line, "          - '"); });
}

}  // namespace

bool ClusterFolder::HasInventory() const {
  const absl::StatusOr<std::string> text = ReadIfPresent(File(kInventoryFile));
  return !text.ok() || !text->empty();
}

absl::StatusOr<Inventory> ClusterFolder::ReadInventory() const {
  ASSIGN_OR_RETURN(const Document document,
                   ReadDocument(File(kInventoryFile), Document::kInventory));
  if (!document.inventory().hosts().empty()) return document.inventory();
  return absl::InvalidArgumentError(File(kInventoryFile) + " lists no host");
}

absl::Status ClusterFolder::Write(const Inventory& inventory, const Passwords& passwords,
                                  const std::string& ca_key) const {
  RETURN_IF_ERROR(MakePrivateFolder(path_));
  for (const auto& [user, password] : passwords)
    RETURN_IF_ERROR(WritePrivateFile(File(user + ".password"), password + "\n"));
  if (!ca_key.empty()) RETURN_IF_ERROR(WritePrivateFile(File("ca.key"), ca_key));
  Document document;
  *document.mutable_inventory() = inventory;
  RETURN_IF_ERROR(WritePrivateFile(File(kInventoryFile), EncodeDocument(document)));
  for (const Host& host : inventory.hosts()) {
    *document.mutable_bundle() = BundleFor(inventory, host);
    RETURN_IF_ERROR(WritePrivateFile(BundleFile(host), EncodeDocument(document)));
  }
  RETURN_IF_ERROR(WritePrivateFile(File("ca.crt"), inventory.cluster().ca()));
  RETURN_IF_ERROR(
      WritePrivateFile(File("operator.crt"), inventory.operator_identity().certificate()));
  return WritePrivateFile(File("operator.key"), inventory.operator_identity().key());
}

std::string ClusterFolder::ProfileText(const Inventory& inventory) const {
  std::string text = "# slotmesh init has written this profile, and may write it again.\nnode";
  for (const Host& host : inventory.hosts())
    text += " " + JoinHostPort(host.address(), inventory.cluster().port());
  text += "\nuser admin\ntls yes\n";
  for (const auto& [option, file] :
       {std::pair("password-file", "admin.password"), std::pair("tls-ca", "ca.crt"),
        std::pair("tls-cert", "operator.crt"), std::pair("tls-key", "operator.key")}) {
    text += StrCat(option, " ", node::QuoteArg(File(file)), "\n");
  }
  return StrCat(text, "folder ", node::QuoteArg(path_.string()), "\n");
}

// The alerts report a node that has never answered only if its job's name contains "slotmesh".
absl::StatusOr<std::string> ClusterFolder::WritePrometheusFiles(
    const Inventory& inventory, const std::vector<HostPort>& targets) const {
  std::string listed = "# slotmesh init replaces this file.\n- targets:\n";
  for (const HostPort& target : targets)
    listed += StrCat("    - ", YamlQuoted(JoinHostPort(target.host, target.port)), "\n");
  RETURN_IF_ERROR(WritePrivateFile(File("targets.yml"), listed));
  RETURN_IF_ERROR(WriteUnlessEdited(File("alerts.yml"), kAlertRules));

  const std::string job = absl::StrReplaceAll(R"(scrape_configs:
  - job_name: slotmesh-NAME
    scrape_interval: 15s
    scheme: https
    tls_config: {ca_file: ca.crt}
    basic_auth: {username: prometheus, password_file: prometheus.password}
)",
                                              {{"NAME", inventory.cluster().name()}});
  const std::string path = File("prometheus.yml");
  constexpr char kDiscovery[] = "    file_sd_configs: [{files: [targets.yml]}]\n";
  std::error_code ignored;
  if (HasOnlyStaticTargets(ReadSmallFile(path).value_or(""), job))
    std::filesystem::remove(path, ignored);
  RETURN_IF_ERROR(WriteUnlessEdited(path, StrCat("rule_files: [alerts.yml]\n", job, kDiscovery)));
  if (absl::StrContains(ReadSmallFile(path).value_or(""), "targets.yml")) return "";
  return StrCat(
      path,
      " was edited, and stays as it is. To follow the nodes, replace its static_configs by:\n",
      kDiscovery);
}

absl::Status TakeMissingCertificates(const std::filesystem::path& folder, absl::Time now,
                                     Inventory* inventory) {
  ASSIGN_OR_RETURN(const std::string ca, ReadPem(folder / "ca.crt", "CERTIFICATE"));
  inventory->mutable_cluster()->set_ca(ca);
  inventory->set_brought_certificates(true);
  for (Host& host : *inventory->mutable_hosts())
    RETURN_IF_ERROR(
        TakePair(folder / host.name(), ca, host.address(), now, host.mutable_identity()));
  return TakePair(folder / "operator", ca, /*address=*/"", now,
                  inventory->mutable_operator_identity());
}

}  // namespace slotmesh::admin::setup
