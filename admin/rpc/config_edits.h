// Builds requests that change the cluster's users and settings, and words their outcome. Pure.
#ifndef SLOTMESH_ADMIN_RPC_CONFIG_EDITS_H_
#define SLOTMESH_ADMIN_RPC_CONFIG_EDITS_H_

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/rpc/admin.pb.h"

namespace slotmesh::admin {

using ConfigEdit = wire::ChangeConfigRequest::Edit;

inline ConfigEdit& AddEdit(ConfigEdit::Kind kind, const std::string& name,
                           wire::ChangeConfigRequest* request) {
  ConfigEdit& edit = *request->add_edits();
  edit.set_kind(kind);
  edit.set_name(name);
  return edit;
}

// Sentences on the members that have not applied a decided change. Empty if all have.
inline std::vector<std::string> Shortfalls(const wire::ChangeConfigReply& reply) {
  std::vector<std::string> sentences;
  if (!reply.pending().empty()) {
    sentences = {absl::StrCat("Not applied yet on ", absl::StrJoin(reply.pending(), ", "), "."),
                 "A node that is down, cut off or busy applies it later."};
  }
  sentences.insert(sentences.end(), reply.problems().begin(), reply.problems().end());
  return sentences;
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RPC_CONFIG_EDITS_H_
