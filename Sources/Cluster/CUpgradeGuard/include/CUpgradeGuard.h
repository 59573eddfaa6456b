#pragma once

/// The text of guard.sh.
const char *_Nonnull keelson_upgrade_guard(void);
