/* The long middle of a container shim's life: it copies output to the log and waits for children.

   The shim is the keelson binary, whose start dirties megabytes of relocations and heap. This loop
   needs none of them, so it gives all memory but its stack back to the kernel, and in the end runs
   the binary again to record the exit. From `shed_memory` on, the GOT, TLS and all globals are
   gone: nothing here may call the C library, use errno, or make the compiler call memcpy. */
#define _GNU_SOURCE
#include "CProcess.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#pragma clang attribute push(__attribute__((no_stack_protector)), apply_to = function)

/* A failure is -errno. */
static long raw(long number, long a, long b, long c, long d) {
#if defined(__x86_64__)
    register long r10 __asm__("r10") = d, r8 __asm__("r8") = 0;
    __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8)
        : "rcx", "r11", "memory");
    return number;
#elif defined(__aarch64__)
    register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b;
    register long x2 __asm__("x2") = c, x3 __asm__("x3") = d, x4 __asm__("x4") = 0;
    __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4) : "memory");
    return x0;
#else
#error "the shim knows x86-64 and arm64"
#endif
}
#define CALL(name, a, b, c, d) raw(SYS_##name, (long)(a), (long)(b), (long)(c), (long)(d))

/* A longer line is written in parts. */
enum { part_max = 16 << 10, prefix_max = 48, name_max = PATH_MAX + 24 };

struct supervision {
    int children, outputs[2], log, files_max, main_status, has_main_ended, has_lost_output;
    pid_t main;
    long log_size, log_size_max, pending_count[2], entry_count;
    char program[name_max], folder[name_max], log_path[name_max];
    /* What each stream said of a line that has not ended yet. */
    char pending[2][part_max];
    char entries[2 * (part_max + prefix_max)];
    char chunk[32 << 10];
};

/* These write at `to` and return the end. The barrier keeps a loop from becoming memcpy. */
static char *put_bytes(char *to, const char *from, long count) {
    for (long index = 0; index < count; index += 1) {
        to[index] = from[index];
        __asm__ volatile("");
    }
    return to + count;
}

static char *put(char *to, const volatile char *text) {
    while ((*to = *text++) != 0) to += 1;
    return to;
}

static char *put_number(char *to, unsigned long number, int width) {
    int digits = 1;
    for (unsigned long rest = number; rest >= 10; rest /= 10) digits += 1;
    if (digits < width) digits = width;
    for (int place = digits - 1; place >= 0; place -= 1, number /= 10) to[place] = '0' + number % 10;
    to[digits] = 0;
    return to + digits;
}

static long read_number(const char **text, int base) {
    for (long number = 0;; *text += 1) {
        char digit = **text;
        int value = digit >= '0' && digit <= '9' ? digit - '0' : digit >= 'a' ? digit - 'a' + 10 : base;
        if (value >= base) return number;
        number = (long)((unsigned long)number * base + value);
    }
}

/* `TIME STREAM `, with the time as in 2026-11-25T03:00:00.000000001Z. */
static char *put_prefix(char *to, int stream) {
    struct timespec now;
    CALL(clock_gettime, CLOCK_REALTIME, &now, 0, 0);
    long day = now.tv_sec / 86400, second = now.tv_sec % 86400, year = 1970, month = 1;
    for (;; month += 1) {
        if (month > 12) month = 1, year += 1;
        int is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
        long length = month == 2 ? 28 + is_leap : 30 + (month + month / 8) % 2;
        if (day < length) break;
        day -= length;
    }
    to = put(put_number(to, year, 4), "-");
    to = put(put_number(to, month, 2), "-");
    to = put(put_number(to, day + 1, 2), "T");
    to = put(put_number(to, second / 3600, 2), ":");
    to = put(put_number(to, second / 60 % 60, 2), ":");
    to = put(put_number(to, second % 60, 2), ".");
    return put(put_number(to, now.tv_nsec, 9), stream == 0 ? "Z stdout " : "Z stderr ");
}

/* A log that cannot be written, as on a full disk, loses lines; it must not hold up the container.
   The first failure goes to shim.log. */
static void lose_output(struct supervision *state, long error) {
    if (state->has_lost_output) return;
    state->has_lost_output = 1;
    char line[64];
    char *end = put(put_number(put(line, "cannot write the log: errno "), -error, 1), "\n");
    CALL(write, 2, line, end - line, 0);
}

static void flush(struct supervision *state) {
    for (long done = 0; done < state->entry_count;) {
        long count = CALL(write, state->log, state->entries + done, state->entry_count - done, 0);
        if (count <= 0) {
            lose_output(state, count);
            break;
        }
        done += count;
    }
    state->log_size += state->entry_count;
    state->entry_count = 0;
}

static void rotate(struct supervision *state) {
    char older[name_max], newer[name_max];
    for (int number = state->files_max - 1; number >= 1; number -= 1) {
        char *end = put(newer, state->log_path);
        if (number > 1) put_number(put(end, "."), number - 1, 1);
        put_number(put(put(older, state->log_path), "."), number, 1);
        /* The first rotations find no older files. */
        CALL(renameat2, AT_FDCWD, newer, AT_FDCWD, older);
    }
    if (state->files_max <= 1) CALL(unlinkat, AT_FDCWD, state->log_path, 0, 0);
    long file =
        CALL(openat, AT_FDCWD, state->log_path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
    if (file < 0) return lose_output(state, file);
    CALL(close, state->log, 0, 0, 0);
    state->log = (int)file;
    state->log_size = 0;
}

/* Makes an entry of what a stream has pending: `F` for a whole line, `P` for a part. */
static void add_entry(struct supervision *state, int stream, const char *prefix, const char *tag) {
    long length = state->pending_count[stream];
    char head[prefix_max];
    long count = put(put(head, prefix), tag) - head + length + 1;
    long used = state->log_size + state->entry_count;
    int is_full = used > 0 && used + count > state->log_size_max;
    if (is_full || state->entry_count + count > (long)sizeof state->entries) flush(state);
    if (is_full) rotate(state);
    *put_bytes(put(state->entries + state->entry_count, head), state->pending[stream], length) = '\n';
    state->entry_count += count;
    state->pending_count[stream] = 0;
}

/* Reads once from a stream; 0 if nothing was there. */
static int copy_output(struct supervision *state, int stream) {
    if (state->outputs[stream] < 0) return 0;
    long count = CALL(read, state->outputs[stream], state->chunk, sizeof state->chunk, 0);
    if (count <= 0) {
        if (count != -EAGAIN && count != -EINTR) state->outputs[stream] = -1;
        return 0;
    }
    char prefix[prefix_max];
    put_prefix(prefix, stream);
    for (long index = 0; index < count; index += 1) {
        if (state->chunk[index] == '\n') {
            add_entry(state, stream, prefix, "F ");
            continue;
        }
        state->pending[stream][state->pending_count[stream]++] = state->chunk[index];
        if (state->pending_count[stream] == part_max) add_entry(state, stream, prefix, "P ");
    }
    flush(state);
    return 1;
}

/* Waits for all children that have ended; 0 if there are no children left. */
static int reap(struct supervision *state) {
    /* What the signals say is asked of the kernel below. */
    while (CALL(read, state->children, state->chunk, 1024, 0) > 0) {}
    for (;;) {
        int status = 0;
        long child = CALL(wait4, -1, &status, WNOHANG, 0);
        if (child <= 0) return child == 0 || child == -EINTR;
        if (child != state->main || state->has_main_ended) continue;
        state->main_status = status;
        state->has_main_ended = 1;
    }
}

static void wait_for_news(struct supervision *state, struct timespec *timeout) {
    volatile struct pollfd polled[3];
    for (int index = 0; index < 3; index += 1) {
        polled[index].fd = index < 2 ? state->outputs[index] : state->children;
        polled[index].events = POLLIN;
    }
    if (CALL(ppoll, polled, 3, timeout, 0) <= 0) return;
    for (int stream = 0; stream < 2; stream += 1) {
        if (polled[stream].revents != 0) copy_output(state, stream);
    }
    if (polled[2].revents != 0) reap(state);
}

/* waitid tells our children from other processes, and their numbers stay theirs until we reap. */
static void kill_children(struct supervision *state) {
    long directory = CALL(openat, AT_FDCWD, "/proc", O_RDONLY | O_DIRECTORY | O_CLOEXEC, 0);
    long count;
    while ((count = CALL(getdents64, directory, state->chunk, sizeof state->chunk, 0)) > 0) {
        /* A linux_dirent64 has its length at byte 16 and its name at 19. */
        for (long at = 0; at < count; at += (unsigned char)state->chunk[at + 16]
                | (unsigned char)state->chunk[at + 17] << 8) {
            const char *name = state->chunk + at + 19;
            long process = read_number(&name, 10);
            siginfo_t info;
            if (process > 0 && CALL(waitid, P_PID, process, &info, WEXITED | WNOHANG | WNOWAIT) == 0) {
                CALL(kill, process, SIGKILL, 0, 0);
            }
        }
    }
    CALL(close, directory, 0, 0, 0);
}

/* Drops the pages of every mapping but the stack's. Code comes back from the page cache. */
static void shed_memory(struct supervision *state) {
    long maps = CALL(openat, AT_FDCWD, "/proc/self/maps", O_RDONLY | O_CLOEXEC, 0);
    char range[40];
    long count, length = 0;
    while ((count = CALL(read, maps, state->chunk, 4096, 0)) > 0) {
        for (long index = 0; index < count; index += 1) {
            if (length < (long)sizeof range - 1) range[length++] = state->chunk[index];
            if (state->chunk[index] != '\n') continue;
            const char *text = range;
            range[length] = 0;
            length = 0;
            unsigned long start = read_number(&text, 16);
            text += 1;
            unsigned long end = read_number(&text, 16);
            if ((unsigned long)state >= start && (unsigned long)state < end) continue;
            CALL(madvise, start, end - start, MADV_DONTNEED, 0);
        }
    }
    CALL(close, maps, 0, 0, 0);
}

__attribute__((noreturn, noinline))
static void supervise(struct supervision *state, int is_alone) {
    if (is_alone) shed_memory(state);
    /* The agent waits for this. */
    CALL(close, 1, 0, 0, 0);
    while (!state->has_main_ended) wait_for_news(state, 0);
    /* All descendants end: the children, then those that become children by that. */
    while (reap(state)) {
        kill_children(state);
        struct timespec pause = { 0, 100000000 };
        wait_for_news(state, &pause);
    }
    for (int stream = 0; stream < 2; stream += 1) {
        /* Writers that are left are no processes of the container, and are not waited for. */
        while (copy_output(state, stream)) {}
        char prefix[prefix_max];
        put_prefix(prefix, stream);
        if (state->pending_count[stream] > 0) add_entry(state, stream, prefix, "P ");
    }
    flush(state);
    char status[24];
    put_number(status, (unsigned)state->main_status, 1);
    /* Filled one by one: a table of addresses would have needed its relocations. */
    const char *volatile arguments[5];
    arguments[0] = state->program;
    arguments[1] = "container-shim";
    arguments[2] = state->folder;
    arguments[3] = status;
    arguments[4] = 0;
    CALL(execve, "/proc/self/exe", arguments, arguments + 4, 0);
    for (;;) CALL(exit_group, 1, 0, 0, 0);
}

int keelson_supervise(const struct keelson_shim *shim) {
    struct supervision state;
    const char *texts[] = { shim->program, shim->folder, shim->log_path };
    char *places[] = { state.program, state.folder, state.log_path };
    for (int index = 0; index < 3; index += 1) {
        if (__builtin_strlen(texts[index]) >= PATH_MAX) return errno = ENAMETOOLONG, -1;
        put(places[index], texts[index]);
    }
    struct stat log, threads;
    /* The lock is held across the exec. */
    if (fstat(shim->log, &log) < 0 || fcntl(shim->lock, F_SETFD, 0) < 0) return -1;
    state.children = shim->children;
    state.main = shim->main;
    state.log = shim->log;
    state.log_size = log.st_size;
    state.log_size_max = shim->log_size_max;
    state.files_max = shim->files_max;
    state.main_status = state.has_main_ended = state.has_lost_output = 0;
    state.entry_count = 0;
    for (int stream = 0; stream < 2; stream += 1) {
        state.outputs[stream] = shim->outputs[stream];
        state.pending_count[stream] = 0;
    }
    /* Another thread, as of a preloaded library, would still need its memory. */
    supervise(&state, stat("/proc/self/task", &threads) == 0 && threads.st_nlink == 3);
}

#pragma clang attribute pop
