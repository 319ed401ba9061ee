// The working memory of all queries of this node, which share one limit (search-max-query-memory).
//
// A query keeps its rows and groups from slice to slice. If that memory counted against maxmemory,
// a read would evict keys. So it does not count, and has a limit of its own. Beyond that limit the
// largest query fails, so that one report cannot make the lookups of other clients fail.
//
// A query that ends within its command needs no account, because no eviction runs before it has
// freed its memory. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_LOCAL_QUERY_MEMORY_H_
#define SLOTMESH_NODE_SEARCH_LOCAL_QUERY_MEMORY_H_

#include <cstdint>
#include <list>
#include <optional>

#include "absl/status/status.h"
#include "node/config/config.h"
#include "node/search/local/scheduler.h"

namespace slotmesh::node::search {

class QueryMemory {
 public:
  // The memory of one task. Its owner reports it whenever it pauses.
  class Account {
   public:
    // A revocation wakes `task`. An account without a task is exempt from the limit. Borrows both.
    Account(QueryMemory& memory, ScheduledTask* task) : memory_(memory), task_(task) {}
    ~Account();
    Account(const Account&) = delete;
    Account& operator=(const Account&) = delete;

    // These two may revoke any account, including this one.
    void Set(uint64_t bytes);
    void Add(uint64_t bytes) { Set(bytes_ + bytes); }
    // The owner must end in its next step, with QueryMemory::Error().
    bool is_revoked() const { return revoked_; }

   private:
    friend class QueryMemory;

    QueryMemory& memory_;
    ScheduledTask* const task_;
    uint64_t bytes_ = 0;
    std::optional<std::list<Account*>::iterator> place_;  // In `limited_`.
    bool revoked_ = false;
  };

  // Borrows the configuration, which may change.
  explicit QueryMemory(const Config& config) : config_(config) {}

  uint64_t limit() const;
  // The sum of all accounts. It may exceed the limit until the revoked ones have ended.
  uint64_t bytes() const { return bytes_; }
  uint64_t revocations() const { return revocations_; }
  absl::Status Error() const;

 private:
  void Enforce();
  void RemoveFromLimited(Account& account);

  const Config& config_;
  uint64_t bytes_ = 0;
  // The accounts that are neither exempt nor revoked, oldest first, and their sum.
  std::list<Account*> limited_;
  uint64_t limited_bytes_ = 0;
  uint64_t revocations_ = 0;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LOCAL_QUERY_MEMORY_H_
