// A C interface to RE2, which has only a C++ one.
#pragma once
#include <stdbool.h>
#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef struct keelson_re2 keelson_re2;

/// Never null; ask keelson_re2_error whether the pattern was valid.
keelson_re2 *_Nonnull keelson_re2_compile(const char *_Nonnull pattern, size_t length);
/// The same for a pattern that matches any bytes, valid UTF-8 or not, within 1 MiB of memory.
keelson_re2 *_Nonnull keelson_re2_compile_bytes(const char *_Nonnull pattern, size_t length);
void keelson_re2_free(keelson_re2 *_Nonnull regex);
/// Null for a valid pattern. Otherwise a message that lives as long as `regex`.
const char *_Nullable keelson_re2_error(const keelson_re2 *_Nonnull regex);
/// The number of instructions of the compiled program.
int keelson_re2_size(const keelson_re2 *_Nonnull regex);
bool keelson_re2_matches(
    const keelson_re2 *_Nonnull regex, const char *_Nonnull text, size_t length);
/// Finds the leftmost match that starts at or after `from`, as byte offsets.
bool keelson_re2_find(
    const keelson_re2 *_Nonnull regex, const char *_Nonnull text, size_t length, size_t from,
    size_t *_Nonnull start, size_t *_Nonnull end);
/// Writes the start and end of the leftmost match and its groups, `count` pairs in all and at most
/// ten. A group that took no part is empty.
bool keelson_re2_groups(
    const keelson_re2 *_Nonnull regex, const unsigned char *_Nonnull text, size_t length,
    size_t *_Nonnull offsets, int count);

#ifdef __cplusplus
}
#endif
