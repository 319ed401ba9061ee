// Gathers a report from the members of a ClusterClient, and shows the progress and the gaps.
//
// A member that fails keeps its error, and the others are still asked. Calls block. Borrows `cli`.
#ifndef SLOTMESH_ADMIN_CLI_LOAD_MEMBER_PORTS_H_
#define SLOTMESH_ADMIN_CLI_LOAD_MEMBER_PORTS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "admin/cli/invocation.h"
#include "admin/cli/syntax/subcommand.h"
#include "admin/load/reports.h"
#include "admin/session/cluster_client.h"
#include "admin/view/json_output.h"

namespace slotmesh::admin {

class MemberPorts {
 public:
  // At most this many members work on a question at a time.
  static constexpr size_t kAskedAtOnceMax = 32;

  enum class Choice : uint8_t { kAll, kPrimariesWithData };

  struct Member {
    // An error reply becomes an error.
    absl::StatusOr<node::ReplyValue> Ask(const std::vector<std::string>& words) const;
    // `words` follow SERVERLOAD.
    template <typename Report>
    absl::Status AskFor(std::vector<std::string> words, Report* report) {
      words.insert(words.begin(), "SERVERLOAD");
      const absl::StatusOr<node::ReplyValue> reply = Ask(words);
      if (!reply.ok()) return reply.status();
      std::optional<Report> decoded = DecodeReport<Report>(reply->text);
      if (!decoded.has_value()) return absl::DataLossError(name + ": its report is malformed");
      *report = *std::move(decoded);
      return absl::OkStatus();
    }

    wire::Node node;
    std::string name;  // Its address.
    const ClusterClient* cluster = nullptr;
    absl::Status fault;
  };

  MemberPorts(const Invocation& cli, Choice choice)
      : cli_(cli), choice_(choice), begin_(cli.environment.now()) {}

  // Call before Find().
  void LimitWait(absl::Duration timeout) { wait_max_ = timeout; }
  // Learns the members. A later call keeps the connections that work, and forgets the errors.
  absl::Status Find();
  const wire::ClusterStatus& status() const { return cluster_->status(); }
  const std::vector<Member>& members() const { return members_; }  // By address.

  // Calls `ask` on several threads, for each member without an error, with its index.
  void ForEach(absl::FunctionRef<absl::Status(Member&, size_t)> ask);
  // The same. If that takes a while, it shows how many members have answered.
  void ForEachWithProgress(absl::FunctionRef<absl::Status(Member&, size_t)> ask);

  // Shows a line on standard error if the command has taken a while.
  void ShowProgress(const std::string& line);
  // A list of the members with an error.
  Json MissingJson() const;
  // Prints the result, and a warning for each member that is missing from it. Fails instead if all
  // are. Returns the exit code.
  int Finish(const std::string& text, Json json);

 private:
  bool IsChosen(const wire::Node& node) const;
  void ClearProgress();

  const Invocation& cli_;
  const Choice choice_;
  const absl::Time begin_;
  absl::Duration wait_max_ = absl::InfiniteDuration();
  std::optional<ClusterClient> cluster_;
  std::vector<Member> members_;
  absl::Time progress_shown_ = absl::InfinitePast();
};

// The option --count of a list.
Option RowsOption(int* count, int max);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_LOAD_MEMBER_PORTS_H_
