#include "admin/cli/load/member_ports.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <future>
#include <map>

#include "absl/strings/str_cat.h"
#include "admin/cli/progress.h"
#include "admin/cli/table.h"
#include "admin/resp/cause.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/blocked_node.h"
#include "admin/session/choose.h"
#include "admin/session/connect.h"
#include "node/threads/in_parallel.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

absl::StatusOr<node::ReplyValue> MemberPorts::Member::Ask(const std::vector<std::string>& words) {
  if (!client.has_value()) return fault;
  absl::StatusOr<node::ReplyValue> reply = client->Ask(words);
  if (!reply.ok()) return About(port, reply.status());
  if (!reply->is_error()) return reply;
  if (CauseOf(*reply) == Cause::kUnknownCommand) {
    return absl::FailedPreconditionError(
        absl::StrCat(name, " lacks ", words[0], ". It runs an older release, or has renamed it"));
  }
  return FromError(port, reply->text);
}

void MemberPorts::LimitWait(absl::Duration timeout) {
  options_.timeout_seconds = std::min(options_.timeout_seconds, absl::ToDoubleSeconds(timeout));
}

absl::Status MemberPorts::AskForStatus() {
  if (status_.standalone()) return absl::OkStatus();
  absl::StatusOr<wire::ClusterStatus> status = absl::UnavailableError("");
  if (session_.has_value()) status = session_->client->Status();
  if (!status.ok()) {
    session_.reset();
    auto session = ConnectEvenIfBlocked("", /*any_member=*/true, cli_.connect, cli_.environment);
    if (const std::optional<HostPort> alone = StandaloneNodeIn(session.status())) {
      status_.set_standalone(true);
      wire::Node& node = *status_.add_nodes();
      node.set_host(alone->host);
      cli_.connect.tls ? node.set_tls_port(alone->port) : node.set_port(alone->port);
      node.set_role("primary");
      return absl::OkStatus();
    }
    if (!session.ok()) return session.status();
    status = session_.emplace(*std::move(session)).client->Status();
  }
  if (!status.ok()) return status.status();
  status_ = *std::move(status);
  return absl::OkStatus();
}

absl::Status MemberPorts::Find() {
  absl::StatusOr<OpenConnection> open = ClientPorts(options_);
  if (!open.ok()) return open.status();
  open_ = *std::move(open);
  if (absl::Status asked = AskForStatus(); !asked.ok()) return asked;
  std::multimap<std::pair<std::string, uint32_t>, const wire::Node*> by_address;
  for (const wire::Node& node : status_.nodes()) {
    const bool chosen = choice_ == Choice::kAll || OwnsData(node) || status_.standalone();
    if (chosen && ClientPort(node) != 0)
      by_address.emplace(std::pair(node.host(), ClientPort(node)), &node);
  }
  if (by_address.empty()) return absl::FailedPreconditionError("no member owns a slot");
  std::vector<Member> before = std::exchange(members_, {});
  for (const auto& [address, node] : by_address) {
    Member& member = members_.emplace_back(Member{.node = *node, .name = AddressText(*node)});
    const absl::StatusOr<HostPort> port = ClientAddressOf(*node, member.name, options_);
    // The member that has answered is reached as the user named it, perhaps through a tunnel.
    const bool answered = node->myself() && session_->node.port != 0;
    member.port = answered ? session_->node : port.value_or(HostPort());
    if (!answered) member.fault = port.status();
    if (HealthOf(*node) == NodeHealth::kFailed || HealthOf(*node) == NodeHealth::kUnreachable)
      member.fault = absl::UnavailableError(absl::StrCat(member.name, " is down"));
    const auto known = std::ranges::find(before, member.name, &Member::name);
    if (known != before.end() && known->fault.ok() && known->client.has_value())
      member.client.emplace(*std::move(known->client));
  }
  return absl::OkStatus();
}

void MemberPorts::ForEach(absl::FunctionRef<absl::Status(Member&, size_t)> ask) {
  const auto ask_one = [&](size_t i) {
    Member& member = members_[i];
    if (member.fault.ok() && !member.client.has_value()) {
      absl::StatusOr<RespClient> client = open_(member.port);
      member.fault = client.status();
      if (client.ok()) member.client.emplace(*std::move(client));
    }
    if (member.fault.ok()) member.fault = ask(member, i);
  };
  node::InParallel(members_.size(), ask_one, kAskedAtOnceMax);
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
