// A module of its own, so that a new commit compiles this file and nothing else.
#include "BuildInfo.h"

const char *keelson_commit(void) { return KEELSON_COMMIT; }

_Bool keelson_is_development_build(void) { return KEELSON_DEVELOPMENT; }
