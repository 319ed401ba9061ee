// Hands the requests of the single port that cannot run on this node to the relay.
#include "node/dispatch/dispatcher.h"
#include "node/engine/single_port.h"

namespace slotmesh::node {

Dispatcher::Result Dispatcher::Relay(const Request& request) {
  Client& client = request.client;
  engine_.single_port->Relay(request);
  if (Has(request.command->flags(), Flag::kRunsTransaction)) DiscardTransaction(client);
  if (!client.rerun.active) ++client.commands;
  client.rerun = {};
  client.last_command = request.command;
  if (client.tracking != nullptr) client.tracking->caching = false;
  EndSkippedReply(client);
  return Result::kWaits;
}

bool Dispatcher::RelayToo(Client& client, Args args) {
  // A module's filter must see a request exactly once.
  if (engine_.request_filter != nullptr || !engine_.single_port->RelaysMore(client)) return false;
  Request request{engine_, client, engine_.registry.Resolve(args), args, RequestOrigin::kClient};
  if (!MayRelayToo(request)) return false;
  Relay(request);
  return true;
}

}  // namespace slotmesh::node
