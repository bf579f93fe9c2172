// For LD_PRELOAD. The file $DISK_FAULT says what is wrong with the disk: "hung", "read-only", or nothing.

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static char fault(void) {
    char first = 0;
    int file = open(getenv("DISK_FAULT"), O_RDONLY);
    if (read(file, &first, 1) < 1) first = 0;
    close(file);
    return first;
}

static void wait_while_hung(void) {
    while (fault() == 'h') usleep(50000);
}

int fsync(int file) {
    wait_while_hung();
    return syscall(SYS_fsync, file);
}

int fdatasync(int file) { return fsync(file); }

ssize_t pwrite64(int file, const void *bytes, size_t count, off64_t at) {
    wait_while_hung();
    if (fault() != 'r') return syscall(SYS_pwrite64, file, bytes, count, at);
    errno = EROFS;
    return -1;
}
