#ifndef KEELSON_CZSTD_SHIM_H
#define KEELSON_CZSTD_SHIM_H
#include <zstd.h>
#endif
