#ifndef KEELSON_CCREDENTIALS_SHIM_H
#define KEELSON_CCREDENTIALS_SHIM_H
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
/* Password hashes and token signatures, where the libraries need macros or function pointers. */

/* A function of libxcrypt, which is loaded at first use and stays; NULL if it is not installed. */
static inline void *keelson_crypt_function(const char *name) {
    void *library = dlopen("libcrypt.so.1", RTLD_NOW | RTLD_LOCAL);
    return library == NULL ? NULL : dlsym(library, name);
}

/* Writes the 60 characters of a bcrypt hash under the cost and salt of `setting`, or under `cost`
   and a random salt if `setting` is empty. 1 on success, 0 for a bad setting, -1 without libxcrypt. */
static inline int keelson_bcrypt(
    const char *password, const char *setting, unsigned long cost, unsigned char *hash) {
    enum { scratch_size = 32768 };
    char salt[192];
    char *(*make_salt)(const char *, unsigned long, const char *, int, char *, int) =
        keelson_crypt_function("crypt_gensalt_rn");
    char *(*make_hash)(const char *, const char *, void *, int) = keelson_crypt_function("crypt_rn");
    if (make_salt == NULL || make_hash == NULL) return -1;
    if (*setting == 0) setting = make_salt("$2a$", cost, NULL, 0, salt, sizeof salt);
    void *scratch = setting == NULL ? NULL : calloc(1, scratch_size);
    if (scratch == NULL) return 0;
    const char *found = make_hash(password, setting, scratch, scratch_size);
    int is_hash = found != NULL && strlen(found) == 60;
    if (is_hash) memcpy(hash, found, 60);
    OPENSSL_cleanse(scratch, scratch_size);
    free(scratch);
    return is_hash;
}

/* Whether a password has a hash in any format of crypt(3). 0 also without libxcrypt. */
static inline int keelson_crypt_matches(const char *password, const char *hash) {
    enum { scratch_size = 32768 };
    char *(*make_hash)(const char *, const char *, void *, int) = keelson_crypt_function("crypt_rn");
    void *scratch = make_hash == NULL ? NULL : calloc(1, scratch_size);
    if (scratch == NULL) return 0;
    const char *found = make_hash(password, hash, scratch, scratch_size);
    size_t size = strlen(hash);
    int matches = found != NULL && strlen(found) == size && CRYPTO_memcmp(found, hash, size) == 0;
    OPENSSL_cleanse(scratch, scratch_size);
    free(scratch);
    return matches;
}

static inline int keelson_no_passphrase(char *buffer, int size, int writes, void *context) {
    (void)buffer, (void)size, (void)writes, (void)context;
    return -1;
}

/* The private key in a PEM text, or the public one, which may be a certificate's. */
static inline EVP_PKEY *keelson_jwt_read_key(const unsigned char *text, int size, int is_private) {
    BIO *source = BIO_new_mem_buf(text, size);
    EVP_PKEY *key = is_private ? PEM_read_bio_PrivateKey(source, NULL, keelson_no_passphrase, NULL)
                               : PEM_read_bio_PUBKEY(source, NULL, keelson_no_passphrase, NULL);
    if (key == NULL && !is_private && BIO_reset(source) == 1) {
        X509 *certificate = PEM_read_bio_X509(source, NULL, keelson_no_passphrase, NULL);
        if (certificate != NULL) key = X509_get_pubkey(certificate);
        X509_free(certificate);
    }
    BIO_free(source);
    ERR_clear_error();
    return key;
}

/* `digest` is empty for EdDSA. */
static inline EVP_MD_CTX *keelson_jwt_begin(EVP_PKEY *key, const char *digest, int is_pss, int signs) {
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    EVP_PKEY_CTX *options = NULL;
    int is_ready = context != NULL
        && (signs ? EVP_DigestSignInit_ex : EVP_DigestVerifyInit_ex)(
               context, &options, *digest ? digest : NULL, NULL, NULL, key, NULL) == 1;
    if (is_ready && is_pss)
        is_ready = EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING) == 1
            && EVP_PKEY_CTX_set_rsa_pss_saltlen(
                   options, signs ? RSA_PSS_SALTLEN_DIGEST : RSA_PSS_SALTLEN_AUTO) == 1;
    if (is_ready) return context;
    EVP_MD_CTX_free(context);
    return NULL;
}

/* Signs as RFC 7518 has it, ECDSA as R and S of fixed width. Returns the length, 0 on failure. */
static inline size_t keelson_jwt_sign(
    EVP_PKEY *key, const char *digest, int is_pss, const unsigned char *text, size_t text_size,
    unsigned char *signature, size_t size) {
    EVP_MD_CTX *context = keelson_jwt_begin(key, digest, is_pss, 1);
    if (context == NULL || EVP_DigestSign(context, signature, &size, text, text_size) != 1) size = 0;
    EVP_MD_CTX_free(context);
    if (size > 0 && EVP_PKEY_is_a(key, "EC")) {
        const unsigned char *der = signature;
        ECDSA_SIG *pair = d2i_ECDSA_SIG(NULL, &der, (long)size);
        int half = (EVP_PKEY_get_bits(key) + 7) / 8;
        int fits = pair != NULL && BN_bn2binpad(ECDSA_SIG_get0_r(pair), signature, half) == half
            && BN_bn2binpad(ECDSA_SIG_get0_s(pair), signature + half, half) == half;
        size = fits ? 2 * (size_t)half : 0;
        ECDSA_SIG_free(pair);
    }
    ERR_clear_error();
    return size;
}

/* Whether a signature of `keelson_jwt_sign` is good; not for HMAC. */
static inline int keelson_jwt_verify(
    EVP_PKEY *key, const char *digest, int is_pss, const unsigned char *text, size_t text_size,
    const unsigned char *signature, size_t size) {
    unsigned char *der = NULL;
    if (EVP_PKEY_is_a(key, "EC")) {
        int half = (EVP_PKEY_get_bits(key) + 7) / 8;
        ECDSA_SIG *pair = size == 2 * (size_t)half ? ECDSA_SIG_new() : NULL;
        int der_size = 0;
        if (pair != NULL
            && ECDSA_SIG_set0(
                pair, BN_bin2bn(signature, half, NULL), BN_bin2bn(signature + half, half, NULL)))
            der_size = i2d_ECDSA_SIG(pair, &der);
        ECDSA_SIG_free(pair);
        if (der_size <= 0) return 0;
        signature = der;
        size = (size_t)der_size;
    }
    EVP_MD_CTX *context = keelson_jwt_begin(key, digest, is_pss, 0);
    int is_good = context != NULL && EVP_DigestVerify(context, signature, size, text, text_size) == 1;
    EVP_MD_CTX_free(context);
    OPENSSL_free(der);
    ERR_clear_error();
    return is_good;
}
#endif
