/* This module's definitions take the place of libc's, libdispatch's and the Swift runtime's in the
   executable that links them, also for calls from shared libraries. Until virtual_host_enter they
   pass each call on. */
#undef _FORTIFY_SOURCE
#define _GNU_SOURCE
#include "CVirtualHost.h"

#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define REAL(name)                                                     \
    ({                                                                 \
        static __typeof__(&name) real;                                 \
        if (!real) real = (__typeof__(&name))dlsym(RTLD_NEXT, #name);  \
        real;                                                          \
    })

/* So that `make build` can link the toolchain's libraries statically. That binary cannot simulate. */
#define WEAK __attribute__((weak))

extern struct virtual_host {
    bool is_entered;
    long process;
    uint32_t address;
    int64_t monotonic, wall;
    void (*schedule)(virtual_host_wait, int64_t);
} virtual_host;

static inline void forbid(const char *what) {
    if (!virtual_host.is_entered) return;
    fprintf(stderr, "simulated code %s\n", what);
    abort();
}
