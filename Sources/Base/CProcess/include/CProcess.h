#ifndef KEELSON_CPROCESS_H
#define KEELSON_CPROCESS_H

#include <stdint.h>
#include <sys/types.h>
#include <sys/xattr.h>

/* Starts processes and follows them: what Swift cannot say by itself, because between vfork and
   exec nothing but plain system calls may run. */

/* A folder of the host that the process sees somewhere else. */
struct keelson_mount {
    const char *source;
    const char *target;
    int is_read_only;
};

/* Confines a program that reads untrusted input. It also loses all capabilities. */
struct keelson_sandbox {
    /* Null-terminated lists of the only files and trees that it may open; null leaves out Landlock. */
    char *const *readable;
    char *const *writable;
    int has_network;
    uint64_t memory_bytes;
    uint64_t file_bytes;
};

/* What a process is started as. All pointers stay the caller's. */
struct keelson_process {
    const char *path;
    char *const *arguments;
    char *const *environment;
    /* Empty keeps the caller's. */
    const char *working_directory;
    /* Whether it stays in the caller's session, with its terminal. */
    int keeps_session;
    /* Become descriptors 0, 1 and 2; every other one is closed. */
    int standard[3];
    /* Whether standard[0] becomes the controlling terminal. */
    int has_terminal;
    /* Sent to the process when the thread that started it ends; 0 for none. */
    int parent_death_signal;
    /* Each is a cgroup.procs opened for writing. */
    const int *cgroups;
    int cgroup_count;
    /* Seen by this process alone, in a mount namespace of its own. */
    const struct keelson_mount *mounts;
    int mount_count;
    /* A mount namespace to enter, or -1. */
    int mount_namespace;
    /* -1 keeps the caller's. */
    int64_t user;
    int64_t group;
    /* Further namespaces to enter: network, host name. */
    const int *namespaces;
    int namespace_count;
    const uint32_t *supplemental_groups;
    int supplemental_group_count;
    /* Bit N drops capability N for good. */
    uint64_t dropped_capabilities;
    int has_no_new_privileges;
    /* Everything but /dev, /proc and the writable `mounts` becomes read-only. */
    int has_read_only_root;
    /* Whether keelson_filter_system_calls applies. */
    int has_seccomp_filter;
    /* For /proc/self/oom_score_adj, in decimal; empty keeps the caller's. */
    const char *oom_score;
    /* Null for none. */
    const struct keelson_sandbox *sandbox;
};

/* The step of a start that failed. */
enum keelson_step {
    KEELSON_STEP_NONE,
    KEELSON_STEP_FORK,
    KEELSON_STEP_SESSION,
    KEELSON_STEP_CGROUP,
    KEELSON_STEP_MOUNT,
    KEELSON_STEP_USER,
    KEELSON_STEP_DIRECTORY,
    KEELSON_STEP_EXEC,
    KEELSON_STEP_NAMESPACE,
    KEELSON_STEP_READ_ONLY_ROOT,
    KEELSON_STEP_SECURITY,
};

struct keelson_start {
    pid_t process;
    int step;
    int error;
    /* Which of the cgroups or mounts failed. */
    int index;
};

/* Starts a process. On failure nothing is left of it. */
struct keelson_start keelson_start_process(const struct keelson_process *process);

/* Lets the caller have so many files open, or as many as the system allows. For the start of a
   program; the processes that it starts may have as many as it could before. */
void keelson_allow_open_files(unsigned long count);

/* Frees a range of a file, which then reads as zeros. Glibc hides fallocate from Swift. */
int keelson_punch_hole(int descriptor, long offset, long count);

/* A descriptor that becomes readable when the process ends; -1 with errno set. */
int keelson_open_process(pid_t process);
/* Signals the process behind such a descriptor, never another with the same number. */
int keelson_signal_process(int descriptor, int signal);
/* Makes the caller the parent of all orphans among its descendants. */
int keelson_adopt_orphans(void);
/* Blocks all signals and gives a descriptor that is readable when a child has ended. */
int keelson_watch_children(void);
/* Makes a terminal that is not inherited; ends[0] is the side of whoever sits before it. */
int keelson_make_terminal(int ends[2]);
/* Tells a terminal its size. */
int keelson_resize_terminal(int descriptor, uint16_t columns, uint16_t rows);
/* Makes a pipe that is not inherited; ends[0] is to read from. */
int keelson_make_pipe(int ends[2]);

/* A descriptor that can be read while one of a set is ready; it is not inherited. */
int keelson_make_set(void);
/* Adds a descriptor that is waited for until it can be read, or else be written. */
int keelson_add_to_set(int set, int descriptor, int is_to_be_written);

/* A container that a shim has started. */
struct keelson_shim {
    /* The shim's first argument, and the container's state directory. */
    const char *program;
    const char *folder;
    const char *log_path;
    int64_t log_size_max;
    int files_max;
    pid_t main;
    /* Descriptors: of keelson_watch_children, the lock, the log, and both outputs, non-blocking. */
    int children;
    int lock;
    int log;
    int outputs[2];
};

/* Closes standard output, and writes the container's log until none of its processes is left.
   Then the process becomes `program container-shim FOLDER WAIT_STATUS`. Returns only if it cannot
   begin. */
int keelson_supervise(const struct keelson_shim *shim);

/* The calls below return -1 with errno set on failure. */

/* The steps of a start that enforce a securityContext; safe between vfork and exec. */
int keelson_make_root_read_only(const struct keelson_mount *mounts, int count);
int keelson_drop_capabilities(uint64_t dropped);
int keelson_filter_system_calls(void);
int keelson_enter_sandbox(const struct keelson_sandbox *sandbox);
int keelson_landlock_version(void);

/* Creates a socket in the network namespace behind a descriptor. */
int keelson_socket_in_namespace(int network_namespace, int family, int type);
/* Opens a path with O_PATH; fails with EXDEV if it leaves the directory, by symlinks too. */
int keelson_open_beneath(int directory, const char *path);
int keelson_bind_mount(const char *source, const char *target);
/* A size of 0 is the kernel's default. */
int keelson_mount_tmpfs(const char *target, int64_t size_bytes);
int keelson_detach_mount(const char *target);
int keelson_sync_file_system(int descriptor);

/* Calls to systemd's manager. They return 0, or an errno value with the reason in the text. */

#define KEELSON_SYSTEMD_SOCKET "/run/systemd/private"

struct keelson_systemd_text {
    char bytes[256];
};

/* UINT64_MAX is no limit. */
struct keelson_unit_limits {
    uint64_t memory_max;
    uint64_t cpu_weight;
    uint64_t cpu_microseconds_per_second;
};

/* EEXIST if the unit is loaded already. */
int keelson_systemd_start_slice(
    const char *unit, struct keelson_unit_limits limits, struct keelson_systemd_text *failure);
int keelson_systemd_start_scope(
    const char *unit, const char *slice, pid_t process, struct keelson_systemd_text *failure);
int keelson_systemd_set_limits(
    const char *unit, struct keelson_unit_limits limits, struct keelson_systemd_text *failure);
/* ENOENT if the unit is not loaded. */
int keelson_systemd_stop(const char *unit, struct keelson_systemd_text *failure);
/* Puts SystemState into the text, as `systemctl is-system-running` prints it. */
int keelson_systemd_state(struct keelson_systemd_text *text);

#endif
