#include "admin/cli/load/member_ports.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <future>

#include "absl/strings/str_cat.h"
#include "admin/cli/progress.h"
#include "admin/cli/table.h"
#include "admin/resp/cause.h"
#include "admin/resp/fan_out.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

absl::StatusOr<node::ReplyValue> MemberPorts::Member::Ask(
    const std::vector<std::string>& words) const {
  absl::StatusOr<node::ReplyValue> reply = cluster->Ask(node, words);
  if (CauseOf(reply.status()) != Cause::kUnknownCommand) return reply;
  return absl::FailedPreconditionError(
      absl::StrCat(name, " lacks ", words[0], ". It runs an older release, or has renamed it"));
}

bool MemberPorts::IsChosen(const wire::Node& node) const {
  return ClientPort(node) != 0 &&
         (choice_ == Choice::kAll || OwnsData(node) || status().standalone());
}

absl::Status MemberPorts::Find() {
  if (!cluster_.has_value() || !cluster_->Refresh().ok()) {
    ASSIGN_OR_RETURN(auto cluster, ClusterClient::OpenAnyNode(cli_.connect, cli_.environment));
    cluster_.emplace(std::move(cluster)).LimitWait(wait_max_);
  }
  members_.clear();
  for (const wire::Node* node : cluster_->Members(std::bind_front(&MemberPorts::IsChosen, this))) {
    Member& member = members_.emplace_back(Member{*node, AddressText(*node), &*cluster_});
    if (HealthOf(*node) == NodeHealth::kFailed || HealthOf(*node) == NodeHealth::kUnreachable)
      member.fault = absl::UnavailableError(absl::StrCat(member.name, " is down"));
  }
  if (members_.empty()) return absl::FailedPreconditionError("no member owns a slot");
  return absl::OkStatus();
}

void MemberPorts::ForEach(absl::FunctionRef<absl::Status(Member&, size_t)> ask) {
  const auto ask_one = [&](const Member& member) {
    const size_t i = &member - members_.data();
    return member.fault.ok() ? ask(members_[i], i) : member.fault;
  };
  const std::vector<absl::Status> faults = FanOut(members_, ask_one, kAskedAtOnceMax);
  for (size_t i = 0; i < faults.size(); ++i) members_[i].fault = faults[i];
}

void MemberPorts::ForEachWithProgress(absl::FunctionRef<absl::Status(Member&, size_t)> ask) {
  std::atomic<size_t> answered = 0;
  std::future<void> done = std::async(std::launch::async, [&] {
    ForEach([&](Member& member, size_t i) {
      absl::Status asked = ask(member, i);
      if (asked.ok()) ++answered;
      return asked;
    });
  });
  while (done.wait_for(std::chrono::milliseconds(100)) == std::future_status::timeout)
    ShowProgress(absl::StrCat("asking the nodes: ", answered.load(), " of ", members_.size()));
  ClearProgress();
}

void MemberPorts::ClearProgress() {
  const CliEnvironment& environment = cli_.environment;
  if (environment.out_terminal && !cli_.json && progress_shown_ > begin_)
    environment.err(RewriteLine("", environment.width));
}

void MemberPorts::ShowProgress(const std::string& line) {
  const CliEnvironment& environment = cli_.environment;
  const bool rewrites = environment.out_terminal && !cli_.json;
  const absl::Duration every = rewrites ? absl::Milliseconds(200) : absl::Seconds(1);
  if (environment.now() - std::max(begin_, progress_shown_) < every) return;
  progress_shown_ = environment.now();
  environment.err(rewrites ? RewriteLine(line, environment.width) : line + "\n");
}

Json MemberPorts::MissingJson() const {
  Json missing = Json::array();
  for (const Member& member : members_) {
    if (!member.fault.ok())
      missing.push_back({{"node", member.name}, {"error", std::string(member.fault.message())}});
  }
  return missing;
}

int MemberPorts::Finish(const std::string& text, Json json) {
  const CliEnvironment& environment = cli_.environment;
  ClearProgress();
  const size_t missing = (json["missing"] = MissingJson()).size();
  if (missing == members_.size()) return cli_.Fail(members_.front().fault);
  environment.out(cli_.json ? Dump(json) : text);
  for (const Member& member : members_) {
    if (member.fault.ok()) continue;
    environment.err(Wrapped(absl::StrCat("slotmesh: left out, because ",
                                         PrintableText(ToStd(member.fault.message())), "\n"),
                            environment.width));
  }
  return missing == 0 ? kExitOk : kExitFailed;
}

Option RowsOption(int* count, int max) {
  return {.name = "--count",
          .value = count,
          .help = "The number of rows",
          .range = Option::Range{1, static_cast<double>(max)},
          .shows_default = true};
}

}  // namespace slotmesh::admin
