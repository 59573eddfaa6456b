/* Clocks, randomness, files and certificates. */
#define OPENSSL_SUPPRESS_DEPRECATED
#include "Internal.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/file.h>
#include <sys/mount.h>
#include <sys/personality.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <time.h>

struct virtual_host virtual_host;
static const char *directory;
static uint64_t random_state;
static bool (*print_output)(const void *, size_t);

void virtual_host_fix_addresses(void) { personality(personality(0xFFFFFFFF) | ADDR_NO_RANDOMIZE); }

/* SplitMix64. */
static int random_bytes(unsigned char *bytes, int count) {
    for (int index = 0; index < count; index++) {
        uint64_t mixed = random_state += 0x9E3779B97F4A7C15;
        mixed = (mixed ^ mixed >> 30) * 0xBF58476D1CE4E5B9;
        bytes[index] = (mixed ^ mixed >> 27) * 0x94D049BB133111EB >> 56;
    }
    return 1;
}

void virtual_host_enter(uint64_t seed, void (*schedule)(virtual_host_wait, int64_t),
                        bool (*print)(const void *, size_t)) {
    static const RAND_METHOD seeded = {.bytes = random_bytes, .pseudorand = random_bytes};
    RAND_set_rand_method(&seeded);
    random_state = seed;
    virtual_host.schedule = schedule;
    print_output = print;
    directory = getcwd(NULL, 0);
    virtual_host.is_entered = true;
}

/* Swift's runtime gets its randomness and waits for a Mutex in this way. */
long syscall(long number, ...) {
    long a[6];
    va_list list;
    va_start(list, number);
    for (int index = 0; index < 6; index++) a[index] = va_arg(list, long);
    va_end(list);
    if (virtual_host.is_entered && number == SYS_getrandom) {
        random_bytes((unsigned char *)a[0], (int)a[1]);
        return (int)a[1];
    }
    if (virtual_host.is_entered && number == SYS_futex && (int)a[1] == FUTEX_LOCK_PI_PRIVATE) {
        /* Another fiber holds it. */
        while (*(volatile uint32_t *)a[0]) usleep(1000);
        *(uint32_t *)a[0] = (uint32_t)gettid();
        return 0;
    }
    return REAL(syscall)(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}

void virtual_host_switch(long process, uint32_t address, int64_t monotonic, int64_t wall) {
    virtual_host.process = process;
    virtual_host.address = address;
    virtual_host.monotonic = monotonic;
    virtual_host.wall = wall;
}

int clock_gettime(clockid_t clock, struct timespec *result) {
    if (!virtual_host.is_entered) return (int)syscall(SYS_clock_gettime, clock, result);
    int64_t now = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ? virtual_host.wall : virtual_host.monotonic;
    *result = (struct timespec){now / 1000000000, now % 1000000000};
    return 0;
}

time_t time(time_t *result) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (result) *result = now.tv_sec;
    return now.tv_sec;
}

ssize_t write(int file, const void *bytes, size_t count) {
    bool is_taken = virtual_host.is_entered && (file == 1 || file == 2) && print_output(bytes, count);
    return is_taken ? (ssize_t)count : REAL(write)(file, bytes, count);
}

int kill(pid_t process, int signal) {
    forbid("sent a signal");
    return REAL(kill)(process, signal);
}

int mount(const char *source, const char *target, const char *type, unsigned long flags, const void *data) {
    errno = EPERM;
    return -1;
}

/* The host's memory, privileges and settings must not steer a run, nor a run change the host. */
static bool is_hidden(const char *path) {
    const char *visible[] = {directory, "/proc/self/cwd", "/proc/self/fd/", "/proc/self/mountinfo"};
    if (!virtual_host.is_entered || path[0] != '/') return false;
    for (int index = 0; index < 4; index++) {
        if (!strncmp(path, visible[index], strlen(visible[index]))) return false;
    }
    errno = EACCES;
    return true;
}

/* The same file, without the slow walk through /proc. */
static const char *shortened(const char *path) {
    return !strncmp(path, "/proc/self/cwd/", 15) && path[15] && path[15] != '/' ? path + 15 : path;
}

int stat(const char *path, struct stat *status) { return fstatat(AT_FDCWD, shortened(path), status, 0); }
DIR *opendir(const char *path) { return REAL(opendir)(shortened(path)); }

int open(const char *path, int flags, ...) {
    va_list list;
    va_start(list, flags);
    mode_t mode = va_arg(list, mode_t);
    va_end(list);
    if (!(flags & O_DIRECTORY) && is_hidden(path)) return -1;
    return openat(AT_FDCWD, shortened(path), virtual_host.is_entered ? flags & ~O_SYNC : flags, mode);
}

/* A simulated machine has no programs. */
int access(const char *path, int mode) { return mode == X_OK && is_hidden(path) ? -1 : REAL(access)(path, mode); }

int mkdir(const char *path, mode_t mode) {
    return access(path, F_OK) && is_hidden(path) ? -1 : mkdirat(AT_FDCWD, path, mode);
}

int statvfs(const char *path, struct statvfs *result) {
    if (!virtual_host.is_entered) return REAL(statvfs)(path, result);
    *result = (struct statvfs){
        .f_bsize = 4096, .f_frsize = 4096, .f_blocks = 1 << 24, .f_bfree = 1 << 23, .f_bavail = 1 << 23};
    return 0;
}

int posix_fallocate(int file, off_t start, off_t length) {
    struct stat status;
    return fstat(file, &status) || (status.st_size < start + length && ftruncate(file, start + length)) ? errno : 0;
}

int fsync(int file) { return virtual_host.is_entered ? 0 : REAL(fsync)(file); }
int fdatasync(int file) { return virtual_host.is_entered ? 0 : REAL(fdatasync)(file); }
/* A crashed simulated process never closes its files. */
int flock(int file, int operation) { return virtual_host.is_entered ? 0 : REAL(flock)(file, operation); }

/* Decoding takes longer than verifying, so each text is decoded once. */
static STACK_OF(X509) *certificates(const char *pem) {
    static struct known {
        const char *pem;
        STACK_OF(X509) *all;
        struct known *next;
    } *first;
    for (struct known *known = first; known; known = known->next) {
        if (!strcmp(known->pem, pem)) return known->all;
    }
    STACK_OF(X509) *all = sk_X509_new_null();
    BIO *text = BIO_new_mem_buf(pem, -1);
    for (X509 *one; (one = PEM_read_bio_X509(text, NULL, NULL, NULL));) sk_X509_push(all, one);
    BIO_free(text);
    struct known *added = malloc(sizeof *added);
    *added = (struct known){strdup(pem), all, first};
    first = added;
    return all;
}

bool virtual_host_verify(const char *chain, const char *authorities, const char *host) {
    STACK_OF(X509) *shown = certificates(chain), *trusted = certificates(authorities);
    X509_STORE_CTX *context = X509_STORE_CTX_new();
    X509_STORE_CTX_init(context, NULL, sk_X509_value(shown, 0), shown);
    X509_STORE_CTX_set0_trusted_stack(context, trusted);
    bool is_valid = X509_verify_cert(context) == 1 &&
                    (!*host || X509_check_ip_asc(sk_X509_value(shown, 0), host, 0) == 1);
    X509_STORE_CTX_free(context);
    ERR_clear_error();
    return is_valid;
}
