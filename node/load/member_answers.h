// The answers of Topic::kLoad. The words of an answer are pairs of a node's id and a report about
// that node. Engine thread only.
#ifndef SLOTMESH_NODE_LOAD_MEMBER_ANSWERS_H_
#define SLOTMESH_NODE_LOAD_MEMBER_ANSWERS_H_

#include <functional>

#include "admin/load/reports.h"
#include "node/engine/all_nodes.h"

namespace slotmesh::node {

using TakeAnswers = std::function<void(admin::MemberAnswers)>;

AllNodes::Answer WordsOfAnswers(admin::MemberAnswers answers);

// Calls `done` once with `own` and the answers to `ticket`. For ticket 0, that is within this call.
void AwaitAnswers(AllNodes& nodes, AllNodes::Ticket ticket, admin::MemberAnswers own,
                  TakeAnswers done);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_LOAD_MEMBER_ANSWERS_H_
