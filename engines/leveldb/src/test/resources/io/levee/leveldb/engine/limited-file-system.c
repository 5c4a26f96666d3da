/* Preloaded by LimitedFileSystemTest. Each macro takes one ability from every file system. */
#define _GNU_SOURCE
#include <errno.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int fail(int error) {
  errno = error;
  return -1;
}

#ifdef NO_LINKS
int link(const char *existing, const char *name) { return fail(EOPNOTSUPP); }
int symlink(const char *target, const char *name) { return fail(EOPNOTSUPP); }
#endif

#ifdef NO_PERMISSIONS
int chmod(const char *path, mode_t mode) { return fail(EPERM); }
int fchmod(int fd, mode_t mode) { return fail(EPERM); }
#endif

#ifdef NO_DIRECTORY_SYNC
int fsync(int fd) {
  struct stat file;
  return fstat(fd, &file) == 0 && S_ISDIR(file.st_mode) ? fail(EINVAL) : syscall(SYS_fsync, fd);
}
#endif

#ifdef NO_SHARED_MAPS
void *mmap64(void *at, size_t length, int protection, int flags, int fd, off64_t offset) {
  long result = fd >= 0 && (flags & MAP_SHARED) && (protection & PROT_WRITE)
                    ? fail(ENODEV)
                    : syscall(SYS_mmap, at, length, protection, flags, fd, offset);
  return (void *)result;
}

void *mmap(void *at, size_t length, int protection, int flags, int fd, off_t offset) {
  return mmap64(at, length, protection, flags, fd, offset);
}
#endif
