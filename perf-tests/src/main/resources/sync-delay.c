/*
 * Preloaded into a peer's JVM, this makes every sync take DELAY_MICROS longer. It wraps libc, so it
 * covers Java's FileChannel.force and native libraries alike. SyncDelayLibrary compiles it and
 * defines DELAY_MICROS and QUEUED.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static int (*libc_fsync)(int);
static int (*libc_fdatasync)(int);
static int (*libc_msync)(void *, size_t, int);

/* A ticket lock, because a mutex would let a thread that syncs in a loop starve the others. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t advanced = PTHREAD_COND_INITIALIZER;
static unsigned long next_ticket;
static unsigned long serving;

__attribute__((constructor)) static void find_libc(void) {
  libc_fsync = dlsym(RTLD_NEXT, "fsync");
  libc_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
  libc_msync = dlsym(RTLD_NEXT, "msync");
}

static void begin_sync(void) {
  if (QUEUED) {
    pthread_mutex_lock(&lock);
    unsigned long ticket = next_ticket++;
    while (ticket != serving) {
      pthread_cond_wait(&advanced, &lock);
    }
    pthread_mutex_unlock(&lock);
  }
}

/* Returns the result of the real sync, with its errno. */
static int end_sync(int result) {
  int error = errno;
  struct timespec left = {DELAY_MICROS / 1000000, DELAY_MICROS % 1000000 * 1000};
  while (nanosleep(&left, &left) != 0 && errno == EINTR) {
  }
  if (QUEUED) {
    pthread_mutex_lock(&lock);
    serving++;
    pthread_cond_broadcast(&advanced);
    pthread_mutex_unlock(&lock);
  }
  errno = error;
  return result;
}

int fsync(int fd) {
  begin_sync();
  return end_sync(libc_fsync(fd));
}

int fdatasync(int fd) {
  begin_sync();
  return end_sync(libc_fdatasync(fd));
}

int msync(void *address, size_t length, int flags) {
  if (!(flags & MS_SYNC)) {
    return libc_msync(address, length, flags);
  }
  begin_sync();
  return end_sync(libc_msync(address, length, flags));
}
