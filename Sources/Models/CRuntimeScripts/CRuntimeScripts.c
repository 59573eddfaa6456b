// The compiler tracks what #embed reads, so an edit rebuilds this file alone.
#include "CRuntimeScripts.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

const char *keelson_install_packages_script(void) {
    static const unsigned char text[] = {
#embed "install_packages.py" suffix(, 0)
    };
    return (const char *)text;
}

const char *keelson_llama_server_script(void) {
    static const unsigned char text[] = {
#embed "llama-server.sh" suffix(, 0)
    };
    return (const char *)text;
}

const char *keelson_llama_gpu_script(void) {
    static const unsigned char text[] = {
#embed "llama-gpu.sh" suffix(, 0)
    };
    return (const char *)text;
}

const char *keelson_read_parquet_script(void) {
    static const unsigned char text[] = {
#embed "read_parquet.py" suffix(, 0)
    };
    return (const char *)text;
}
