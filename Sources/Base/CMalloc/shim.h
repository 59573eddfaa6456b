#include <malloc.h>

/* For a process that relays buffers of megabytes: they reuse freed pages, which the kernel would
   otherwise zero for each. One arena, since malloc_trim cannot shrink the top of any other.
   Call it before a thread starts. */
static inline void keelson_reuse_large_buffers(void) {
    mallopt(M_ARENA_MAX, 1);
    mallopt(M_MMAP_THRESHOLD, 32 << 20);
    mallopt(M_TRIM_THRESHOLD, 128 << 20);
}
