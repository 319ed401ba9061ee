// Which clients CLIENT LIST shows and CLIENT KILL closes: filters as word pairs, all of which must
// match.
//
// Pure; views point into the request's words.
#ifndef SLOTMESH_NODE_COMMANDS_CONNECTION_CLIENT_FILTER_H_
#define SLOTMESH_NODE_COMMANDS_CONNECTION_CLIENT_FILTER_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/container/flat_hash_set.h"
#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "node/clients/client.h"

namespace slotmesh::node {

enum class ClientType : uint8_t { kNormal = 0, kReplica = 1, kPubSub = 2, kPrimary = 3 };

// What a filter says of clients. A trait that it does not name is absent.
struct ClientTraits {
  std::optional<absl::flat_hash_set<uint64_t>> ids;
  std::optional<ClientType> type;
  std::optional<std::string_view> user;
  std::optional<std::string_view> address;
  std::optional<std::string_view> local_address;
  std::optional<std::string_view> ip;
  std::optional<std::string_view> name;
  std::optional<std::string_view> flags;         // Letters as CLIENT LIST shows them.
  std::optional<std::string_view> capabilities;  // The same of its field capa.
  std::optional<std::string_view> lib_name;
  std::optional<std::string_view> lib_version;
  std::optional<int> database;
};

struct ClientFilter {
  // What the server has, to refuse other values.
  struct Known {
    absl::FunctionRef<bool(std::string_view)> is_user;
    int databases;
  };

  ClientTraits wanted;    // The client must have all of them,
  ClientTraits unwanted;  // and none of these.
  std::optional<int64_t> min_age_seconds;
  std::optional<int64_t> min_idle_seconds;
  std::optional<bool> skip_me;

  // Pairs in any order; the last of a kind holds. "ID id [id ...]" adds to the ids. "TYPE t",
  // "USER u", "ADDR a", "LADDR a", "IP i", "NAME n", "FLAGS letters", "CAPA letters", "LIB-NAME n",
  // "LIB-VER v", "DB d", and each of these with "NOT-" before it; "SKIPME yes|no", "MAXAGE s",
  // "IDLE s". An error is a wire error (errors.h).
  static absl::StatusOr<ClientFilter> Parse(Args words, const Known& known);

  bool Matches(const Client& client, int64_t now_ms) const;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_CONNECTION_CLIENT_FILTER_H_
