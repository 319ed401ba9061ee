// SERVERADMIN: runs the RPCs of the Admin service for clients, within the rights of their users.
//
// A connection has one call at a time, which runs on a thread of its own. CALL starts it. CALL and
// NEXT wait for up to kWaitMillis, and reply with an array: the status code or -1 while the call
// runs, the status message, and the serialised replies since the last command. A call is cancelled
// when its connection closes, or when its user loses a right.
//
// Engine thread only. Borrows its arguments.
#ifndef SLOTMESH_NODE_MEMBER_USER_CALLS_H_
#define SLOTMESH_NODE_MEMBER_USER_CALLS_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "absl/types/span.h"
#include "admin/service/service.h"
#include "node/engine/command_context.h"
#include "node/member/member_environment.h"

namespace slotmesh::node {

class UserCalls {
 public:
  // They do not count for the bus's limit, so that users cannot keep an administrator out.
  static constexpr size_t kCallsMax = 128;
  static constexpr size_t kCallsOfOneUserMax = 32;
  static constexpr size_t kUnreadBytesMax = 1 << 20;  // A stream pauses beyond this.
  static constexpr int64_t kWaitMillis = 500;

  UserCalls(const MemberEnvironment& env, admin::AdminService& service);
  ~UserCalls();
  UserCalls(const UserCalls&) = delete;
  UserCalls& operator=(const UserCalls&) = delete;

  void Start(CommandContext& ctx, Args args);
  void Next(CommandContext& ctx);
  // Cancels the calls of closed connections. Call several times a second.
  void Tick();
  // Cancels all calls, and waits for their threads. REQUIRES: the executor has been stopped.
  void Stop();

 private:
  class Call;

  Call* Find(uint64_t client_id);
  void Wake(uint64_t client_id);

  const MemberEnvironment& env_;
  admin::AdminService& service_;
  std::vector<std::unique_ptr<Call>> calls_;
};

// The handlers expect a UserCalls as their family's state.
absl::Span<const CommandSpec> UserCallCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_USER_CALLS_H_
