/* A simulated machine has loopback and one address. Sockets only answer questions about those. */
#include "Internal.h"

#include <fcntl.h>
#include <ifaddrs.h>
#include <netinet/in.h>
#include <sys/epoll.h>

static int last_type;

int socket(int domain, int type, int protocol) {
    last_type = type & 0xF;
    static int nothing = -1;
    if (nothing < 0) nothing = openat(AT_FDCWD, "/dev/null", O_RDONLY | O_CLOEXEC);
    return dup(nothing);
}

/* libcurl does without. */
int socketpair(int domain, int type, int protocol, int ends[2]) {
    if (!virtual_host.is_entered) return REAL(socketpair)(domain, type, protocol, ends);
    errno = EMFILE;
    return -1;
}

static struct sockaddr_in own_address(void) {
    return (struct sockaddr_in){AF_INET, htons(2380), {htonl(virtual_host.address)}};
}

int bind(int file, __CONST_SOCKADDR_ARG place, socklen_t size) {
    uint32_t address = ntohl(place.__sockaddr_in__->sin_addr.s_addr);
    errno = EADDRNOTAVAIL;
    return !address || address >> 24 == 127 || address == virtual_host.address ? 0 : -1;
}

int connect(int file, __CONST_SOCKADDR_ARG place, socklen_t size) {
    if (last_type != SOCK_DGRAM) forbid("opened a real connection");
    return 0;
}

int getsockname(int file, __SOCKADDR_ARG place, socklen_t *size) {
    *place.__sockaddr_in__ = own_address();
    return 0;
}

int getifaddrs(struct ifaddrs **list) {
    static struct sockaddr_in address;
    static struct ifaddrs device = {.ifa_name = "eth0", .ifa_addr = (struct sockaddr *)&address};
    address = own_address();
    *list = &device;
    return 0;
}

void freeifaddrs(struct ifaddrs *list) {}
unsigned if_nametoindex(const char *name) { return 1; }

int epoll_create(int size) {
    forbid("made a real event loop");
    return REAL(epoll_create)(size);
}

int epoll_create1(int flags) {
    forbid("made a dispatch source");
    return REAL(epoll_create1)(flags);
}
