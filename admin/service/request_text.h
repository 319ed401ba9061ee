// Shows the arguments of an administrative request in an event.
#ifndef SLOTMESH_ADMIN_SERVICE_REQUEST_TEXT_H_
#define SLOTMESH_ADMIN_SERVICE_REQUEST_TEXT_H_

#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "admin/view/cluster_view.h"
#include "google/protobuf/message.h"

namespace slotmesh::admin {

inline constexpr size_t kArgumentsTextBytesMax = 300;

// Returns one printable line, such as " to=10.0.0.1:7000 slots=100". It omits fields of the type
// `bytes`, which hold secrets and code. Calls `view` only to replace a member's id by its address.
std::string ArgumentsText(const google::protobuf::Message& request,
                          absl::FunctionRef<absl::StatusOr<ClusterView>()> view);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SERVICE_REQUEST_TEXT_H_
