/* These definitions take the place of libc's and libdispatch's in the executable that links them,
   also for calls from shared libraries. Until virtual_host_enter they pass each call on. */
#undef _FORTIFY_SOURCE
#define _GNU_SOURCE
#define OPENSSL_SUPPRESS_DEPRECATED
#include "CVirtualHost.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <pthread.h>
#include <stdarg.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

void *_Block_copy(const void *block);
void _Block_release(const void *block);

static bool is_virtual;
static const char *directory;
static uint64_t random_state;
static int64_t monotonic, wall;
static void (*submit_block)(uintptr_t);

/* SplitMix64. */
static int random_bytes(unsigned char *bytes, int count) {
    for (int index = 0; index < count; index++) {
        uint64_t mixed = random_state += 0x9E3779B97F4A7C15;
        mixed = (mixed ^ mixed >> 30) * 0xBF58476D1CE4E5B9;
        bytes[index] = (mixed ^ mixed >> 27) * 0x94D049BB133111EB >> 56;
    }
    return 1;
}

void virtual_host_enter(uint64_t seed, void (*submit)(uintptr_t)) {
    static const RAND_METHOD seeded = {.bytes = random_bytes, .pseudorand = random_bytes};
    RAND_set_rand_method(&seeded);
    random_state = seed;
    submit_block = submit;
    directory = getcwd(NULL, 0);
    is_virtual = true;
}

/* Swift's runtime gets its randomness in this way. */
long syscall(long number, ...) {
    static long (*_Atomic real)(long, ...);
    long a[6];
    va_list list;
    va_start(list, number);
    for (int index = 0; index < 6; index++) a[index] = va_arg(list, long);
    va_end(list);
    if (is_virtual && number == SYS_getrandom) {
        random_bytes((unsigned char *)a[0], (int)a[1]);
        return (int)a[1];
    }
    if (!real) real = REAL(syscall);
    return real(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}

void virtual_host_set_time(int64_t monotonic_nanoseconds, int64_t wall_nanoseconds) {
    monotonic = monotonic_nanoseconds;
    wall = wall_nanoseconds;
}

int clock_gettime(clockid_t clock, struct timespec *result) {
    if (!is_virtual) return (int)syscall(SYS_clock_gettime, clock, result);
    int64_t now = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ? wall : monotonic;
    *result = (struct timespec){now / 1000000000, now % 1000000000};
    return 0;
}

time_t time(time_t *result) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (result) *result = now.tv_sec;
    return now.tv_sec;
}

/* Weak, so that `make build` can link libdispatch statically. That binary cannot simulate. */
__attribute__((weak)) void dispatch_async(void *queue, void *block) {
    if (is_virtual) submit_block((uintptr_t)_Block_copy(block));
    else REAL(dispatch_async)(queue, block);
}

void virtual_host_run(uintptr_t block) {
    ((void (^)(void))(void *)block)();
    _Block_release((void *)block);
}

static void forbid(const char *what) {
    if (!is_virtual) return;
    fprintf(stderr, "simulated code made a %s, with which no run would repeat\n", what);
    abort();
}

int pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*body)(void *),
                   void *argument) {
    forbid("thread");
    return REAL(pthread_create)(thread, attributes, body, argument);
}

int socket(int domain, int type, int protocol) {
    forbid("socket");
    return (int)syscall(SYS_socket, domain, type, protocol);
}

/* The host's memory, privileges and settings must not steer a run, nor a run change the host. */
static bool is_hidden(const char *path) {
    const char *visible[] = {directory, "/proc/self/cwd", "/proc/self/fd/", "/proc/self/mountinfo"};
    if (!is_virtual || path[0] != '/') return false;
    for (int index = 0; index < 4; index++) {
        if (!strncmp(path, visible[index], strlen(visible[index]))) return false;
    }
    errno = EACCES;
    return true;
}

int open(const char *path, int flags, ...) {
    va_list list;
    va_start(list, flags);
    mode_t mode = va_arg(list, mode_t);
    va_end(list);
    if (!(flags & O_DIRECTORY) && is_hidden(path)) return -1;
    return openat(AT_FDCWD, path, is_virtual ? flags & ~O_SYNC : flags, mode);
}

int mkdir(const char *path, mode_t mode) {
    return access(path, F_OK) && is_hidden(path) ? -1 : mkdirat(AT_FDCWD, path, mode);
}

int statvfs(const char *path, struct statvfs *result) {
    if (!is_virtual) return REAL(statvfs)(path, result);
    *result = (struct statvfs){
        .f_bsize = 4096, .f_frsize = 4096, .f_blocks = 1 << 24, .f_bfree = 1 << 23, .f_bavail = 1 << 23};
    return 0;
}

int fsync(int file) { return is_virtual ? 0 : REAL(fsync)(file); }
int fdatasync(int file) { return is_virtual ? 0 : REAL(fdatasync)(file); }
/* A crashed simulated process never closes its files. */
int flock(int file, int operation) { return is_virtual ? 0 : REAL(flock)(file, operation); }

static STACK_OF(X509) *certificates(const char *pem) {
    STACK_OF(X509) *all = sk_X509_new_null();
    BIO *text = BIO_new_mem_buf(pem, -1);
    for (X509 *one; (one = PEM_read_bio_X509(text, NULL, NULL, NULL));) sk_X509_push(all, one);
    BIO_free(text);
    return all;
}

bool virtual_host_verify(const char *chain, const char *authorities) {
    STACK_OF(X509) *shown = certificates(chain), *trusted = certificates(authorities);
    X509_STORE_CTX *context = X509_STORE_CTX_new();
    X509_STORE_CTX_init(context, NULL, sk_X509_value(shown, 0), shown);
    X509_STORE_CTX_set0_trusted_stack(context, trusted);
    bool is_valid = X509_verify_cert(context) == 1;
    X509_STORE_CTX_free(context);
    sk_X509_pop_free(shown, X509_free);
    sk_X509_pop_free(trusted, X509_free);
    ERR_clear_error();
    return is_valid;
}
