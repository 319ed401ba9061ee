/* Preloaded into a server (LD_PRELOAD), so that a test can make its wall clock jump.
 *
 * The file $SHIFTED_CLOCK holds the shift in seconds as a native 64-bit number, and the test may
 * overwrite it in place. Only the main thread, which is the engine's, sees the shift. gRPC's threads
 * pass wall-clock deadlines to the kernel, whose clock has not moved.
 *
 * libfaketime is no alternative, because its initialisation deadlocks with that of jemalloc. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int (*real_gettime)(clockid_t, struct timespec*);
static const volatile int64_t* shift;
static pthread_t main_thread;

__attribute__((constructor)) static void start(void) {
  const char* path = getenv("SHIFTED_CLOCK");
  const int file = path == NULL ? -1 : open(path, O_RDONLY);
  void* mapped = mmap(NULL, sizeof *shift, PROT_READ, MAP_SHARED, file, 0);
  if (mapped == MAP_FAILED) abort();
  close(file);
  shift = mapped;
  main_thread = pthread_self();
  real_gettime = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec* time) {
  if (real_gettime == NULL) return (int)syscall(SYS_clock_gettime, clock, time);
  const int result = real_gettime(clock, time);
  if (result == 0 && clock == CLOCK_REALTIME && pthread_equal(pthread_self(), main_thread)) {
    time->tv_sec += *shift;
  }
  return result;
}
