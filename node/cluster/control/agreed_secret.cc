#include "node/cluster/control/agreed_secret.h"

#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "node/cluster/control/node_record.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kRequired = "required yes";
constexpr std::string_view kNotRequired = "required no";
constexpr std::string_view kPinned = "pinned";

class DiskSecretFile : public SecretFile {
 public:
  DiskSecretFile(ledger::LogDisk& folder, std::string name)
      : folder_(folder), name_(std::move(name)) {}

  absl::StatusOr<AgreedSecret> Load() override {
    const absl::StatusOr<std::string> text = folder_.Read(name_);
    if (absl::IsNotFound(text.status())) return AgreedSecret();
    if (!text.ok()) return text.status();
    absl::StatusOr<AgreedSecret> secret = DecodeSecretFile(*text);
    if (secret.ok()) return secret;
    return absl::DataLossError(
        StrCat(name_, " in ", folder_.name(), ": ", ToStd(secret.status().message()),
               ". Copy that file from another member of the cluster. For a node that is alone, "
               "remove it."));
  }

  absl::Status Save(const AgreedSecret& secret) override {
    return ReplaceDiskFile(folder_, name_, EncodeSecretFile(secret));
  }

 private:
  ledger::LogDisk& folder_;
  std::string name_;
};

}  // namespace

std::string EncodeSecretFile(const AgreedSecret& secret) {
  const std::string_view unrequired = secret.pinned ? kPinned : kNotRequired;
  return StrCat(secret.secret, "\n", secret.required ? kRequired : unrequired, "\n");
}

absl::StatusOr<AgreedSecret> DecodeSecretFile(std::string_view text) {
  const std::vector<std::string> lines = absl::StrSplit(ToAbsl(text), '\n');
  const bool whole = lines.size() == 3 && lines[2].empty();
  if (!whole || (lines[1] != kRequired && lines[1] != kNotRequired && lines[1] != kPinned)) {
    return absl::InvalidArgumentError("the file is damaged");
  }
  AgreedSecret secret{lines[0], lines[1] == kRequired, lines[1] == kPinned};
  if ((secret.required || secret.pinned) && secret.secret.empty()) {
    return absl::InvalidArgumentError("the secret is missing");
  }
  return secret;
}

std::unique_ptr<SecretFile> MakeSecretFile(ledger::LogDisk& folder, std::string name) {
  return std::make_unique<DiskSecretFile>(folder, std::move(name));
}

}  // namespace slotmesh::node
