#ifndef KEELSON_CCRYPTO_SHIM_H
#define KEELSON_CCRYPTO_SHIM_H
#include <openssl/evp.h>
#include <openssl/x509.h>
/* What OpenSSL has as macros, or with a variable list of arguments, which Swift cannot call. */

/* A new key on the curve P-256; NULL if there is none to be had. */
static inline EVP_PKEY *keelson_make_p256_key(void) {
    return EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
}

/* Frees what OpenSSL has allocated for its caller. */
static inline void keelson_free(void *memory) {
    OPENSSL_free(memory);
}
#endif
