#ifndef KEELSON_CCURL_SHIM_H
#define KEELSON_CCURL_SHIM_H
#include <curl/curl.h>
#include <openssl/ssl.h>
#include <pthread.h>
/* curl_easy_setopt and curl_easy_getinfo take a variable list of arguments, which Swift cannot
   call: one function for each type of argument that is used. */

static inline CURLcode keelson_curl_set_long(CURL *curl, CURLoption option, long value) {
    return curl_easy_setopt(curl, option, value);
}

static inline CURLcode keelson_curl_set_text(CURL *curl, CURLoption option, const char *text) {
    return curl_easy_setopt(curl, option, text);
}

static inline CURLcode keelson_curl_set_pointer(CURL *curl, CURLoption option, void *pointer) {
    return curl_easy_setopt(curl, option, pointer);
}

static inline CURLcode keelson_curl_set_headers(CURL *curl, struct curl_slist *headers) {
    return curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
}

typedef size_t (*keelson_curl_receiver)(char *bytes, size_t size, size_t count, void *context);

static inline CURLcode keelson_curl_set_receiver(
    CURL *curl, CURLoption option, keelson_curl_receiver receiver) {
    return curl_easy_setopt(curl, option, receiver);
}

static inline CURLcode keelson_curl_set_opener(
    CURL *curl, curl_opensocket_callback opener, void *context) {
    curl_easy_setopt(curl, CURLOPT_OPENSOCKETDATA, context);
    return curl_easy_setopt(curl, CURLOPT_OPENSOCKETFUNCTION, opener);
}

/* The URL of the request under way, after the redirects so far. */
static inline const char *keelson_curl_get_url(CURL *curl) {
    char *url = NULL;
    curl_easy_getinfo(curl, CURLINFO_EFFECTIVE_URL, &url);
    return url;
}

/* Copies the bytes. */
static inline CURLcode keelson_curl_set_blob(
    CURL *curl, CURLoption option, const void *bytes, size_t count) {
    struct curl_blob blob;
    blob.data = (void *)bytes;
    blob.len = count;
    blob.flags = CURL_BLOB_COPY;
    return curl_easy_setopt(curl, option, &blob);
}

/* Copies the bytes. */
static inline CURLcode keelson_curl_set_body(CURL *curl, const void *bytes, curl_off_t count) {
    CURLcode code = curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE, count);
    return code == CURLE_OK ? curl_easy_setopt(curl, CURLOPT_COPYPOSTFIELDS, bytes) : code;
}

static inline long keelson_curl_get_long(CURL *curl, CURLINFO info) {
    long value = 0;
    curl_easy_getinfo(curl, info, &value);
    return value;
}

/* The socket of the connection; -1 without one. */
static inline int keelson_curl_get_socket(CURL *curl) {
    curl_socket_t socket = CURL_SOCKET_BAD;
    curl_easy_getinfo(curl, CURLINFO_ACTIVESOCKET, &socket);
    return (int)socket;
}

static inline void keelson_curl_lock(CURL *curl, curl_lock_data data, curl_lock_access access, void *mutex) {
    pthread_mutex_lock(mutex);
}

static inline void keelson_curl_unlock(CURL *curl, curl_lock_data data, void *mutex) {
    pthread_mutex_unlock(mutex);
}

/* A cache of TLS sessions for handles on any thread. It initialises the mutex, which must outlive it. */
static inline void *keelson_curl_share_sessions(pthread_mutex_t *mutex) {
    CURLSH *share = curl_share_init();
    pthread_mutex_init(mutex, NULL);
    curl_share_setopt(share, CURLSHOPT_USERDATA, mutex);
    curl_share_setopt(share, CURLSHOPT_LOCKFUNC, keelson_curl_lock);
    curl_share_setopt(share, CURLSHOPT_UNLOCKFUNC, keelson_curl_unlock);
    curl_share_setopt(share, CURLSHOPT_SHARE, CURL_LOCK_DATA_SSL_SESSION);
    return share;
}

static inline int keelson_curl_cache_copy(SSL *connection, SSL_SESSION *session) {
    int (*cache)(SSL *, SSL_SESSION *) = SSL_CTX_get_app_data(SSL_get_SSL_CTX(connection));
    SSL_SESSION *copy = SSL_SESSION_dup(session);
    if (copy != NULL && (cache == NULL || !cache(connection, copy))) SSL_SESSION_free(copy);
    return 0;
}

static inline CURLcode keelson_curl_wrap_cache(CURL *curl, void *context, void *unused) {
    SSL_CTX_set_app_data(context, SSL_CTX_sess_get_new_cb(context));
    SSL_CTX_sess_set_new_cb(context, keelson_curl_cache_copy);
    return CURLE_OK;
}

/* OpenSSL invalidates the session of a connection that breaks, which TLS 1.3 does not ask for. So libcurl caches a copy. */
static inline void keelson_curl_keep_sessions(CURL *curl) {
    curl_easy_setopt(curl, CURLOPT_SSL_CTX_FUNCTION, keelson_curl_wrap_cache);
}

/* Which transfer has ended and how, if one has. */
static inline int keelson_curl_take_ended(CURLM *multi, CURLcode *result, unsigned long *easy) {
    int left = 0;
    CURLMsg *message;
    while ((message = curl_multi_info_read(multi, &left)) != NULL) {
        if (message->msg == CURLMSG_DONE) {
            *result = message->data.result;
            if (easy != NULL) *easy = (unsigned long)message->easy_handle;
            return 1;
        }
    }
    return 0;
}
#endif
