#ifndef KEELSON_CTLS_SHIM_H
#define KEELSON_CTLS_SHIM_H
#include <stdint.h>
#include <string.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
/* What OpenSSL has as macros, which Swift cannot call. */

/* Counts how often the other end changes its keys: OpenSSL sets no limit. */
static inline void keelson_tls_count_key_changes(
    int is_sent, int version, int kind, const void *message, size_t length, SSL *connection,
    void *unused) {
    (void)version;
    (void)unused;
    if (!is_sent && kind == SSL3_RT_HANDSHAKE && length > 0
        && *(const unsigned char *)message == SSL3_MT_KEY_UPDATE)
        SSL_set_app_data(
            connection, (void *)((uintptr_t)SSL_get_app_data(connection) + 1));
}

/* How often it has done so. */
static inline size_t keelson_tls_key_changes(const SSL *connection) {
    return (size_t)(uintptr_t)SSL_get_app_data(connection);
}

/* What holds for every connection: TLS 1.2 at least, or more where the system's configuration
   demands it; one handshake, and none that is shortened by what an earlier one has left; no memory
   for records while none is on its way; all certificates in a file of authorities count, not only
   those that have signed themselves, as with Go and libcurl. 0 if OpenSSL refuses. */
static inline int keelson_tls_prepare(SSL_CTX *context) {
    SSL_CTX_set_options(
        context, SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET);
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    SSL_CTX_set_msg_callback(context, keelson_tls_count_key_changes);
    return X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN)
        && SSL_CTX_set_num_tickets(context, 0)
        && (SSL_CTX_get_min_proto_version(context) >= TLS1_2_VERSION
            || SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION));
}

/* A ticket of TLS 1.2 would cost its connection's forward secrecy. */
static inline int keelson_tls_refuse_old_tickets(SSL *connection, int *alert, void *unused) {
    if (SSL_version(connection) < TLS1_3_VERSION) SSL_set_options(connection, SSL_OP_NO_TICKET);
    return SSL_TLSEXT_ERR_NOACK;
}

/* Accepts the session tickets of TLS 1.3 for a week, the most that it allows. `keys` has 80 bytes. */
static inline int keelson_tls_accept_tickets(SSL_CTX *context, const unsigned char *keys) {
    SSL_CTX_clear_options(context, SSL_OP_NO_TICKET);
    SSL_CTX_set_timeout(context, 7 * 86400);
    SSL_CTX_set_tlsext_servername_callback(context, keelson_tls_refuse_old_tickets);
    return SSL_CTX_set_session_id_context(context, keys, 16) && SSL_CTX_set_tlsext_ticket_keys(context, (void *)keys, 80);
}

/* Gives a client with a valid certificate a ticket, where those are accepted. */
static inline void keelson_tls_issue_ticket(SSL *connection) {
    if (!(SSL_get_options(connection) & SSL_OP_NO_TICKET) && SSL_get0_peer_certificate(connection) != NULL
        && SSL_get_verify_result(connection) == X509_V_OK && SSL_new_session_ticket(connection))
        SSL_do_handshake(connection);
}

/* Narrows the TLS versions; 0 for no upper bound. A higher minimum of the system stays. */
static inline int keelson_tls_set_versions(SSL_CTX *context, int lowest, int highest) {
    return (SSL_CTX_get_min_proto_version(context) >= lowest
            || SSL_CTX_set_min_proto_version(context, lowest))
        && (highest == 0 || SSL_CTX_set_max_proto_version(context, highest));
}

/* Chooses the first protocol of `known`, a list as ALPN has it with a zero behind it, that the
   client offers. Where there is none, the connection goes on without one. */
static inline int keelson_tls_choose_protocol(
    SSL *connection, const unsigned char **chosen, unsigned char *length,
    const unsigned char *offered, unsigned int offered_length, void *known) {
    unsigned char *choice = NULL;
    (void)connection;
    if (SSL_select_next_proto(
            &choice, length, (const unsigned char *)known,
            (unsigned int)strlen((const char *)known), offered, offered_length)
        != OPENSSL_NPN_NEGOTIATED)
        return SSL_TLSEXT_ERR_NOACK;
    *chosen = choice;
    return SSL_TLSEXT_ERR_OK;
}

/* Tells the server which name it is called by (SNI). */
static inline int keelson_tls_set_server_name(SSL *connection, const char *name) {
    return SSL_set_tlsext_host_name(connection, name) == 1;
}

/* Takes from an empty memory BIO what it keeps beyond so many bytes: it never lets go itself. */
static inline void keelson_tls_release(BIO *bio, size_t kept) {
    BUF_MEM *memory = NULL;
    if (BIO_ctrl_pending(bio) > 0 || BIO_get_mem_ptr(bio, &memory) <= 0 || memory->max <= kept)
        return;
    memory = BUF_MEM_new();
    if (memory != NULL) BIO_set_mem_buf(bio, memory, BIO_CLOSE);
}
#endif
