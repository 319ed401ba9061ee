// The names of the kinds of changes, for the messages of tests and the keys of the corpus.
#ifndef SLOTMESH_SLOTS_LEDGER_TESTING_CHANGE_NAME_H_
#define SLOTMESH_SLOTS_LEDGER_TESTING_CHANGE_NAME_H_

#include <iterator>
#include <string_view>
#include <variant>

#include "slots/ledger/entry.h"

namespace slotmesh::ledger {

inline constexpr std::string_view kEntryNames[] = {
    "LogCreated",       "MemberJoined",       "MemberUpdated",   "MemberLeft",
    "ShardCreated",     "ReplicaAssigned",    "SlotsAssigned",   "SlotsUnassigned",
    "SlotsReassigned",  "MovePlanned",        "MoveCommitted",   "MoveAborted",
    "PrimaryBooted",    "PrimaryChanged",     "InSyncChanged",   "VotersChanged",
    "LogSealed",        "LogUnsealed",        "ConfigEpochSet",  "EpochBumped",
    "GenerationRaised", "JoinCancelled",      "SlotOpened",      "LibrariesChanged",
    "LogJoined",        "WriteSafetyChanged", "MemberLabelled",  "DatabaseCreated",
    "DatabaseDeleted",  "DatabaseLimited",    "DatabaseDropped", "PortsAnnounced",
    "SpaceChanged",  // NamespaceChanged. The corpus uses the former name.
    "ConfigChanged",    "ModuleRequired",     "ModulesReported",
};
static_assert(std::size(kEntryNames) == std::variant_size_v<Change>);

inline std::string_view ChangeName(const Change& change) { return kEntryNames[change.index()]; }

}  // namespace slotmesh::ledger

#endif  // SLOTMESH_SLOTS_LEDGER_TESTING_CHANGE_NAME_H_
