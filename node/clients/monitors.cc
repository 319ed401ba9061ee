#include "node/clients/monitors.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_format.h"
#include "node/resp/split_args.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

bool SeesTenant(const Client& monitor, std::string_view tenant) {
  return !monitor.single.isolated || monitor.single.namespace_name == tenant;
}

}  // namespace

void Monitors::Add(Client& client) {
  client.monitor = true;
  clients_.push_back(&client);
}

void Monitors::Forget(Client& client) {
  if (!client.monitor) return;
  client.monitor = false;
  clients_.erase(std::find(clients_.begin(), clients_.end(), &client));
}

bool Monitors::has_single_port_client() const {
  return std::ranges::any_of(clients_, &Client::single_port);
}

void Monitors::Show(int64_t wall_micros, const Source& source, const Command& command, Args words) {
  const bool on_single_port = source.client.single_port;
  if (clients_.empty() && !on_single_port) return;
  std::string line = absl::StrFormat("+%d.%06d [%d ", wall_micros / kMicrosPerSecond,
                                     wall_micros % kMicrosPerSecond, source.client.ShownDatabase());
  line += source.address;
  line += ']';
  for (const std::string_view word : words) {
    line += ' ';
    line += QuoteArg(word);
  }
  line += "\r\n";
  const std::string_view tenant = source.client.single.tenant();
  for (Client* client : clients_) {
    const bool sees = !client->single_port || (on_single_port && SeesTenant(*client, tenant));
    if (sees && Pushes::Wants(*client) && client->Sees(command)) pushes_.Open(*client).Raw(line);
  }
  if (!on_single_port || remote_ == nullptr) return;
  remote_(tenant, line);
  pushes_.NoteSentToNodes();
}

void Monitors::ShowRemote(std::string_view tenant, std::string_view line) {
  for (Client* client : clients_) {
    if (client->single_port && SeesTenant(*client, tenant) && Pushes::Wants(*client)) {
      pushes_.Open(*client).Raw(line);
    }
  }
}

}  // namespace slotmesh::node
