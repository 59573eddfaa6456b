#define _GNU_SOURCE
#include "CProcess.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/openat2.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

/* mount_setattr(2), Linux 5.12; older C libraries lack its declarations. */
static int set_read_only(const char *path, int is_read_only, int is_recursive) {
    uint64_t attributes[4] = { is_read_only, !is_read_only, 0, 0 };
    return (int)syscall(442, AT_FDCWD, path, is_recursive ? 0x8000 : 0, attributes,
        sizeof attributes);
}

static int is_writable(const char *path) {
    struct statfs status;
    return statfs(path, &status) == 0 && !(status.f_flags & ST_RDONLY);
}

int keelson_make_root_read_only(const struct keelson_mount *mounts, int count) {
    static const char *const kernel[] = { "/dev", "/dev/pts", "/dev/shm", "/proc" };
    enum { kernel_count = sizeof kernel / sizeof *kernel };
    /* What the host has mounted read-only must stay so. */
    char was_writable[count + kernel_count];
    for (int index = 0; index < count + kernel_count; index += 1) {
        was_writable[index] =
            is_writable(index < count ? mounts[index].target : kernel[index - count]);
    }
    if (set_read_only("/", 1, 1) < 0) return -1;
    for (int index = 0; index < count + kernel_count; index += 1) {
        if (!was_writable[index]) continue;
        if (index >= count) {
            /* Fails where it is no mount point. */
            set_read_only(kernel[index - count], 0, 0);
        } else if (set_read_only(mounts[index].target, 0, 0) < 0) {
            return -1;
        }
    }
    return 0;
}

int keelson_drop_capabilities(uint64_t dropped) {
    if (dropped == 0) return 0;
    struct __user_cap_header_struct header = { _LINUX_CAPABILITY_VERSION_3, 0 };
    struct __user_cap_data_struct sets[2];
    if (syscall(SYS_capget, &header, sets) < 0) return -1;
    /* exec computes the permitted set from the bounding, inheritable and ambient sets; the
       ambient set follows the inheritable one. */
    for (int half = 0; half < 2; half += 1) {
        sets[half].inheritable &= ~(uint32_t)(dropped >> 32 * half);
    }
    int is_bounded = 1;
    for (int number = 0; number < 64; number += 1) {
        if (!(dropped >> number & 1) || prctl(PR_CAPBSET_READ, number, 0, 0, 0) != 1) continue;
        if (prctl(PR_CAPBSET_DROP, number, 0, 0, 0) < 0) is_bounded = 0;
    }
    if (!is_bounded) {
        /* Without CAP_SETPCAP: give them up, and let no exec bring them back. */
        for (int half = 0; half < 2; half += 1) {
            sets[half].permitted &= ~(uint32_t)(dropped >> 32 * half);
            sets[half].effective &= sets[half].permitted;
        }
        if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0) return -1;
    }
    return (int)syscall(SYS_capset, &header, sets);
}

#if defined(__x86_64__)
#define OWN_ARCHITECTURE AUDIT_ARCH_X86_64
#else
#define OWN_ARCHITECTURE AUDIT_ARCH_AARCH64
#endif
#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define FAIL(error) BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | (error))
#define DENY(call) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_##call, 0, 1), FAIL(EPERM)

/* The process runtime's RuntimeDefault profile: no calls that administer the kernel, mounts or
   namespaces. */
int keelson_filter_system_calls(void) {
    static const struct sock_filter rules[] = {
        LOAD(arch), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, OWN_ARCHITECTURE, 1, 0), FAIL(ENOSYS),
        /* From here on the numbers are those of the x32 ABI. */
        LOAD(nr), BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, 0x40000000, 0, 1), FAIL(ENOSYS),
        DENY(acct), DENY(add_key), DENY(bpf), DENY(clock_settime), DENY(delete_module),
        DENY(finit_module), DENY(fsconfig), DENY(fsmount), DENY(fsopen), DENY(fspick),
        DENY(init_module), DENY(io_uring_setup), DENY(kexec_file_load), DENY(kexec_load),
        DENY(keyctl), DENY(mount), DENY(move_mount), DENY(open_by_handle_at), DENY(open_tree),
        DENY(perf_event_open), DENY(pivot_root), DENY(quotactl), DENY(reboot), DENY(request_key),
        DENY(setdomainname), DENY(sethostname), DENY(setns), DENY(settimeofday), DENY(swapoff),
        DENY(swapon), DENY(syslog), DENY(umount2), DENY(unshare), DENY(userfaultfd),
        /* mount_setattr */
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 442, 0, 1), FAIL(EPERM),
        /* The flags of clone3 cannot be read here; C libraries fall back to clone. */
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone3, 0, 1), FAIL(ENOSYS),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone, 0, 3), LOAD(args[0]),
        BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K,
            CLONE_NEWNS | CLONE_NEWUSER | CLONE_NEWNET | CLONE_NEWPID | CLONE_NEWIPC
                | CLONE_NEWUTS | CLONE_NEWCGROUP, 0, 1),
        FAIL(EPERM),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog program = { sizeof rules / sizeof *rules, (struct sock_filter *)rules };
    if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0) return 0;
    /* Without CAP_SYS_ADMIN the kernel wants no_new_privs first. */
    if (errno != EACCES || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0) return -1;
    return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

int keelson_socket_in_namespace(int network_namespace, int family, int type) {
    int own = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
    if (own < 0) return -1;
    int made = -1;
    int has_entered = setns(network_namespace, CLONE_NEWNET) == 0;
    if (has_entered) made = socket(family, type, 0);
    int error = errno;
    /* A thread left in a pod's namespace would open the server's sockets there. */
    if (has_entered && setns(own, CLONE_NEWNET) != 0) abort();
    close(own);
    errno = error;
    return made;
}

int keelson_open_beneath(int directory, const char *path) {
    struct open_how how = { .flags = O_PATH | O_CLOEXEC, .resolve = RESOLVE_BENEATH };
    return (int)syscall(SYS_openat2, directory, path, &how, sizeof how);
}

int keelson_bind_mount(const char *source, const char *target) {
    return mount(source, target, NULL, MS_BIND, NULL);
}

int keelson_mount_tmpfs(const char *target, int64_t size_bytes) {
    char options[64] = "mode=1777";
    if (size_bytes > 0) {
        snprintf(options, sizeof options, "mode=1777,size=%lld", (long long)size_bytes);
    }
    return mount("tmpfs", target, "tmpfs", MS_NOSUID | MS_NODEV, options);
}

int keelson_detach_mount(const char *target) {
    return umount2(target, MNT_DETACH | UMOUNT_NOFOLLOW);
}
