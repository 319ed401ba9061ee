/* Preloaded into a server (LD_PRELOAD), so that accept() fails as for an aborted connection.
 *
 * The file $FAILING_ACCEPT/PORT contains an errno. The next connection to that port is closed, its
 * accept() fails with that errno, and the file is removed. The file $FAILING_ACCEPT/epoll does the
 * same to the next epoll_ctl() that adds a client's socket. */
#define _GNU_SOURCE
#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Returns 0 if no failure is due. */
static int take_error_named(const char* name) {
  char path[4096];
  char text[16] = "";
  snprintf(path, sizeof path, "%s/%s", getenv("FAILING_ACCEPT"), name);
  FILE* file = fopen(path, "r");
  if (file == NULL) return 0;
  (void)!fgets(text, sizeof text, file);
  fclose(file);
  unlink(path);
  return (int)strtol(text, NULL, 10);
}

static int take_error(int listener) {
  struct sockaddr_in6 address = {0};
  socklen_t size = sizeof address;
  char port[8];
  if (getsockname(listener, (struct sockaddr*)&address, &size) != 0) return 0;
  snprintf(port, sizeof port, "%d", ntohs(address.sin6_port));
  return take_error_named(port);
}

int epoll_ctl(int set, int operation, int descriptor, struct epoll_event* event) {
  const int of_client = operation == EPOLL_CTL_ADD && (event->events & EPOLLRDHUP) != 0;
  const int error = of_client ? take_error_named("epoll") : 0;
  if (error == 0) return (int)syscall(SYS_epoll_ctl, set, operation, descriptor, event);
  errno = error;
  return -1;
}

int accept4(int listener, struct sockaddr* address, socklen_t* size, int flags) {
  const int connection = (int)syscall(SYS_accept4, listener, address, size, flags);
  const int error = connection < 0 ? 0 : take_error(listener);
  if (error == 0) return connection;
  close(connection);
  errno = error;
  return -1;
}

int accept(int listener, struct sockaddr* address, socklen_t* size) {
  return accept4(listener, address, size, 0);
}
