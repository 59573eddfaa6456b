#define _GNU_SOURCE
#include "CProcess.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/* From landlock(7), which older headers lack. The numbers are the same on all architectures. */
enum { CREATE_RULESET = 444, ADD_RULE = 445, RESTRICT_SELF = 446 };
enum { EXECUTE = 1, WRITE_FILE = 2, READ_FILE = 4, READ_DIRECTORY = 8, TRUNCATE = 1 << 14 };
enum { SCOPE_SOCKETS_AND_SIGNALS = 3 };
enum { PATH_RULE = 1, PORT_RULE = 2, CONNECT = 2, BIND_AND_CONNECT = 3 };

/* A `has_network` above 1 is the only TCP port that the program may reach. Landlock 4 enforces the port. */
static int is_port(int has_network) { return has_network > 1; }

int keelson_landlock_version(void) { return (int)syscall(CREATE_RULESET, NULL, 0, 1); }

static int allow(int ruleset, char *const *paths, uint64_t access) {
    for (; *paths != NULL; paths += 1) {
        int file = open(*paths, O_PATH | O_CLOEXEC);
        struct stat status;
        if (file < 0) continue;
        if (fstat(file, &status) < 0) return -1;
        struct __attribute__((packed)) { uint64_t access; int32_t file; } rule = { access, file };
        if (!S_ISDIR(status.st_mode)) rule.access &= EXECUTE | WRITE_FILE | READ_FILE | TRUNCATE;
        if (syscall(ADD_RULE, ruleset, PATH_RULE, &rule, 0) < 0) return -1;
    }
    return 0;
}

static int restrict_files(const struct keelson_sandbox *sandbox) {
    int version = keelson_landlock_version();
    if (version < 1) return -1;
    uint64_t all = (1 << (version >= 3 ? 15 : 12 + version)) - 1;
    int limits_ports = version >= 4 && is_port(sandbox->has_network);
    uint64_t port[2] = { CONNECT, (uint64_t)sandbox->has_network };
    uint64_t handled[3] = { all, limits_ports ? BIND_AND_CONNECT : 0, version >= 6 ? SCOPE_SOCKETS_AND_SIGNALS : 0 };
    int ruleset = (int)syscall(CREATE_RULESET, handled, sizeof handled, 0);
    if (ruleset < 0 || allow(ruleset, sandbox->readable, EXECUTE | READ_FILE | READ_DIRECTORY) < 0
        || allow(ruleset, sandbox->writable, all & ~(uint64_t)EXECUTE) < 0
        || (limits_ports && syscall(ADD_RULE, ruleset, PORT_RULE, port, 0) < 0)) return -1;
    return (int)syscall(RESTRICT_SELF, ruleset, 0);
}

/* keelson_filter_system_calls has refused other architectures, and io_uring. */
static int deny_sockets(int allows_tcp) {
    const struct sock_filter rules[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_socket, 0, 7),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args[0])),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AF_INET, 0, 4),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args[1])),
        BPF_STMT(BPF_ALU | BPF_AND | BPF_K, ~(SOCK_NONBLOCK | SOCK_CLOEXEC)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SOCK_STREAM, 0, 1),
        BPF_JUMP(BPF_JMP | BPF_JA, allows_tcp ? 1 : 0, 0, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENETUNREACH),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog program = { sizeof rules / sizeof *rules, (struct sock_filter *)rules };
    return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

static int lower_limit(int resource, uint64_t bytes) {
    struct rlimit limit;
    if (getrlimit(resource, &limit) < 0) return -1;
    limit.rlim_cur = limit.rlim_max = bytes < limit.rlim_max ? bytes : limit.rlim_max;
    return setrlimit(resource, &limit);
}

int keelson_enter_sandbox(const struct keelson_sandbox *sandbox) {
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0 || keelson_filter_system_calls() < 0
        || lower_limit(RLIMIT_DATA, sandbox->memory_bytes) < 0
        || lower_limit(RLIMIT_FSIZE, sandbox->file_bytes) < 0 || lower_limit(RLIMIT_CORE, 0) < 0
        || (sandbox->has_network != 1 && deny_sockets(is_port(sandbox->has_network)) < 0)
        || (sandbox->readable != NULL && restrict_files(sandbox) < 0)) return -1;
    return keelson_drop_capabilities(UINT64_MAX);
}
