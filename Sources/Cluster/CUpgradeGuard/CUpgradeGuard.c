// The compiler tracks what #embed reads, so an edit rebuilds this file alone.
#include "CUpgradeGuard.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

const char *keelson_upgrade_guard(void) {
    static const unsigned char text[] = {
#embed "guard.sh" suffix(, 0)
    };
    return (const char *)text;
}
