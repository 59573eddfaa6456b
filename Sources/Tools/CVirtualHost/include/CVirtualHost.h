#ifndef KEELSON_CVIRTUALHOST_H
#define KEELSON_CVIRTUALHOST_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* One wait of a fiber. Fibers take the place of threads and of dispatch queues' workers. */
typedef struct {
    uintptr_t fiber;
    uint64_t ticket;
    long process;
} virtual_host_wait;

/* Gives the children of this process the same addresses in each run, where the kernel allows it. */
void virtual_host_fix_addresses(void);

/* From now on the process has one thread, virtual clocks and seeded randomness, creates files only
   below its working directory, and reaches no network. `schedule` must have a wait resumed after so
   many nanoseconds. `print` gets standard output and error, and returns whether it has taken them. */
void virtual_host_enter(uint64_t seed, void (*schedule)(virtual_host_wait, int64_t),
                        bool (*print)(const void *, size_t));

/* Says whose code runs next, with its machine's IPv4 address and clocks. */
void virtual_host_switch(long process, uint32_t address, int64_t monotonic, int64_t wall);

/* Runs a fiber until it waits again. A wait that has ended otherwise is ignored. */
void virtual_host_resume(virtual_host_wait wait);

/* Blocks the current fiber until `key` is woken, for at most so many nanoseconds if not negative. */
void virtual_host_park(uintptr_t key, int64_t nanoseconds);
void virtual_host_wake(uintptr_t key);

/* Whether the first certificate of `chain` is valid now under one of `authorities`, both in PEM, and
   for the IP address `host` unless that is empty. */
bool virtual_host_verify(const char *chain, const char *authorities, const char *host);

#endif
