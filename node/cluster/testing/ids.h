// Ids for tests, each made of one repeated character. Pure functions.
#ifndef SLOTMESH_NODE_CLUSTER_TESTING_IDS_H_
#define SLOTMESH_NODE_CLUSTER_TESTING_IDS_H_

#include <cstdint>
#include <string>

#include "slots/ids.h"
#include "slots/ledger/entry.h"

namespace slotmesh::node::test_ids {

// Every byte of the id is `byte`.
template <typename Id>
Id IdOf(char byte) {
  return Id::FromBytes(std::string(20, byte));
}

// Every digit of the id's hexadecimal form is `digit`.
inline slots::NodeId Node(char digit) { return *slots::NodeId::FromHex(std::string(40, digit)); }
inline slots::ShardId Shard(char digit) { return *slots::ShardId::FromHex(std::string(40, digit)); }
inline ledger::NodeBoot Process(char digit) { return {Node(digit), static_cast<uint64_t>(digit)}; }

}  // namespace slotmesh::node::test_ids

#endif  // SLOTMESH_NODE_CLUSTER_TESTING_IDS_H_
