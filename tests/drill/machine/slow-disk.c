// Preloaded into all programs of a machine. While /run/slow-disk exists, each sync takes eight seconds.

#include <sys/syscall.h>
#include <unistd.h>

static int sync_slowly(long call, int file) {
  if (access("/run/slow-disk", F_OK) == 0) sleep(8);
  return syscall(call, file);
}

int fsync(int file) { return sync_slowly(SYS_fsync, file); }
int fdatasync(int file) { return sync_slowly(SYS_fdatasync, file); }
