// The compiler tracks what #embed reads, so an edit rebuilds this file alone.
#include "CThawScript.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

const char *keelson_thaw_script(void) {
    static const unsigned char text[] = {
#embed "thaw.sh" suffix(, 0)
    };
    return (const char *)text;
}
