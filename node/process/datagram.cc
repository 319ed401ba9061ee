#include "node/process/datagram.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>

namespace slotmesh::node {

int SendDatagram(std::string_view socket_name, std::string_view text) {
  sockaddr_un address = {};
  address.sun_family = AF_UNIX;
  if (socket_name.size() >= sizeof(address.sun_path)) return ENAMETOOLONG;
  socket_name.copy(address.sun_path, socket_name.size());
  if (address.sun_path[0] == '@') address.sun_path[0] = '\0';
  const int descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return errno;
  const size_t size = offsetof(sockaddr_un, sun_path) + socket_name.size();
  const ssize_t sent =
      sendto(descriptor, text.data(), text.size(), MSG_NOSIGNAL | MSG_DONTWAIT,
             reinterpret_cast<const sockaddr*>(&address), static_cast<socklen_t>(size));
  const int error = sent < 0 ? errno : 0;
  close(descriptor);
  return error;
}

}  // namespace slotmesh::node
