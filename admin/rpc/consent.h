// Puts the losses that an operator accepts into a request, and reads them from it.
//
// Older releases know only the fields `refuse_evictions` and `accept_data_loss`. Each of these
// accepts several losses, so a narrow consent leaves it in its safe state. An older member then
// refuses, and never loses more than was accepted.
#ifndef SLOTMESH_ADMIN_RPC_CONSENT_H_
#define SLOTMESH_ADMIN_RPC_CONSENT_H_

#include <string>

#include "admin/view/loss.h"

namespace slotmesh::admin {

// The losses that a request without `refuse_evictions` accepts, as one from an older tool.
inline constexpr Losses kLossesOfMoves = {Loss::kEvictions, Loss::kStrandedKeys};

template <typename Request>
void SetConsent(Losses accepted, Request* request) {
  const bool accepts_all = accepted == Losses::All();
  if constexpr (requires { request->refuse_evictions(); })
    request->set_refuse_evictions(!accepted.HasAll(kLossesOfMoves));
  if constexpr (requires { request->accept_data_loss(); })
    request->set_accept_data_loss(accepts_all);
  if (accepts_all) return;
  for (const std::string& name : accepted.Names()) request->add_accepted_losses(name);
}

template <typename Request>
Losses ConsentOf(const Request& request) {
  Losses accepted = Losses::Named(request.accepted_losses());
  if constexpr (requires { request.refuse_evictions(); }) {
    if (!request.refuse_evictions()) accepted = accepted.With(kLossesOfMoves);
  }
  if constexpr (requires { request.accept_data_loss(); }) {
    if (request.accept_data_loss()) accepted = accepted.With(Losses::All().Without(kLossesOfMoves));
  }
  return accepted;
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RPC_CONSENT_H_
