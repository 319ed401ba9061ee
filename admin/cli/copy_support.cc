#include "admin/cli/copy_support.h"

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

#include "absl/strings/str_cat.h"
#include "admin/cli/progress.h"
#include "admin/resp/cause.h"
#include "admin/session/advice.h"
#include "admin/session/connect.h"
#include "node/resp/numbers.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// Prints the first warnings about keys, each once. The writers of a copy run on several threads.
std::function<void(const std::string&)> KeyWarner(const Invocation& cli) {
  constexpr size_t kShownMax = 10;
  struct Shown {
    std::mutex mutex;
    std::set<std::string> warnings;
  };
  return
      [err = cli.environment.err, shown = std::make_shared<Shown>()](const std::string& warning) {
        const std::lock_guard lock(shown->mutex);
        if (shown->warnings.size() > kShownMax || !shown->warnings.insert(warning).second) return;
        err(shown->warnings.size() > kShownMax ? "Further warnings about keys are left out.\n"
                                               : absl::StrCat("Warning: ", warning, "\n"));
      };
}

}  // namespace

void CopyLine::Show(const std::string& line) {
  const CliEnvironment& environment = cli_.environment;
  const absl::Duration interval =
      environment.out_terminal ? absl::Milliseconds(100) : absl::Seconds(10);
  const std::string phase = line.substr(0, line.find(' '));
  if (cli_.json || (phase == phase_ && environment.now() - shown_ < interval)) return;
  environment.out(environment.out_terminal ? RewriteLine(line, environment.width) : line + "\n");
  shown_ = environment.now();
  phase_ = phase;
}

void CopyLine::Close() {
  if (cli_.environment.out_terminal && !phase_.empty()) cli_.environment.out("\n");
  phase_.clear();
}

int FailCopy(const Invocation& cli, const absl::Status& error) {
  if (CauseOf(error) != Cause::kReadOnly) return cli.Fail(error);
  return cli.Fail(WithAdvice(absl::FailedPreconditionError(error.message()),
                             "The destination is a replica. Name its primary."));
}

int FailForIndexes(const Invocation& cli, const std::vector<std::string>& failures) {
  if (failures.empty()) return kExitOk;
  for (const std::string& failure : failures) cli.environment.err(PrintableText(failure) + "\n");
  cli.environment.err(absl::StrCat("slotmesh: the destination lacks ", failures.size(),
                                   " of the search indexes. That does not affect the keys.\n"));
  return kExitFailed;
}

absl::StatusOr<uint64_t> ParseRateLimit(const std::string& text) {
  const std::optional<uint64_t> bytes = text.empty() ? 0 : node::ParseMemory(text);
  if (bytes.has_value()) return *bytes;
  return absl::InvalidArgumentError(
      absl::StrCat("not a size: ", text, " (for example 50mb, which means bytes per second)"));
}

ConnectOptions ForCopy(ConnectOptions options) {
  options.rights = LayoutRights::kApplication;
  options.login.verify = true;
  return options;
}

absl::StatusOr<ClusterWriter::Environment> ClusterToFill(const Invocation& cli) {
  ASSIGN_OR_RETURN(const auto member, ChooseNode(ForCopy(cli.connect), cli.environment));
  ASSIGN_OR_RETURN(const auto open_member, ClientPorts(ForCopy(cli.connect)));
  return ClusterWriter::Environment{.member = member,
                                    .open = open_member,
                                    .now = cli.environment.now,
                                    .sleep = cli.environment.sleep,
                                    .warn = KeyWarner(cli)};
}

}  // namespace slotmesh::admin
