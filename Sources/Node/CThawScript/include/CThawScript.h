#pragma once

/// The text of thaw.sh.
const char *_Nonnull keelson_thaw_script(void);
