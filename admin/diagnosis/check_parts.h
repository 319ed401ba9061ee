// The parts of Check(), and the words that they share. Only the check*.cc files include this.
#ifndef SLOTMESH_ADMIN_DIAGNOSIS_CHECK_PARTS_H_
#define SLOTMESH_ADMIN_DIAGNOSIS_CHECK_PARTS_H_

#include <string>
#include <string_view>
#include <vector>

#include "admin/diagnosis/check.h"

namespace slotmesh::admin::check {

using Severity = Finding::Severity;
using State = ClusterCondition;
using Findings = std::vector<Finding>;

// Each part appends its findings to `out`.

// Returns false if the ledger cannot decide. The map is then out of date, and no command that
// changes it can work.
bool CheckLedger(const ClusterView& view, Findings* out);
// Reports members that are down, and shards that cannot serve or lack copies.
void CheckShards(const ClusterView& view, Findings* out);
// Reports slots that are unassigned, moving or unevenly spread, and keys outside their shard.
void CheckSlots(const ClusterView& view, Findings* out);
// Reports what live members say about themselves: disks, memory, certificates, clocks, versions.
void CheckMembers(const ClusterView& view, Findings* out);
// Reports live members that refuse or delay their clients: busy, full, paused or without a lease.
// Call it last, because it adds a member's own verdict only if no other error explains that.
void CheckService(const ClusterView& view, Findings* out);
// Returns false if this process is a duplicate. What it knows of the cluster is then out of date.
bool CheckOwnIdentity(const ClusterView& view, Findings* out);
// Reports wrong credentials, duplicates, splits and broken links. It also corrects the findings in
// `out` that take a running member for lost.
void CheckPeers(const ClusterView& view, Findings* out);
// Reports shards whose copies all share a machine or a zone, machines with too many primaries, and
// standbys that are primaries.
void CheckPlacement(const ClusterView& view, Findings* out);
// Reports modules that may show one user the whole databases of another.
void CheckModules(const ClusterView& view, Findings* out);
// Reports members that lack a required module or have not applied the shared configuration, and an
// unfinished rotation of the secret.
void CheckSharedConfig(const ClusterView& view, Findings* out);

// Reports a continuous backup that is behind or has a lasting error.
void CheckBackup(const ClusterView& view, Findings* out);
Finding BackupBehind(const std::string& nodes, uint64_t age_seconds, const std::string& command);
// Members and standalone nodes share these too. The commands show the log and INFO replication.
Finding FullSyncsRepeat(const std::string& address, const std::string& command);
Finding ReplicaLagging(const std::string& address, const std::string& command);

bool IsOnline(const ClusterView& view, const slots::NodeId& id);
// The number of keys in the member's latest report. 0 without a report.
uint64_t KeysOf(const ClusterView& view, const slots::NodeId& id);
// The member's current address, as AddressOf() writes it.
std::string Address(const ClusterView& view, const slots::NodeId& id);
// The members' addresses, as ListOfNames() joins them.
std::string Addresses(const ClusterView& view, const std::vector<slots::NodeId>& ids);
// The consequence of slots that no node serves.
std::string Unserved(const ClusterView& view, const slots::SlotSet& slots);

// "slotmesh WORDS --node THIS_NODE". `words` are already quoted.
std::string Slotmesh(const ClusterView& view, std::string_view words);
// "slotmesh VERB MEMBER FLAGS --node THIS_NODE".
std::string Slotmesh(const ClusterView& view, std::string_view verb, const slots::NodeId& member,
                     std::string_view flags = "");
// "slotmesh VERB --node MEMBER", for commands that act on the node that they ask.
std::string AskMember(const ClusterView& view, std::string_view verb, const slots::NodeId& member);
// "slotmesh call MEMBER COMMAND". `command` is already quoted.
std::string Call(const ClusterView& view, const slots::NodeId& member, std::string_view command);

}  // namespace slotmesh::admin::check

#endif  // SLOTMESH_ADMIN_DIAGNOSIS_CHECK_PARTS_H_
