/*
 * Preloaded into a peer's JVM, this makes every sync take longer. It wraps libc, so it covers Java's
 * FileChannel.force and native libraries alike. SyncDelayLibrary compiles it, and writes the settings
 * to the file that LEVEE_SYNC_DELAY_FILE names. They can change while the JVM runs.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

struct settings {
  int64_t micros;
  int64_t queued;
};

static const volatile struct settings *shared;
static int (*libc_fsync)(int);
static int (*libc_fdatasync)(int);
static int (*libc_msync)(void *, size_t, int);

/* A ticket lock, because a mutex would let a thread that syncs in a loop starve the others. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t advanced = PTHREAD_COND_INITIALIZER;
static unsigned long next_ticket;
static unsigned long serving;

__attribute__((constructor)) static void set_up(void) {
  const char *path = getenv("LEVEE_SYNC_DELAY_FILE");
  int fd = path ? open(path, O_RDONLY) : -1;
  shared = mmap(NULL, sizeof *shared, PROT_READ, MAP_SHARED, fd, 0);
  if (shared == MAP_FAILED) {
    perror("sync-delay: cannot map the file that LEVEE_SYNC_DELAY_FILE names");
    _exit(1);
  }
  close(fd);
  libc_fsync = dlsym(RTLD_NEXT, "fsync");
  libc_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
  libc_msync = dlsym(RTLD_NEXT, "msync");
}

/* Returns the settings for this sync. */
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

/* Returns the result of the real sync, with its errno. */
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

int fsync(int fd) {
  struct settings delay = begin_sync();
  return end_sync(delay, libc_fsync(fd));
}

int fdatasync(int fd) {
  struct settings delay = begin_sync();
  return end_sync(delay, libc_fdatasync(fd));
}

int msync(void *address, size_t length, int flags) {
  if (!(flags & MS_SYNC)) {
    return libc_msync(address, length, flags);
  }
  struct settings delay = begin_sync();
  return end_sync(delay, libc_msync(address, length, flags));
}
