#include "node/cluster/driver/nodes_conf_text.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "node/config/seed_address.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"
#include "slots/base/text_lines.h"

namespace slotmesh::node {
namespace {

constexpr int64_t kPortMax = 65535;

bool IsBinary(char c) {
  return static_cast<unsigned char>(c) < ' ' && !absl::ascii_isspace(static_cast<unsigned char>(c));
}

std::optional<uint16_t> ParsePort(std::string_view text) {
  const std::optional<int64_t> port = ParseInt64(text);
  if (!port.has_value() || *port < 0 || *port > kPortMax) return std::nullopt;
  return static_cast<uint16_t>(*port);
}

// Empty text stays empty. An IPv6 address may have brackets.
std::optional<std::string> ParseOptionalHost(std::string_view text) {
  if (text.empty()) return std::string();
  const bool bare_v6 = text.contains(':') && !text.starts_with('[');
  return ParseHost(bare_v6 ? StrCat("[", text, "]") : std::string(text));
}

// <ip>:<port>[@<bus port>][,<hostname>[,<fields>]]. Files of Redis 3 have no bus port.
std::optional<ListedAddress> ParseAddress(std::string_view word) {
  const std::vector<absl::string_view> parts =
      absl::StrSplit(ToAbsl(word), absl::MaxSplits(',', 2));
  const std::string_view ports = ToStd(parts[0]);
  const size_t at = ports.find('@');
  const std::string_view endpoint = ports.substr(0, at);
  const size_t colon = endpoint.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const std::optional<std::string> ip = ParseOptionalHost(endpoint.substr(0, colon));
  const std::optional<uint16_t> port = ParsePort(endpoint.substr(colon + 1));
  const std::optional<std::string> hostname =
      ParseOptionalHost(parts.size() > 1 ? ToStd(parts[1]) : "");
  if (!ip.has_value() || !port.has_value() || !hostname.has_value()) return std::nullopt;
  const std::optional<uint16_t> bus_port = at == std::string_view::npos
                                               ? ParsePort(StrCat(*port + kSeedBusPortOffset))
                                               : ParsePort(ports.substr(at + 1));
  if (!bus_port.has_value()) return std::nullopt;
  return ListedAddress{*ip, *port, *bus_port, *hostname};
}

// Returns the reason why the line is skipped, or an empty text.
std::string_view ParseLine(std::string_view line, ListedNodes* nodes) {
  const std::vector<absl::string_view> words =
      absl::StrSplit(ToAbsl(line), absl::ByAnyChar(" \t\r\v\f"), absl::SkipEmpty());
  if (words.empty() || words[0] == "vars" || words[0][0] == '#') return "";
  const std::optional<slots::NodeId> id = slots::NodeId::FromHex(ToStd(words[0]));
  if (!id.has_value() || id->is_zero()) {
    return "it does not start with a node id of 40 hexadecimal digits";
  }
  std::optional<ListedAddress> address;
  if (words.size() > 1) address = ParseAddress(ToStd(words[1]));
  if (!address.has_value()) return "the second word is not ip:port@busport[,hostname]";
  if (nodes->size() >= kListedNodesMax) return "the file lists too many nodes";
  if (!nodes->emplace(*id, *std::move(address)).second) return "an earlier line has the same id";
  return "";
}

// Omits a value that would break the line into other words or fields.
void AppendField(std::string_view name, std::string_view value, std::string* text) {
  const bool plain = std::all_of(value.begin(), value.end(), [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) ||
           std::string_view("-._:/").contains(c);
  });
  if (plain && !value.empty()) *text += StrCat(",", name, "=", value);
}

void AppendAddress(const NodesConfContent& content, const slots::NodeInfo& node,
                   const slots::ShardInfo* shard, std::string* text) {
  ListedAddress address{node.ip, content.tls_first ? node.tls_port : node.port, node.bus_port,
                        node.hostname};
  if (content.addresses != nullptr && node.id != content.self.id) {
    const auto listed = content.addresses->find(node.id);
    if (listed != content.addresses->end()) address = listed->second;
  }
  absl::StrAppend(text, address.ip, ":", address.port, "@", address.bus_port, ",",
                  address.hostname);
  AppendField("availability-zone", node.zone, text);
  const slots::AnnouncedPorts& ports = node.for_clients;
  if (ports.tls_port != 0) absl::StrAppend(text, ",client-tls-port=", ports.tls_port);
  if (ports.port != 0) absl::StrAppend(text, ",client-tcp-port=", ports.port);
  AppendField("client-ipv6", node.labels.client_ipv6, text);
  AppendField("client-ipv4", node.labels.client_ipv4, text);
  absl::StrAppend(text, content.tls_first ? ",tcp-port=" : ",tls-port=",
                  content.tls_first ? node.port : node.tls_port);
  AppendField("nodename", node.labels.human_name, text);
  if (shard != nullptr) AppendField("shard-id", shard->id.ToHex(), text);
}

void AppendOpenSlots(const NodesConfContent& content, const slots::ShardInfo& shard,
                     std::string* text) {
  for (const ledger::OpenedSlot& open : content.opened) {
    if (open.shard != shard.id) continue;
    const bool migrating = !open.migrating_to.is_zero();
    slots::NodeId other = migrating ? open.migrating_to : open.importing_from;
    if (const slots::ShardInfo* its = content.map.ShardOf(other)) other = its->primary;
    absl::StrAppend(text, " [", open.slot, migrating ? "->-" : "-<-", other.ToHex(), "]");
  }
}

// The times of the last ping and pong are 0, so that the text changes only with the cluster.
void AppendLine(const NodesConfContent& content, const slots::NodeInfo& node, std::string* text) {
  const slots::ShardInfo* shard = content.map.ShardOf(node.id);
  const bool myself = node.id == content.self.id;
  const bool primary = shard == nullptr || shard->primary == node.id;
  const bool follows = !primary && !shard->primary.is_zero();
  const bool failed = std::binary_search(content.failed.begin(), content.failed.end(), node.id);
  absl::StrAppend(text, node.id.ToHex(), " ");
  AppendAddress(content, node, shard, text);
  absl::StrAppend(text, myself ? " myself," : " ", primary ? "master" : "slave",
                  failed ? ",fail" : "", node.labels.no_failover ? ",nofailover " : " ",
                  follows ? shard->primary.ToHex() : "-", " 0 0 ",
                  shard == nullptr ? 0 : shard->epoch, failed ? " disconnected" : " connected");
  if (primary && shard != nullptr) {
    for (const slots::SlotRange& range : shard->slots.HashSlots().Ranges()) {
      absl::StrAppend(text, " ", range.first);
      if (range.last != range.first) absl::StrAppend(text, "-", range.last);
    }
    if (myself) AppendOpenSlots(content, *shard, text);
  }
  text->push_back('\n');
}

}  // namespace

absl::StatusOr<ParsedNodesConf> ParseNodesConf(std::string_view text) {
  absl::Status encoding = CheckTextEncoding(text);
  if (!encoding.ok()) return encoding;
  if (std::any_of(text.begin(), text.end(), IsBinary)) {
    return absl::InvalidArgumentError("the file is not text");
  }
  ParsedNodesConf parsed;
  size_t number = 0;
  for (const std::string_view line : TextLines(text)) {
    ++number;
    const std::string_view problem = ParseLine(line, &parsed.nodes);
    if (!problem.empty() && parsed.problems.size() < kLineProblemsMax) {
      parsed.problems.push_back(StrCat("line ", number, ": ", problem));
    }
  }
  return parsed;
}

std::string FormatNodesConf(const NodesConfContent& content) {
  std::string text;
  if (content.map.FindNode(content.self.id) == nullptr) AppendLine(content, content.self, &text);
  for (const slots::NodeInfo& node : content.map.data().nodes) {
    AppendLine(content, node.id == content.self.id ? content.self : node, &text);
  }
  absl::StrAppend(&text, "vars currentEpoch ", content.map.data().current_epoch,
                  " lastVoteEpoch 0\n");
  return text;
}

}  // namespace slotmesh::node
