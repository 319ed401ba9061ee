// Decides which administrative commands of clients have succeeded, and who has sent them.
//
// A command that changes the shared configuration is not reported. Its client becomes the actor of
// the change's own event instead. Engine thread only. Borrows the constructor's arguments.
#ifndef SLOTMESH_NODE_MEMBER_EVENTS_CLIENT_AUDIT_H_
#define SLOTMESH_NODE_MEMBER_EVENTS_CLIENT_AUDIT_H_

#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "node/engine/engine.h"
#include "node/engine/shared_changes.h"
#include "node/member/events/event_causes.h"
#include "node/member/events/event_text.h"

namespace slotmesh::node {

class ClientAudit final : public SharedChanges {
 public:
  // Beyond these limits, a waiting command is reported with an unknown outcome. So a client cannot
  // avoid its event by disconnecting.
  static constexpr size_t kWaitingMax = 1024;
  static constexpr int64_t kWaitNanosMax = 15'000'000'000;

  ClientAudit(const Engine& engine, SharedChanges& changes, EventCauses& causes,
              std::function<void(const AuditedRequest&)> report)
      : engine_(engine), changes_(changes), causes_(causes), report_(std::move(report)) {}

  // Call after the handler of an audited command, and with empty `args` when its wait has ended.
  // REQUIRES: the errors of the client's reply are not cleared yet.
  void OnCommand(Client& client, const Command& command, Args args);
  // Reports the commands that have waited too long at this monotonic time.
  void Expire(int64_t now_ns);

  void Submit(std::vector<SharedEdit> edits, Done done) override;
  void EditIndexes(int database, IndexEdit edit, Done done) override {
    changes_.EditIndexes(database, std::move(edit), std::move(done));
  }

 private:
  struct Waiting {
    AuditedRequest request;
    int64_t until_ns = 0;
  };

  const Engine& engine_;
  SharedChanges& changes_;
  EventCauses& causes_;
  const std::function<void(const AuditedRequest&)> report_;
  std::map<uint64_t, Waiting> waiting_;  // By the client's id.
  bool submitted_ = false;               // The running command has called Submit().
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_EVENTS_CLIENT_AUDIT_H_
