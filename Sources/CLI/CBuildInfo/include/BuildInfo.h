#pragma once

/// The abbreviated commit that `make` built from, with `-dirty` for local changes, or `unknown`.
const char *_Nonnull keelson_commit(void);

/// Whether this is the development build, in which few modules are optimised.
_Bool keelson_is_development_build(void);
