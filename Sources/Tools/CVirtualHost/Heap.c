/* With one thread, allocation needs no locks and reference counts no atomic instructions. */
#include "Internal.h"

#include <malloc.h>
#include <sys/mman.h>

void *__libc_malloc(size_t size), *__libc_realloc(void *block, size_t size), __libc_free(void *block);

#define ARENA_BYTES (8ULL << 30)
enum { CHUNK_BYTES = 1 << 16, STEP = 16, SMALL_MAX = 2048 };

static char *arena;
static size_t used;
/* Each chunk has blocks of one size, in steps. */
static uint8_t chunk_steps[ARENA_BYTES / CHUNK_BYTES];
static struct {
    void **freed;
    char *next, *end;
} classes[SMALL_MAX / STEP + 1];

/* 0 for a block of libc. */
static size_t steps_of(void *block) {
    size_t offset = (uintptr_t)block - (uintptr_t)arena;
    return offset < used ? chunk_steps[offset / CHUNK_BYTES] : 0;
}

__attribute__((noinline)) static void *carve(size_t steps) {
    if (!arena) {
        arena = mmap(NULL, ARENA_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
        madvise(arena, ARENA_BYTES, MADV_HUGEPAGE);
    }
    if ((size_t)(classes[steps].end - classes[steps].next) < steps * STEP) {
        if (arena == MAP_FAILED || used == ARENA_BYTES) return __libc_malloc(steps * STEP);
        chunk_steps[used / CHUNK_BYTES] = (uint8_t)steps;
        classes[steps].next = arena + used;
        classes[steps].end = arena + (used += CHUNK_BYTES);
    }
    return (classes[steps].next += steps * STEP) - steps * STEP;
}

void *malloc(size_t size) {
    if (size - 1 >= SMALL_MAX || !virtual_host.is_entered) return __libc_malloc(size);
    size_t steps = (size + STEP - 1) / STEP;
    void **block = classes[steps].freed;
    if (!block) return carve(steps);
    classes[steps].freed = *block;
    return block;
}

void free(void *block) {
    size_t steps = steps_of(block);
    if (!steps) return __libc_free(block);
    *(void **)block = classes[steps].freed;
    classes[steps].freed = block;
}

size_t malloc_usable_size(void *block) { return steps_of(block) * STEP ?: REAL(malloc_usable_size)(block); }

void *realloc(void *block, size_t size) {
    size_t old = steps_of(block) * STEP;
    if (!old) return __libc_realloc(block, size);
    if (size <= old) return block;
    void *larger = malloc(size);
    if (!larger) return NULL;
    memcpy(larger, block, old);
    free(block);
    return larger;
}

/* An object's second word counts its further strong references from bit 33 on, unless it is negative
   (RefCount.h of Swift's runtime). All other cases go to the runtime. */
#define REFERENCE (1LL << 33)
void *swift_nonatomic_retain(void *object), swift_nonatomic_release(void *object);

WEAK void *swift_retain(int64_t *object) {
    if ((intptr_t)object <= 0) return object;
    if (object[1] < 0) return swift_nonatomic_retain(object);
    object[1] += REFERENCE;
    return object;
}

WEAK void *swift_allocObject(void *type, size_t size, size_t alignment_mask) {
    /* That of a new object, as the runtime has set it. */
    static int64_t counts;
    int64_t *object = counts && alignment_mask < STEP ? malloc(size) : NULL;
    if (!object) {
        object = REAL(swift_allocObject)(type, size, alignment_mask);
        counts = object[1];
    }
    object[0] = (intptr_t)type;
    object[1] = counts;
    return object;
}

WEAK void swift_release(int64_t *object) {
    if ((intptr_t)object <= 0) return;
    if (object[1] < REFERENCE) return swift_nonatomic_release(object);
    object[1] -= REFERENCE;
}
