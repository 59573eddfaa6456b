#ifndef KEELSON_CDESCRIPTORS_H
#define KEELSON_CDESCRIPTORS_H

/* Nothing to call: it is enough that this is linked into the program of the tests. */

#endif
