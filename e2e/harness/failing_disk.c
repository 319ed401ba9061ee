/* Preloaded into a server (LD_PRELOAD), so that tests have a disk that fails and a power that goes.
 *
 * After each sync that succeeds, $FAILING_DISK/NAME holds the size that the file had then: what is
 * behind it would be lost if the power went. While $FAILING_DISK/fail exists, syncs fail with EIO,
 * and what was written since the last good one is lost at once: it reads as zeros, and later syncs
 * succeed without it, as Linux has it.
 *
 * While $FAILING_DISK/hang exists, syncs wait. A sync that waits creates $FAILING_DISK/hanging.
 * If $FAILING_DISK/hang is not empty, the creation of temporary files waits too.
 * If $FAILING_DISK/delay holds a number, each sync takes that many milliseconds longer.
 *
 * After each sync of a directory, $FAILING_DISK/NAME.entries lists its names and inode numbers. */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static int note_of(int fd, char* note, size_t size) {
  char link[64];
  char path[4096];
  const char* folder = getenv("FAILING_DISK");
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  const ssize_t length = readlink(link, path, sizeof path - 1);
  if (folder == NULL || length <= 0) return 0;
  path[length] = '\0';
  snprintf(note, size, "%s/%s", folder, strrchr(path, '/') + 1);
  return 1;
}

static int disk_fails(void) {
  char path[4096];
  const char* folder = getenv("FAILING_DISK");
  if (folder == NULL) return 0;
  snprintf(path, sizeof path, "%s/fail", folder);
  return access(path, F_OK) == 0;
}

static void wait_while_disk_hangs(void) {
  char path[4096];
  char note[4096];
  const char* folder = getenv("FAILING_DISK");
  if (folder == NULL) return;
  snprintf(path, sizeof path, "%s/hang", folder);
  snprintf(note, sizeof note, "%s/hanging", folder);
  while (access(path, F_OK) == 0) {
    close(open(note, O_WRONLY | O_CREAT, 0644));
    usleep(10000);
  }
}

static void wait_for_slow_disk(void) {
  char path[4096];
  unsigned milliseconds = 0;
  const char* folder = getenv("FAILING_DISK");
  if (folder == NULL) return;
  snprintf(path, sizeof path, "%s/delay", folder);
  FILE* file = fopen(path, "r");
  if (file == NULL) return;
  if (fscanf(file, "%u", &milliseconds) == 1) usleep(1000 * milliseconds);
  fclose(file);
}

static void lose_unsynced(int fd) {
  char note[8192];
  char link[64];
  struct stat about;
  long long synced = 0;
  if (!note_of(fd, note, sizeof note) || fstat(fd, &about) != 0 || !S_ISREG(about.st_mode)) return;
  FILE* file = fopen(note, "r");
  if (file != NULL) {
    if (fscanf(file, "%lld", &synced) != 1) synced = 0;
    fclose(file);
  }
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  const int again = open(link, O_WRONLY);
  if (again < 0) return;
  /* Longer and shorter again: the bytes between are a hole. */
  if (synced < about.st_size && ftruncate(again, synced) == 0) {
    (void)!ftruncate(again, about.st_size);
  }
  close(again);
}

static void note_synced(int fd) {
  char note[8192];
  struct stat about;
  if (!note_of(fd, note, sizeof note) || fstat(fd, &about) != 0 || !S_ISREG(about.st_mode)) return;
  const int file = open(note, O_WRONLY | O_CREAT, 0644);
  if (file < 0) return;
  char text[32];
  const int size = snprintf(text, sizeof text, "%020lld\n", (long long)about.st_size);
  (void)!pwrite(file, text, (size_t)size, 0);
  close(file);
}

static void note_entries(int fd) {
  char note[8192];
  char path[8300];
  if (!note_of(fd, note, sizeof note)) return;
  snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
  DIR* directory = opendir(path);
  if (directory == NULL) return;
  snprintf(path, sizeof path, "%s.entries", note);
  FILE* file = fopen(path, "w");
  if (file != NULL) {
    struct stat about;
    for (const struct dirent* entry; (entry = readdir(directory)) != NULL;) {
      if (fstatat(fd, entry->d_name, &about, 0) != 0) continue;
      fprintf(file, "%s %llu\n", entry->d_name, (unsigned long long)about.st_ino);
    }
    fclose(file);
  }
  closedir(directory);
}

static int sync_by(const char* name, int fd) {
  int (*sync)(int) = (int (*)(int))dlsym(RTLD_NEXT, name);
  wait_while_disk_hangs();
  wait_for_slow_disk();
  if (disk_fails()) {
    lose_unsynced(fd);
    errno = EIO;
    return -1;
  }
  const int result = sync(fd);
  if (result == 0) {
    note_synced(fd);
    note_entries(fd);
  }
  return result;
}

int fsync(int fd) { return sync_by("fsync", fd); }
int fdatasync(int fd) { return sync_by("fdatasync", fd); }

static void wait_to_create(const char* name) {
  char path[4096];
  struct stat about;
  const char* folder = getenv("FAILING_DISK");
  if (folder == NULL || strstr(name, "temp-") == NULL || strstr(name, folder) != NULL) return;
  snprintf(path, sizeof path, "%s/hang", folder);
  if (stat(path, &about) == 0 && about.st_size > 0) wait_while_disk_hangs();
}

int open(const char* name, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  const mode_t mode = (flags & O_CREAT) != 0 ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  if ((flags & O_CREAT) != 0) wait_to_create(name);
  return openat(AT_FDCWD, name, flags, mode);
}

int mkostemp(char* name, int flags) {
  wait_to_create(name);
  return mkostemps(name, 0, flags);
}
