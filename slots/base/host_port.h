// Network addresses: their text form (RFC 3986, section 3.2.2), and the default port of the bus.
#ifndef SLOTMESH_SLOTS_BASE_HOST_PORT_H_
#define SLOTMESH_SLOTS_BASE_HOST_PORT_H_

#include <string>
#include <string_view>

#include "slots/base/strings.h"

namespace slotmesh {

// By default, a node's bus listens this far above its client port.
inline constexpr int kBusPortOffset = 10000;

// Returns "host:port", or "[host]:port" if `host` is an IPv6 address. `port` is a number or a text.
template <typename Port>
std::string JoinHostPort(std::string_view host, const Port& port) {
  const bool ipv6 = host.contains(':');
  return ipv6 ? StrCat("[", host, "]:", port) : StrCat(host, ":", port);
}

}  // namespace slotmesh

#endif  // SLOTMESH_SLOTS_BASE_HOST_PORT_H_
