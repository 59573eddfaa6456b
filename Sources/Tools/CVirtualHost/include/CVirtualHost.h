#ifndef KEELSON_CVIRTUALHOST_H
#define KEELSON_CVIRTUALHOST_H

#include <stdbool.h>
#include <stdint.h>

/* From now on the process has virtual clocks and seeded randomness, creates files only below its
   working directory, and aborts at a thread or a socket. Blocks for dispatch queues go to `submit`. */
void virtual_host_enter(uint64_t seed, void (*submit)(uintptr_t block));

/* Runs and releases such a block. */
void virtual_host_run(uintptr_t block);

void virtual_host_set_time(int64_t monotonic_nanoseconds, int64_t wall_nanoseconds);

/* Whether the first certificate of `chain` is valid now under one of `authorities`; both are PEM. */
bool virtual_host_verify(const char *chain, const char *authorities);

#endif
