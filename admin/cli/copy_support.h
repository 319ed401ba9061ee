// The subcommands that copy keys use these helpers: import, export, restore and backup.
#ifndef SLOTMESH_ADMIN_CLI_COPY_SUPPORT_H_
#define SLOTMESH_ADMIN_CLI_COPY_SUPPORT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/cli/invocation.h"
#include "admin/writer/writer.h"

namespace slotmesh::admin {

// Shows progress. Rewrites one line on a terminal, and prints a line every ten seconds elsewhere.
// Shows nothing with JSON output.
class CopyLine {
 public:
  // Borrows `cli`.
  explicit CopyLine(const Invocation& cli) : cli_(cli) {}

  // Without a terminal, a line whose first word has changed is printed at once.
  void Show(const std::string& line);
  void Close();

 private:
  const Invocation& cli_;
  absl::Time shown_ = absl::InfinitePast();
  std::string phase_;  // The first word of the last line. Empty after Close().
};

// As Invocation::Fail(), with advice for a destination that is a replica.
int FailCopy(const Invocation& cli, const absl::Status& error);

// Ends a copy whose result is printed. Prints IndexReport::failures, and returns the exit code.
int FailForIndexes(const Invocation& cli, const std::vector<std::string>& failures);

// The bytes per second that --rate-limit gives. 0, which means no limit, for an empty text.
absl::StatusOr<uint64_t> ParseRateLimit(const std::string& text);

// The cluster's options for a copy, which works on either kind of port.
ConnectOptions ForCopy(ConnectOptions options);

absl::StatusOr<ClusterWriter::Environment> ClusterToFill(const Invocation& cli);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_COPY_SUPPORT_H_
