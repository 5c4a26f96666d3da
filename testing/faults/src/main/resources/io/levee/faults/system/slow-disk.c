// Preloaded into a JVM, this makes syncs slow. It wraps libc, so it covers Java's FileChannel.force
// and native libraries alike.
//
// For the benchmarks (SyncDelayLibrary), every sync takes longer by the time in the file that
// LEVEE_SYNC_DELAY_FILE names. That file can change while the JVM runs.
//
// For the campaigns (SlowDisk), it is compiled with SEGMENT_FAULTS. Syncs of commit log segments
// then take 1 to 6 ms and end out of order.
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
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

struct settings {
  int64_t micros;
  int64_t queued;
};

static const struct settings no_delay;
static const volatile struct settings *shared = &no_delay;
static int (*libc_fsync)(int);
static int (*libc_fdatasync)(int);
static int (*libc_msync)(void *, size_t, int);

// A ticket lock, because a mutex would let a thread that syncs in a loop starve the others.
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t advanced = PTHREAD_COND_INITIALIZER;
static unsigned long next_ticket;
static unsigned long serving;

static void map_settings(const char *path) {
  int fd = open(path, O_RDONLY);
  shared = mmap(NULL, sizeof *shared, PROT_READ, MAP_SHARED, fd, 0);
  if (shared == MAP_FAILED) {
    perror("slow-disk: cannot map the file that LEVEE_SYNC_DELAY_FILE names");
    _exit(1);
  }
  close(fd);
}

__attribute__((constructor)) static void set_up(void) {
  const char *path = getenv("LEVEE_SYNC_DELAY_FILE");
  if (path) map_settings(path);
  libc_fsync = dlsym(RTLD_NEXT, "fsync");
  libc_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
  libc_msync = dlsym(RTLD_NEXT, "msync");
}

// Returns the settings for this sync.
static struct settings begin_sync(void) {
  struct settings delay = {shared->micros, shared->queued};
  if (delay.queued) {
    pthread_mutex_lock(&lock);
    unsigned long ticket = next_ticket++;
    while (ticket != serving) {
      pthread_cond_wait(&advanced, &lock);
    }
    pthread_mutex_unlock(&lock);
  }
  return delay;
}

// Returns the result of the real sync, with its errno.
static int end_sync(struct settings delay, int result) {
  int error = errno;
  struct timespec left = {delay.micros / 1000000, delay.micros % 1000000 * 1000};
  while (delay.micros > 0 && nanosleep(&left, &left) != 0 && errno == EINTR) {
  }
  if (delay.queued) {
    pthread_mutex_lock(&lock);
    serving++;
    pthread_cond_broadcast(&advanced);
    pthread_mutex_unlock(&lock);
  }
  errno = error;
  return result;
}

#ifdef SEGMENT_FAULTS
#define MAX_FILES 1024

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

static int sync_data(int fd) {
  char path[PATH_MAX];
  if (!is_segment(fd, path)) return libc_fdatasync(fd);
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

  if (libc_fdatasync(fd) != 0) error = errno;
  // A failure returns late, so that a sync which does not see it has time to confirm.
  usleep(error ? 20000 : random() % 1000);
  count_running(-1);
  errno = error;
  return error ? -1 : 0;
}
#else
#define sync_data libc_fdatasync
#endif

int fsync(int fd) {
  struct settings delay = begin_sync();
  return end_sync(delay, libc_fsync(fd));
}

int fdatasync(int fd) {
  struct settings delay = begin_sync();
  return end_sync(delay, sync_data(fd));
}

int msync(void *address, size_t length, int flags) {
  if (!(flags & MS_SYNC)) {
    return libc_msync(address, length, flags);
  }
  struct settings delay = begin_sync();
  return end_sync(delay, libc_msync(address, length, flags));
}
