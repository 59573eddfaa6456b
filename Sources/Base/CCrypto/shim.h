#ifndef KEELSON_CCRYPTO_SHIM_H
#define KEELSON_CCRYPTO_SHIM_H
#include <string.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>
/* What OpenSSL has as macros, or with a variable list of arguments, which Swift cannot call. */

/* A new key on the curve P-256; NULL if there is none to be had. */
static inline EVP_PKEY *keelson_make_p256_key(void) {
    return EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
}

/* A new key of a type that a pod certificate can have; NULL for another type. */
static inline EVP_PKEY *keelson_make_key(const char *type) {
    if (strcmp(type, "ED25519") == 0) return EVP_PKEY_Q_keygen(NULL, NULL, "ED25519");
    if (strcmp(type, "RSA3072") == 0) return EVP_PKEY_Q_keygen(NULL, NULL, "RSA", (size_t)3072);
    if (strcmp(type, "RSA4096") == 0) return EVP_PKEY_Q_keygen(NULL, NULL, "RSA", (size_t)4096);
    if (strcmp(type, "ECDSAP256") == 0) return keelson_make_p256_key();
    if (strcmp(type, "ECDSAP384") == 0) return EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-384");
    if (strcmp(type, "ECDSAP521") == 0) return EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-521");
    return NULL;
}

/* Frees what OpenSSL has allocated for its caller. */
static inline void keelson_free(void *memory) {
    OPENSSL_free(memory);
}

/* Adds an extension written as in x509v3_config; 1 on success. */
static inline int keelson_add_extension(X509 *certificate, X509 *issuer, const char *name,
                                        const char *value) {
    X509V3_CTX context;
    X509V3_set_ctx(&context, issuer, certificate, NULL, NULL, 0);
    X509_EXTENSION *extension = X509V3_EXT_nconf(NULL, &context, name, value);
    int result = extension != NULL && X509_add_ext(certificate, extension, -1) == 1;
    X509_EXTENSION_free(extension);
    return result;
}

/* Signs with SHA-256, or without a digest where the key's algorithm has its own. */
static inline int keelson_sign_certificate(X509 *certificate, EVP_PKEY *key) {
    int is_edwards = EVP_PKEY_is_a(key, "ED25519") || EVP_PKEY_is_a(key, "ED448");
    return X509_sign(certificate, key, is_edwards ? NULL : EVP_sha256());
}
#endif
