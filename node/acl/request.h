// One request as the rules of a user look at it, and what they say.
//
// A request finds its keys and channels once, when the first rule asks. Borrows all that it is made
// of. Not thread-safe.
#ifndef SLOTMESH_NODE_ACL_REQUEST_H_
#define SLOTMESH_NODE_ACL_REQUEST_H_

#include <cstddef>
#include <cstdint>
#include <type_traits>

#include "absl/types/span.h"
#include "node/acl/database_spec.h"
#include "node/resp/args.h"
#include "slots/base/bitmask.h"
#include "slots/key_spec.h"

namespace slotmesh::node {

// Why a request is refused. A higher one tells more: some rules would allow what stands below it.
enum class AclDenial : uint8_t {
  kNone = 0,
  kDatabase = 1,
  kCommand = 2,
  kKey = 3,
  kAuth = 4,
  kChannel = 5,
  kCertificate = 6,  // Nobody is called what the client's certificate says.
};

struct AclVerdict {
  AclDenial denial = AclDenial::kNone;
  size_t word = 0;  // Position of the refused key, channel or database; 0 if no word names it.

  bool allowed() const { return denial == AclDenial::kNone; }
  friend bool operator==(const AclVerdict&, const AclVerdict&) = default;
};

// What is done with a key's value, as patterns of keys tell it apart.
enum class AclAccess : uint8_t { kNone = 0, kRead = 1, kWrite = 2, kBoth = 3 };
std::true_type IsBitmask(AclAccess);
constexpr bool Covers(AclAccess granted, AclAccess wanted) { return (granted & wanted) == wanted; }
AclAccess AccessOf(slots::KeyFlag flags);

class AclRequest {
 public:
  struct Command {
    uint32_t id = 0;              // As AclCommands has it.
    bool is_for_anybody = false;  // AUTH and its like: no rule forbids it.
    absl::Span<const slots::KeySpec> specs;
    slots::GetKeysFunction get_keys = nullptr;
    slots::GetKeysFunction get_channels = nullptr;  // Null: the specs tell them.
    DatabaseSpec databases;
    bool uses_selected_database = false;
  };
  // Stands for the selected database of a request that has no connection. Only `alldbs` allows it.
  static constexpr int kNoDatabase = -1;

  // `database` is the one that is selected when the command runs.
  AclRequest(const Command& command, Args args, int database = kNoDatabase)
      : command_(command), args_(args), database_(database) {}

  const Command& command() const { return command_; }
  Args args() const { return args_; }
  int database() const { return database_; }
  // On the single port any number may name a database, not only those of the keyspace.
  bool any_database_number() const { return any_database_number_; }
  void set_any_database_number(bool any) { any_database_number_ = any; }
  const slots::KeyRefs& keys();
  // Those that are subscribed to or published on.
  const slots::KeyRefs& channels();

 private:
  Command command_;
  Args args_;
  int database_;
  bool any_database_number_ = false;
  bool has_keys_ = false;
  bool has_channels_ = false;
  slots::KeyRefs keys_;
  slots::KeyRefs channels_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ACL_REQUEST_H_
