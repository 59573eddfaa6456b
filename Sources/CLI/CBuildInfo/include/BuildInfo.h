#pragma once

/// The abbreviated commit that `make` built from, with `-dirty` for local changes, or `unknown`.
const char *_Nonnull keelson_commit(void);
