// The names of the ledger's refusals, so that a failed test shows a word instead of a number.
#ifndef SLOTMESH_SLOTS_LEDGER_TESTING_REFUSAL_NAME_H_
#define SLOTMESH_SLOTS_LEDGER_TESTING_REFUSAL_NAME_H_

#include <cstdint>
#include <iterator>
#include <string_view>

#include "slots/ledger/refusal.h"

namespace slotmesh::ledger {

inline constexpr std::string_view kRefusalNames[] = {
    "None",           "NoLog",           "LogExists",      "Sealed",          "UnknownMember",
    "MemberExists",   "UnknownShard",    "ShardExists",    "EpochMoved",      "InSyncMoved",
    "BootMoved",      "SlotBusy",        "SlotNotOwned",   "SlotMoving",      "UnknownPlan",
    "PlanExists",     "NotReplica",      "NotInSync",      "NotEmpty",        "StillVoter",
    "NotLone",        "EpochAlreadySet", "OlderLog",       "Conflict",        "TooMany",
    "Invalid",        "TooOld",          "UnknownOutcome", "Cancelled",       "LibraryExists",
    "FunctionExists", "UnknownLibrary",  "DatabaseExists", "UnknownDatabase",
};
static_assert(std::size(kRefusalNames) == kRefusalMax + 1);

inline std::string_view RefusalName(Refusal refusal) {
  return kRefusalNames[static_cast<uint8_t>(refusal)];
}

}  // namespace slotmesh::ledger

#endif  // SLOTMESH_SLOTS_LEDGER_TESTING_REFUSAL_NAME_H_
