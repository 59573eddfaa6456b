#ifndef KEELSON_CNGHTTP2_SHIM_H
#define KEELSON_CNGHTTP2_SHIM_H
#include <nghttp2/nghttp2.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* The memory of one session. Small blocks return to a free list for their size, since each request
   needs the same few again. A block is preceded by 16 bytes that hold its size class, or zero if it
   is too large for a list. */
enum { keelson_h2_step = 32, keelson_h2_classes = 16, keelson_h2_kept_max = 64 << 10 };

typedef struct keelson_h2_pool {
    nghttp2_mem functions;
    void *lists[keelson_h2_classes + 1];
    size_t kept;
} keelson_h2_pool;

static inline size_t *keelson_h2_header(void *block) { return (size_t *)((char *)block - 16); }

static inline void *keelson_h2_malloc(size_t size, void *user) {
    keelson_h2_pool *pool = (keelson_h2_pool *)user;
    size_t kind = size < keelson_h2_step * keelson_h2_classes ? size / keelson_h2_step + 1 : 0;
    void *block = pool->lists[kind];
    if (block != NULL) {
        pool->lists[kind] = *(void **)block;
        pool->kept -= kind * keelson_h2_step;
        return block;
    }
    if (size > SIZE_MAX - 16) return NULL;
    size_t *header = (size_t *)malloc(16 + (kind == 0 ? size : kind * keelson_h2_step));
    if (header == NULL) return NULL;
    *header = kind;
    return (char *)header + 16;
}

static inline void keelson_h2_free(void *block, void *user) {
    keelson_h2_pool *pool = (keelson_h2_pool *)user;
    if (block == NULL) return;
    size_t kind = *keelson_h2_header(block);
    if (kind == 0 || pool->kept >= keelson_h2_kept_max) {
        free(keelson_h2_header(block));
        return;
    }
    *(void **)block = pool->lists[kind];
    pool->lists[kind] = block;
    pool->kept += kind * keelson_h2_step;
}

static inline void *keelson_h2_calloc(size_t count, size_t size, void *user) {
    size_t total;
    if (__builtin_mul_overflow(count, size, &total)) return NULL;
    void *block = keelson_h2_malloc(total, user);
    return block == NULL ? NULL : memset(block, 0, total);
}

static inline void *keelson_h2_realloc(void *block, size_t size, void *user) {
    if (block == NULL) return keelson_h2_malloc(size, user);
    size_t capacity = *keelson_h2_header(block) * keelson_h2_step;
    if (capacity == 0) {
        char *header = size > SIZE_MAX - 16 ? NULL : (char *)realloc(keelson_h2_header(block), 16 + size);
        return header == NULL ? NULL : header + 16;
    }
    if (size <= capacity) return block;
    void *larger = keelson_h2_malloc(size, user);
    if (larger == NULL) return NULL;
    memcpy(larger, block, capacity);
    keelson_h2_free(block, user);
    return larger;
}

/* Returns NULL if there is no memory, and nghttp2 then uses malloc. */
static inline nghttp2_mem *keelson_h2_pool_new(void) {
    keelson_h2_pool *pool = (keelson_h2_pool *)calloc(1, sizeof *pool);
    if (pool == NULL) return NULL;
    pool->functions = (nghttp2_mem){
        pool, keelson_h2_malloc, keelson_h2_free, keelson_h2_calloc, keelson_h2_realloc};
    return &pool->functions;
}

/* The pool's session must have been deleted. */
static inline void keelson_h2_pool_delete(nghttp2_mem *functions) {
    if (functions == NULL) return;
    keelson_h2_pool *pool = (keelson_h2_pool *)functions->mem_user_data;
    for (size_t kind = 1; kind <= keelson_h2_classes; kind += 1) {
        while (pool->lists[kind] != NULL) {
            void *block = pool->lists[kind];
            pool->lists[kind] = *(void **)block;
            free(keelson_h2_header(block));
        }
    }
    free(pool);
}

/* The headers and trailers of a successful gRPC call are constants, which nghttp2 need not copy. */
#define KEELSON_H2_FIELD(name, value) \
    {(uint8_t *)name, (uint8_t *)value, sizeof name - 1, sizeof value - 1, \
        NGHTTP2_NV_FLAG_NO_COPY_NAME | NGHTTP2_NV_FLAG_NO_COPY_VALUE}

static inline int keelson_h2_submit_grpc_response(
    nghttp2_session *session, int32_t stream, nghttp2_data_provider body) {
    const nghttp2_nv fields[] = {
        KEELSON_H2_FIELD(":status", "200"), KEELSON_H2_FIELD("content-type", "application/grpc")};
    return nghttp2_submit_response(session, stream, fields, 2, &body);
}

static inline int keelson_h2_submit_grpc_ok(nghttp2_session *session, int32_t stream) {
    const nghttp2_nv fields[] = {KEELSON_H2_FIELD("grpc-status", "0")};
    return nghttp2_submit_trailer(session, stream, fields, 1);
}
#endif
