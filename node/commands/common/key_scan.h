// What SCAN and CLUSTERSCAN do with the keys that they meet: those that match are replied, those
// that have expired are removed.
//
// For one command, on its engine's thread.
#ifndef SLOTMESH_NODE_COMMANDS_COMMON_KEY_SCAN_H_
#define SLOTMESH_NODE_COMMANDS_COMMON_KEY_SCAN_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "node/commands/common/scan_request.h"
#include "node/engine/command_context.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

// The command is not to see the key, which is there: its time has come.
inline bool IsHidden(CommandContext& ctx, const Entry& entry) {
  return entry.IsExpired(ctx.now_ms()) && ctx.keyspace().expiry_mode() != ExpiryMode::kIgnore;
}

class KeyScan {
 public:
  // Borrows the first two. Keys of the slots in `leftover` are passed over.
  KeyScan(CommandContext& ctx, const ScanRequest& request, const slots::SlotSet& leftover = {})
      : ctx_(ctx), request_(request), leftover_(leftover), any_leftover_(!leftover.empty()) {}

  // As Database::Scan, which says what cursor and slot are.
  uint64_t Step(uint64_t cursor, int slot);
  // Keys met so far, for ScanRequest::Run.
  const int64_t* met() const { return &met_; }
  // Replies where to go on and the keys. Nothing may follow.
  void Finish(std::string_view next_cursor);

 private:
  CommandContext& ctx_;
  const ScanRequest& request_;
  const slots::SlotSet leftover_;
  const bool any_leftover_;
  int64_t met_ = 0;
  std::vector<std::string_view> keys_;  // Borrowed from the database.
  std::vector<std::string> expired_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_COMMON_KEY_SCAN_H_
