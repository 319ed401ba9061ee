// A long command, such as the DUMP of a huge value, delays the replies on all of a server's
// connections. SourceConnection waits through several timeouts for a reply, and records whether an
// error calls for a new connection.
//
// Blocking and thread-compatible. Errors name the server.
#ifndef SLOTMESH_ADMIN_IMPORT_SOURCE_CONNECTION_H_
#define SLOTMESH_ADMIN_IMPORT_SOURCE_CONNECTION_H_

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/resp/locate.h"
#include "admin/resp/resp_client.h"

namespace slotmesh::admin {

class SourceConnection {
 public:
  // A reply may take this many of the connection's timeouts.
  static constexpr int kTimeoutsMax = 30;

  // Calls `keeps_waiting` after each timeout. It returns false once the server is not needed.
  SourceConnection(HostPort address, RespClient client, std::function<bool()> keeps_waiting)
      : address_(std::move(address)),
        client_(std::move(client)),
        keeps_waiting_(std::move(keeps_waiting)) {}

  // As the methods of RespClient, but any error is UNAVAILABLE and marks the connection as broken.
  absl::Status Send(std::string_view requests);
  absl::StatusOr<node::ReplyValue> Next();
  absl::StatusOr<node::ReplyValue> Ask(const std::vector<std::string>& words);
  absl::StatusOr<std::optional<node::ReplyValue>> Listen(absl::Duration wait);

  // As Ask(), but skips push messages, and turns an error reply into a Refusal().
  absl::StatusOr<node::ReplyValue> Require(const std::vector<std::string>& words);
  // FAILED_PRECONDITION. A transient error gives UNAVAILABLE, and marks the connection as broken.
  absl::Status Refusal(std::string_view command, const std::string& error);

  // True if the connection is unusable, and a new one may succeed.
  bool broken() const { return broken_; }

 private:
  absl::Status Break(const absl::Status& error);

  HostPort address_;
  RespClient client_;
  std::function<bool()> keeps_waiting_;
  bool broken_ = false;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SOURCE_CONNECTION_H_
