// Preloaded into a store's JVM. Syncs of commit log segments take 1 to 6 ms and end out of order.
//
// After SLOW_DISK_FAILING_SYNC syncs (0 for never), one loses what was written since the previous
// one: the first that overtakes another, or else the 20th. As on Linux, each file that is open at
// that time reports the error once, and later syncs succeed.
//
// Appends lines to SLOW_DISK_REPORT: "overlap" once, and "lost FROM TO PATH".
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MAX_FILES 1024

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static char dirty_path[PATH_MAX];
static long dirty_from, dirty_to, syncs, running, begun, arrived;
static char overlapped, failed, has_error[MAX_FILES];

static int is_segment(int fd, char *path) {
  char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, PATH_MAX - 1);
  path[length < 0 ? 0 : length] = 0;
  return fd < MAX_FILES && strstr(path, "/segment-") != NULL;
}

static int open_report(void) {
  return open(getenv("SLOW_DISK_REPORT"), O_WRONLY | O_CREAT | O_APPEND, 0644);
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t offset) {
  ssize_t (*real)(int, const void *, size_t, off64_t) = dlsym(RTLD_NEXT, "pwrite64");
  char path[PATH_MAX];
  if (!is_segment(fd, path)) return real(fd, bytes, count, offset);
  pthread_mutex_lock(&lock);
  ssize_t written = real(fd, bytes, count, offset);
  int error = errno;
  if (dirty_to == 0 || strcmp(path, dirty_path) != 0) {
    strcpy(dirty_path, path);
    dirty_from = dirty_to = offset;
  }
  if (offset < dirty_from) dirty_from = offset;
  if (offset + written > dirty_to) dirty_to = offset + written;
  pthread_mutex_unlock(&lock);
  errno = error;
  return written;
}

static void lose_dirty_range(void) {
  failed = 1;
  char path[PATH_MAX];
  for (int fd = 0; fd < MAX_FILES; fd++) {
    has_error[fd] = is_segment(fd, path) && strcmp(path, dirty_path) == 0;
  }
  int report = open_report();
  dprintf(report, "lost %ld %ld %s\n", dirty_from, dirty_to, dirty_path);
  close(report);
}

static void count_running(int change) {
  pthread_mutex_lock(&lock);
  running += change;
  if (running > 1 && !overlapped) {
    overlapped = 1;
    int report = open_report();
    dprintf(report, "overlap\n");
    close(report);
  }
  pthread_mutex_unlock(&lock);
}

int fdatasync(int fd) {
  int (*real)(int) = dlsym(RTLD_NEXT, "fdatasync");
  char path[PATH_MAX];
  if (!is_segment(fd, path)) return real(fd);
  count_running(1);
  long ticket = __atomic_fetch_add(&begun, 1, __ATOMIC_SEQ_CST);
  usleep(random() % 5 == 0 ? 5000 : 1000 + random() % 1000);

  pthread_mutex_lock(&lock);
  int overtakes = ticket > arrived++;
  if (dirty_to != 0 && strcmp(path, dirty_path) == 0) {
    long first = atol(getenv("SLOW_DISK_FAILING_SYNC"));
    if (first > 0 && !failed && ++syncs >= first + (overtakes ? 0 : 20)) lose_dirty_range();
    dirty_to = 0;
  }
  int error = has_error[fd] ? EIO : 0;
  has_error[fd] = 0;
  pthread_mutex_unlock(&lock);

  if (real(fd) != 0) error = errno;
  // A failure returns late, so that a sync which does not see it has time to confirm.
  usleep(error ? 20000 : random() % 1000);
  count_running(-1);
  errno = error;
  return error ? -1 : 0;
}
