// The Admin service's client: one connection to one member.
//
// The type of the request selects the RPC of admin.proto, so a new RPC needs no code here. A CHECK
// fails if no RPC takes that request, or if the caller expects another reply than the RPC returns.
// Calls block. Thread-compatible.
#ifndef SLOTMESH_ADMIN_RPC_CLIENT_H_
#define SLOTMESH_ADMIN_RPC_CLIENT_H_

#include <functional>
#include <memory>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/rpc/admin.pb.h"
#include "gossip/bus/auth.h"
#include "gossip/bus/frame.h"

namespace slotmesh::admin {

class AdminClient {
 public:
  using Message = google::protobuf::Message;
  using OnProgress = std::function<void(const wire::Progress&)>;

  virtual ~AdminClient() = default;

  // Calls an RPC that has a single reply.
  template <typename Reply>
  absl::StatusOr<Reply> Call(const Message& request) {
    Reply reply;
    if (absl::Status status = CallInto(request, &reply); !status.ok()) return status;
    return reply;
  }

  // Calls an RPC that streams replies. Cancels it and returns OK when `on_reply` returns false.
  template <typename Reply>
  absl::Status Stream(const Message& request, absl::FunctionRef<bool(const Reply&)> on_reply) {
    Reply reply;
    return StreamInto(request, &reply, [&] { return on_reply(reply); });
  }

  // Calls an RPC that changes the cluster and streams its progress. UNAVAILABLE if the stream ends
  // without a result.
  absl::Status Change(const Message& request, const OnProgress& on_progress);

  // What this member knows about the cluster.
  absl::StatusOr<wire::ClusterStatus> Status() {
    return Call<wire::ClusterStatus>(wire::StatusRequest());
  }

  // The process that has last answered on the bus. All zeros if none has.
  virtual bus::Sender answerer() const { return {}; }

 private:
  virtual absl::Status CallInto(const Message& request, Message* reply) = 0;
  // Reads each reply into *reply, then calls `on_reply`.
  virtual absl::Status StreamInto(const Message& request, Message* reply,
                                  absl::FunctionRef<bool()> on_reply) = 0;
};

// The identity that the tool sends for the events of its changes. A member sends none.
struct CallerLabel {
  std::string user;
  std::string subcommand;
};

// A client on the bus. Does not connect yet. `timeout` bounds single answers. A stream lasts while
// the member answers keepalives. INVALID_ARGUMENT for certificates that cannot be used. `auth`
// outlives the client.
absl::StatusOr<std::unique_ptr<AdminClient>> MakeAdminClient(const std::string& bus_address,
                                                             bus::Authenticator* auth,
                                                             absl::Duration timeout,
                                                             CallerLabel label = {});

// True for the error of such a client that has no connection, and has never had an answer.
bool NeverReachedBus(const absl::Status& error);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RPC_CLIENT_H_
