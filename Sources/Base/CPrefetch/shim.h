#ifndef KEELSON_CPREFETCH_SHIM_H
#define KEELSON_CPREFETCH_SHIM_H
#include <stdint.h>

/* Asks the processor for the cache line of an address. Never faults, whatever the address. */
static inline void keelson_prefetch(uintptr_t address) {
    __builtin_prefetch((const void *)address, 0, 3);
}
#endif
