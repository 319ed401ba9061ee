// The secret that the members of a cluster have agreed on, as a node keeps it.
//
// The file is text: a line with the secret, so that it serves as `slotmesh --secret-file`, and a
// line that says whether it is required or pinned. It is readable by its owner alone, and replaced
// whole. A damaged file is data loss, naming the file and what to do.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_AGREED_SECRET_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_AGREED_SECRET_H_

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "slots/ledger/log_disk.h"

namespace slotmesh::node {

struct AgreedSecret {
  std::string secret;     // Empty: there is none.
  bool required = false;  // Callers of the bus have to prove it.
  // The secret is not required yet, but no other one may replace it (secret_agreement.h).
  bool pinned = false;
  friend bool operator==(const AgreedSecret&, const AgreedSecret&) = default;
};

std::string EncodeSecretFile(const AgreedSecret& secret);
absl::StatusOr<AgreedSecret> DecodeSecretFile(std::string_view text);

class SecretFile {
 public:
  virtual ~SecretFile() = default;
  // No secret if there is no file.
  virtual absl::StatusOr<AgreedSecret> Load() = 0;
  // Syncs the file.
  virtual absl::Status Save(const AgreedSecret& secret) = 0;
};

// Borrows `folder`, which must make files that only their owner can read.
std::unique_ptr<SecretFile> MakeSecretFile(ledger::LogDisk& folder, std::string name);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_AGREED_SECRET_H_
