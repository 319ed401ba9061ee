// One row per command: all that the server knows of it besides its code.
//
// Dispatch, COMMAND INFO/DOCS/GETKEYS, ACL, slot routing, replication and statistics read the row,
// never the name. Rows are constexpr; a family is an array of them, checked by
// static_assert(AllValid(kRows)).
#ifndef SLOTMESH_NODE_REGISTRY_COMMAND_SPEC_H_
#define SLOTMESH_NODE_REGISTRY_COMMAND_SPEC_H_

#include <array>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string_view>
#include <type_traits>
#include <vector>

#include "absl/types/span.h"
#include "node/acl/database_spec.h"
#include "node/resp/args.h"
#include "slots/base/bitmask.h"
#include "slots/key_spec.h"

namespace slotmesh::node {

class Client;
class CommandContext;
class SavedPart;
struct Argument;
struct PartRequest;

// REQUIRES: the dispatcher has checked arity, so args has at least as many words as the row says.
using Handler = void (*)(CommandContext& ctx, Args args);

// Saves the part of a large value that a request can change (node/engine/saved_part.h). Returns
// null if only a copy of the whole value can undo the request.
using SavePart = std::unique_ptr<SavedPart> (*)(const PartRequest& request);

// How many words a request has, its name (and for a subcommand the container's) included.
struct Arity {
  int value = 0;  // As COMMAND INFO shows it: n exactly, -n at least n.

  static constexpr Arity Exactly(int words) { return {words}; }
  static constexpr Arity AtLeast(int words) { return {-words}; }
  constexpr bool Accepts(size_t words) const {
    return value >= 0 ? words == static_cast<size_t>(value) : words >= static_cast<size_t>(-value);
  }
};

// Explicit bits; command_info.cc has the names that COMMAND INFO shows.
enum class Flag : uint64_t {
  kNone = 0,
  kWrite = 1u << 0,
  kReadOnly = 1u << 1,
  kDenyOom = 1u << 2,
  kAdmin = 1u << 3,
  kPubSub = 1u << 4,
  kNoScript = 1u << 5,
  kBlocking = 1u << 6,
  kLoading = 1u << 7,
  kStale = 1u << 8,
  kSkipMonitor = 1u << 9,
  kSkipCommandLog = 1u << 10,
  kAsking = 1u << 11,
  kFast = 1u << 12,
  kNoAuth = 1u << 13,
  kMayReplicate = 1u << 14,
  kSentinel = 1u << 15,
  kOnlySentinel = 1u << 16,
  kNoMandatoryKeys = 1u << 17,
  kProtected = 1u << 18,
  kNoAsyncLoading = 1u << 19,
  kNoMulti = 1u << 20,
  kAllowBusy = 1u << 21,
  kTouchesArbitraryKeys = 1u << 22,
  // How the dispatcher and the router treat it (not shown by COMMAND INFO).
  kTransactionControl = 1u << 23,  // Runs inside MULTI instead of being queued: EXEC, DISCARD, ...
  kMovesAcrossDatabases = 1u << 24,  // MOVE, and COPY with DB: TRYAGAIN in an open slot.
  kMigrate = 1u << 25,               // MIGRATE: served here when its slot is open.
  kShardPubSub = 1u << 26,
  kDeprecated = 1u << 27,         // Doc flag.
  kSysCmd = 1u << 28,             // Doc flag.
  kRunsTransaction = 1u << 29,    // EXEC: what the queued commands need, it needs.
  kWhileSubscribed = 1u << 30,    // A RESP2 client may run it though it has subscriptions.
  kModule = 1u << 31,             // A module's.
  kInternal = uint64_t{1} << 32,  // Exists only for connections with Client::internal.
  kAudited = uint64_t{1} << 33,   // An administrative change, which a cluster records as an event.
  // If it blocks, its end is reported to CommandAccounting::RecordBackgroundWork().
  kWorksInBackground = uint64_t{1} << 34,
  kScriptRunner = uint64_t{1} << 35,  // It runs a script or function. COMMAND INFO shows it.
};
std::true_type IsBitmask(Flag);

// The bits behind these are those of modules (AclCategories).
enum class Acl : uint64_t {
  kNone = 0,
  kKeyspace = 1u << 0,
  kRead = 1u << 1,
  kWrite = 1u << 2,
  kSet = 1u << 3,
  kSortedSet = 1u << 4,
  kList = 1u << 5,
  kHash = 1u << 6,
  kString = 1u << 7,
  kBitmap = 1u << 8,
  kHyperLogLog = 1u << 9,
  kGeo = 1u << 10,
  kStream = 1u << 11,
  kPubSub = 1u << 12,
  kAdmin = 1u << 13,
  kFast = 1u << 14,
  kSlow = 1u << 15,
  kBlocking = 1u << 16,
  kDangerous = 1u << 17,
  kConnection = 1u << 18,
  kTransaction = 1u << 19,
  kScripting = 1u << 20,
  kArray = 1u << 21,
  kJson = 1u << 22,
  kBloom = 1u << 23,
  kCuckoo = 1u << 24,
  kCms = 1u << 25,
  kTopK = 1u << 26,
  kTDigest = 1u << 27,
  kSearch = 1u << 28,
  kTimeSeries = 1u << 29,
};
std::true_type IsBitmask(Acl);
constexpr Acl BitOf(size_t category) { return static_cast<Acl>(uint64_t{1} << category); }

// The categories of the commands of extension types (node/types/extension_type.h).
inline constexpr Acl kExtensionCategories = Acl::kJson | Acl::kBloom | Acl::kCuckoo | Acl::kCms |
                                            Acl::kTopK | Acl::kTDigest | Acl::kSearch |
                                            Acl::kTimeSeries;

// A short list inside a row. A module's row borrows a list of any length instead.
template <typename T, size_t kMax>
class RowList {
 public:
  constexpr RowList() = default;
  constexpr RowList(std::initializer_list<T> items) {
    for (const T& item : items) items_[size_++] = item;  // Too many items do not compile.
  }
  constexpr void Borrow(absl::Span<const T> items) {
    borrowed_ = items.data();
    size_ = items.size();
  }
  constexpr const T* begin() const { return borrowed_ != nullptr ? borrowed_ : items_.data(); }
  constexpr const T* end() const { return begin() + size_; }
  constexpr size_t size() const { return size_; }
  constexpr bool empty() const { return size_ == 0; }
  constexpr const T& operator[](size_t i) const { return begin()[i]; }
  constexpr operator absl::Span<const T>() const { return {begin(), size_}; }

 private:
  std::array<T, kMax> items_{};
  const T* borrowed_ = nullptr;
  size_t size_ = 0;
};

// What this very request needs, where its words say more than the row's flags do (a script that
// declares what it does). Gets the family's state and the row's flags.
using RequestFlags = Flag (*)(void* family, const Client& client, Flag flags, Args args);

// What a command means for a client of the single port, and so where it runs.
enum class CommandPlace : uint8_t {
  // kOwner for a row that uses data. Any other subcommand follows its container, and any other
  // command does not compile.
  kByData,
  kOwner,  // It uses the selected database, so it runs on the owner. It may create the database.
  // It concerns the node that owns the selected database, or the client's if there is no database.
  kOwnersNode,
  kEveryNode,  // It runs on the client's node. If it succeeds there, all other nodes repeat it.
  kAllNodes,   // It runs on the client's node, and its handler involves the other nodes.
  kAnyNode,    // Every node gives the same result.
  kHere,       // It concerns the connection, so it runs only on the client's node.
  kNotOnSinglePort,
  kOnlyOnSinglePort,  // The command is unknown on the other ports.
};

struct HistoryEntry {
  std::string_view since;
  std::string_view change;  // Our own words.
};

struct CommandSpec {
  // Lower case, except in a module's row. Of a subcommand the last word only ("get" of CONFIG GET).
  std::string_view name;
  Handler handler = nullptr;     // Null for a container without a form of its own.
  SavePart save_part = nullptr;  // Null: a rollback needs a copy of each key that is written.
  Arity arity;
  Flag flags = Flag::kNone;
  CommandPlace place = CommandPlace::kByData;
  Handler on_single_port = nullptr;  // If set, it replaces `handler` for Client::single_port.
  DatabaseSpec databases;
  RowList<slots::KeySpec, 6> keys;
  RequestFlags request_flags = nullptr;  // Null: the row's flags hold for every request.
  // Finds the keys where the specs cannot (an incomplete or unknown spec), else null.
  slots::GetKeysFunction get_keys = nullptr;
  // Finds the channels where no spec tells them (a module's command), else null.
  slots::GetKeysFunction get_channels = nullptr;
  Acl acl = Acl::kNone;  // Without those that follow from flags (kRead, kWrite, kFast, ...): see
                         // ImpliedAcl.
  // For a write of an extension type: ExtensionType::protocol(), or 0 for the first types.
  uint32_t protocol = 0;
  RowList<std::string_view, 6> tips;  // "request_policy:all_shards", ...
  // COMMAND DOCS.
  std::string_view group;
  std::string_view module;  // Whose it is; empty: the server's own.
  std::string_view since;
  std::string_view summary;  // Our own words.
  std::string_view complexity;
  std::string_view deprecated_since;
  std::string_view replaced_by;
  RowList<HistoryEntry, 10> history;
  std::string_view arguments;  // In the notation of argument_notation.h; empty if there are none.
  // Replaces `arguments` in a module's row, whose texts need not fit the notation.
  const std::vector<Argument>* argument_tree = nullptr;
  absl::Span<const CommandSpec> subcommands;
};

// The categories that follow from a row's flags, added to its own. Modules name those of their
// commands themselves.
constexpr Acl ImpliedAcl(Flag flags) {
  Acl acl = Acl::kNone;
  if (Has(flags, Flag::kModule)) return acl;
  if (Has(flags, Flag::kWrite)) acl = acl | Acl::kWrite;
  if (Has(flags, Flag::kReadOnly)) acl = acl | Acl::kRead;
  if (Has(flags, Flag::kAdmin)) acl = acl | Acl::kAdmin | Acl::kDangerous;
  if (Has(flags, Flag::kPubSub)) acl = acl | Acl::kPubSub;
  if (Has(flags, Flag::kBlocking)) acl = acl | Acl::kBlocking;
  return acl | (Has(flags, Flag::kFast) ? Acl::kFast : Acl::kSlow);
}

// True for a built-in command of an extension type. A module that replaces it shares its category.
constexpr bool IsExtensionRow(const CommandSpec& row) {
  return Has(row.acl, kExtensionCategories) && !Has(row.flags, Flag::kModule);
}

// A script or a module may use any key, whatever its row declares.
constexpr bool UsesData(const CommandSpec& row) {
  if (Has(row.flags, Flag::kShardPubSub)) return false;
  return !row.keys.empty() || Has(row.flags, Flag::kWrite | Flag::kReadOnly | Flag::kModule) ||
         row.request_flags != nullptr;
}

// `container` is the place of a subcommand's container. Returns kByData if nothing decides.
constexpr CommandPlace DecidedPlace(const CommandSpec& row, CommandPlace container) {
  if (row.place != CommandPlace::kByData) return row.place;
  if (container == CommandPlace::kNotOnSinglePort) return container;
  return UsesData(row) ? CommandPlace::kOwner : container;
}

constexpr bool IsValid(const CommandSpec& row, CommandPlace container = CommandPlace::kByData) {
  for (char c : row.name) {
    if (c >= 'A' && c <= 'Z') return false;
  }
  for (const CommandSpec& sub : row.subcommands) {
    if (!IsValid(sub, row.place)) return false;
  }
  const CommandPlace place = DecidedPlace(row, container);
  if (place == CommandPlace::kByData) return false;
  if (place == CommandPlace::kEveryNode && row.on_single_port == nullptr) return false;
  return !row.name.empty() && row.arity.value != 0 &&
         (row.handler != nullptr || !row.subcommands.empty()) &&
         !(Has(row.flags, Flag::kWrite) && Has(row.flags, Flag::kReadOnly)) && !row.since.empty() &&
         !row.group.empty() && !row.summary.empty();
}

template <size_t kRows>
constexpr bool AllValid(const CommandSpec (&rows)[kRows]) {
  for (const CommandSpec& row : rows) {
    if (!IsValid(row)) return false;
  }
  return true;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_REGISTRY_COMMAND_SPEC_H_
