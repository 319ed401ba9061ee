#include "node/commands/connection/client_filter.h"

#include <limits>

#include "node/acl/user.h"
#include "node/commands/connection/client_line.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kFlagLetters = "OSMPxbtRBdcuAUreTIiEN";
constexpr std::string_view kCapabilityLetters = "r";
using Known = ClientFilter::Known;

struct TypeName {
  std::string_view name;
  ClientType type;
};
constexpr TypeName kTypeNames[] = {
    {"normal", ClientType::kNormal},   {"replica", ClientType::kReplica},
    {"slave", ClientType::kReplica},   {"pubsub", ClientType::kPubSub},
    {"primary", ClientType::kPrimary}, {"master", ClientType::kPrimary},
};

std::optional<ClientType> TypeOf(std::string_view name) {
  for (const TypeName& entry : kTypeNames) {
    if (EqualsIgnoreCase(entry.name, name)) return entry.type;
  }
  return std::nullopt;
}

// Removes a "NOT-" from the option's front. False if it has none.
bool TakeNegation(std::string_view* option) {
  constexpr std::string_view kNot = "NOT-";
  if (!EqualsIgnoreCase(option->substr(0, kNot.size()), kNot)) return false;
  option->remove_prefix(kNot.size());
  return true;
}

// Adds the ids at the front of `words` to the set. The number of words that they took.
absl::StatusOr<size_t> ParseIds(Args words, std::optional<absl::flat_hash_set<uint64_t>>* ids) {
  if (!ids->has_value()) ids->emplace();
  size_t taken = 0;
  for (; taken < words.size(); ++taken) {
    const std::optional<int64_t> id = ParseInt64(words[taken]);
    if (!id.has_value()) break;
    if (*id < 1) return WireStatus("ERR client-id should be greater than 0");
    (*ids)->insert(static_cast<uint64_t>(*id));
  }
  return taken;
}

// `name` is what errors call the value.
absl::Status ParseSeconds(std::string_view word, std::string_view name,
                          std::optional<int64_t>* seconds) {
  *seconds = ParseInt64(word);
  if (!seconds->has_value()) {
    return WireStatus(StrCat("ERR ", name, " is not an integer or out of range"));
  }
  if (**seconds > 0) return absl::OkStatus();
  return WireStatus(StrCat("ERR ", name, " should be greater than 0"));
}

// `place`: "provided" for what clients must have, else the option's name in capitals.
absl::Status CheckLetters(std::string_view letters, std::string_view allowed, std::string_view what,
                          std::string_view place) {
  if (letters.find_first_not_of(allowed) == std::string_view::npos) return absl::OkStatus();
  return WireStatus(StrCat("ERR Unknown ", what, " found in the ", place, " filter: ", letters));
}

absl::Status ParseDatabaseFilter(std::string_view word, std::string_view option, int databases,
                                 std::optional<int>* database) {
  const std::optional<int64_t> number = ParseInt64(word);
  if (!number.has_value() || *number < std::numeric_limits<int>::min() ||
      *number > std::numeric_limits<int>::max()) {
    return WireStatus(StrCat("ERR ", option, " is not an integer or out of range"));
  }
  if (*number < 0 || *number >= databases) {
    return WireStatus(StrCat("ERR ", option, " number should be between 0 and ", databases - 1));
  }
  *database = static_cast<int>(*number);
  return absl::OkStatus();
}

// Traits that are any text. Null if the option is none of them.
std::optional<std::string_view>* TextTrait(std::string_view option, ClientTraits* traits) {
  struct Row {
    std::string_view option;
    std::optional<std::string_view> ClientTraits::*trait;
  };
  constexpr Row kRows[] = {
      {"ADDR", &ClientTraits::address},
      {"LADDR", &ClientTraits::local_address},
      {"IP", &ClientTraits::ip},
      {"NAME", &ClientTraits::name},
      {"LIB-NAME", &ClientTraits::lib_name},
      {"LIB-VER", &ClientTraits::lib_version},
  };
  for (const Row& row : kRows) {
    if (EqualsIgnoreCase(option, row.option)) return &(traits->*row.trait);
  }
  return nullptr;
}

// A trait with one value; the option comes without its "NOT-".
absl::Status ParseTrait(std::string_view option, std::string_view value, bool negated,
                        const Known& known, ClientTraits* traits) {
  if (std::optional<std::string_view>* text = TextTrait(option, traits)) {
    *text = value;
    return absl::OkStatus();
  }
  if (EqualsIgnoreCase(option, "TYPE")) {
    traits->type = TypeOf(value);
    if (traits->type.has_value()) return absl::OkStatus();
    return WireStatus(StrCat("ERR Unknown client type '", value, "'"));
  }
  if (EqualsIgnoreCase(option, "USER")) {
    traits->user = value;
    if (known.is_user(value)) return absl::OkStatus();
    return WireStatus(StrCat("ERR No such user '", value, "'"));
  }
  if (EqualsIgnoreCase(option, "FLAGS")) {
    traits->flags = value;
    return CheckLetters(value, kFlagLetters, "flags", negated ? "NOT-FLAGS" : "provided");
  }
  if (EqualsIgnoreCase(option, "CAPA")) {
    traits->capabilities = value;
    return CheckLetters(value, kCapabilityLetters, "capa", negated ? "NOT-CAPA" : "provided");
  }
  if (EqualsIgnoreCase(option, "DB")) {
    return ParseDatabaseFilter(value, negated ? "NOT-DB" : "DB", known.databases,
                               &traits->database);
  }
  return WireStatus(errors::kSyntax);
}

// One option with one value.
absl::Status ParseFilterOption(std::string_view option, std::string_view value, bool negated,
                               const Known& known, ClientFilter* filter) {
  if (negated) return ParseTrait(option, value, negated, known, &filter->unwanted);
  if (EqualsIgnoreCase(option, "SKIPME")) {
    filter->skip_me = EqualsIgnoreCase(value, "yes");
    if (*filter->skip_me || EqualsIgnoreCase(value, "no")) return absl::OkStatus();
    return WireStatus(errors::kSyntax);
  }
  if (EqualsIgnoreCase(option, "MAXAGE")) {
    return ParseSeconds(value, "maxage", &filter->min_age_seconds);
  }
  if (EqualsIgnoreCase(option, "IDLE")) {
    return ParseSeconds(value, "idle", &filter->min_idle_seconds);
  }
  return ParseTrait(option, value, negated, known, &filter->wanted);
}

ClientType TypeOf(const Client& client) {
  if (client.is_primary) return ClientType::kPrimary;
  if (client.is_replica) return ClientType::kReplica;
  return client.subscriptions != nullptr ? ClientType::kPubSub : ClientType::kNormal;
}

bool HasAll(std::string_view letters, std::string_view some) {
  return some.find_first_not_of(letters) == std::string_view::npos;
}

// How many traits a filter names, and how many of these the client has.
struct Tally {
  int named = 0;
  int held = 0;
};

Tally Compare(const ClientTraits& traits, const Client& client) {
  Tally tally;
  const auto add = [&](bool holds) {
    ++tally.named;
    tally.held += holds ? 1 : 0;
  };
  // A text that the client has not set is equal to none.
  const auto add_text = [&](const std::optional<std::string_view>& text, std::string_view own) {
    if (text.has_value()) add(!own.empty() && own == *text);
  };
  if (traits.ids.has_value()) add(traits.ids->contains(client.id()));
  if (traits.type.has_value()) add(*traits.type == TypeOf(client));
  if (traits.user.has_value()) add(client.user != nullptr && client.user->name() == *traits.user);
  add_text(traits.address, client.address);
  add_text(traits.local_address, client.local_address);
  add_text(traits.ip, IpOf(client.address));
  add_text(traits.name, client.name);
  if (traits.flags.has_value()) add(HasAll(ClientFlagLetters(client), *traits.flags));
  if (traits.capabilities.has_value()) {
    add(HasAll(ClientCapabilityLetters(client), *traits.capabilities));
  }
  add_text(traits.lib_name, client.lib_name);
  add_text(traits.lib_version, client.lib_version);
  if (traits.database.has_value()) add(*traits.database == client.ShownDatabase());
  return tally;
}

// The time since then is at least as long as the filter says, if it says so.
bool IsSince(int64_t then_ms, int64_t now_ms, const std::optional<int64_t>& seconds) {
  return !seconds.has_value() || (now_ms - then_ms) / kMillisPerSecond >= *seconds;
}

}  // namespace

absl::StatusOr<ClientFilter> ClientFilter::Parse(Args words, const Known& known) {
  ClientFilter filter;
  if (words.size() == 1) return WireStatus(errors::kSyntax);
  for (size_t i = 0; i < words.size();) {
    std::string_view option = words[i];
    const bool negated = TakeNegation(&option);
    if (EqualsIgnoreCase(option, "ID")) {
      ClientTraits& traits = negated ? filter.unwanted : filter.wanted;
      const absl::StatusOr<size_t> taken = ParseIds(words.subspan(i + 1), &traits.ids);
      if (!taken.ok()) return taken.status();
      i += 1 + *taken;
      continue;
    }
    if (i + 1 >= words.size()) return WireStatus(errors::kSyntax);
    const absl::Status status = ParseFilterOption(option, words[i + 1], negated, known, &filter);
    if (!status.ok()) return status;
    i += 2;
  }
  return filter;
}

bool ClientFilter::Matches(const Client& client, int64_t now_ms) const {
  if (!IsSince(client.created_ms, now_ms, min_age_seconds) ||
      !IsSince(client.last_interaction_ms, now_ms, min_idle_seconds)) {
    return false;
  }
  const Tally has = Compare(wanted, client);
  return has.held == has.named && Compare(unwanted, client).held == 0;
}

}  // namespace slotmesh::node
