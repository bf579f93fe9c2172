// Stand-ins for DNS and for a disk that hangs, for LD_PRELOAD. No lookup leaves the machine.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

// Each line of the file $RECORDS has a name, and an address or the word "hang".
int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
    __typeof__(getaddrinfo) *real = dlsym(RTLD_NEXT, "getaddrinfo");
    FILE *records = fopen(getenv("RECORDS"), "r");
    char name[64], address[64];
    struct addrinfo **end = found;
    while (fscanf(records, "%63s %63s", name, address) == 2) {
        if (strcmp(name, host) != 0) continue;
        while (strcmp(address, "hang") == 0) pause();
        if (real(address, service, hints, end) == 0) end = &(*end)->ai_next;
    }
    fclose(records);
    return end == found ? EAI_AGAIN : 0;
}

// The disk hangs while the file $HUNG exists.
int fsync(int file) {
    while (getenv("HUNG") && access(getenv("HUNG"), F_OK) == 0) usleep(50000);
    return syscall(SYS_fsync, file);
}

int fdatasync(int file) { return fsync(file); }
