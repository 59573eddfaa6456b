#define _GNU_SOURCE
#include "CJournal.h"

#include <elf.h>
#include <execinfo.h>
#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define FRAMES 64

struct keelson_journal {
    atomic_int crashed_thread;
    /* Relative to the program's ELF header, which is at another address in each process. */
    intptr_t frames[FRAMES];
    /* Apart from the subjects, so that a look at all slots touches one page. */
    struct {
        atomic_int thread;
        _Atomic uint64_t jobs;
    } slots[KEELSON_JOURNAL_SLOTS];
    char subjects[KEELSON_JOURNAL_SLOTS][KEELSON_JOURNAL_TEXT];
};

static struct keelson_journal *own;
/* The linker's. In a position-independent program, symbols' values are relative to it. */
extern const Elf64_Ehdr __ehdr_start __attribute__((visibility("hidden")));

static struct keelson_journal *map(int descriptor) {
    void *memory = mmap(
        NULL, sizeof(struct keelson_journal), PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
    return memory == MAP_FAILED ? NULL : memory;
}

static void record_crash(int number) {
    int none = 0;
    if (atomic_compare_exchange_strong(&own->crashed_thread, &none, (int)syscall(SYS_gettid))) {
        void *frames[FRAMES];
        int count = backtrace(frames, FRAMES);
        for (int index = 0; index < count; index += 1) {
            own->frames[index] = (intptr_t)frames[index] - (intptr_t)&__ehdr_start;
        }
    }
    raise(number);
}

int keelson_journal_attach(int descriptor) {
    own = map(descriptor);
    if (own == NULL) return -1;
    /* The first call loads the unwinder, which a signal handler must not do. */
    void *frame;
    backtrace(&frame, 1);
    struct sigaction action = { .sa_handler = record_crash, .sa_flags = SA_RESETHAND };
    const int fatal[] = { SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP };
    for (size_t index = 0; index < sizeof fatal / sizeof *fatal; index += 1) {
        sigaction(fatal[index], &action, NULL);
    }
    return 0;
}

int keelson_journal_enter(const char *subject) {
    static _Thread_local int thread;
    if (own == NULL) return -1;
    if (thread == 0) {
        thread = (int)syscall(SYS_gettid);
        /* Dispatch's threads block it, and the supervisor asks for a backtrace with it. */
        sigset_t set;
        sigemptyset(&set);
        sigaddset(&set, SIGABRT);
        pthread_sigmask(SIG_UNBLOCK, &set, NULL);
    }
    for (int slot = 0; slot < KEELSON_JOURNAL_SLOTS; slot += 1) {
        int none = 0;
        if (!atomic_compare_exchange_strong(&own->slots[slot].thread, &none, thread)) continue;
        atomic_fetch_add(&own->slots[slot].jobs, 1);
        size_t length = strnlen(subject, KEELSON_JOURNAL_TEXT - 1);
        memcpy(own->subjects[slot], subject, length);
        own->subjects[slot][length] = 0;
        return slot;
    }
    return -1;
}

void keelson_journal_leave(int slot) {
    if (slot >= 0) atomic_store(&own->slots[slot].thread, 0);
}

void keelson_name_process(const char *name) { prctl(PR_SET_NAME, name); }

struct keelson_journal *keelson_journal_make(int *descriptor) {
    *descriptor = memfd_create("keelson-journal", MFD_CLOEXEC);
    if (*descriptor < 0) return NULL;
    struct keelson_journal *journal =
        ftruncate(*descriptor, sizeof *journal) == 0 ? map(*descriptor) : NULL;
    if (journal == NULL) close(*descriptor);
    return journal;
}

void keelson_journal_free(struct keelson_journal *journal) { munmap(journal, sizeof *journal); }

int keelson_journal_thread(const struct keelson_journal *journal, int slot, uint64_t *jobs) {
    *jobs = atomic_load(&journal->slots[slot].jobs);
    return atomic_load(&journal->slots[slot].thread);
}

void keelson_journal_subject(const struct keelson_journal *journal, int slot, char *text) {
    memcpy(text, journal->subjects[slot], KEELSON_JOURNAL_TEXT);
    text[KEELSON_JOURNAL_TEXT - 1] = 0;
}

int keelson_journal_crashed_thread(const struct keelson_journal *journal) {
    return atomic_load(&journal->crashed_thread);
}

/* The symbol of the function around an address in an ELF file; NULL if it has none. */
static const char *symbol_at(const char *file, uint64_t address) {
    const Elf64_Ehdr *header = (const Elf64_Ehdr *)file;
    const Elf64_Shdr *sections = (const Elf64_Shdr *)(file + header->e_shoff);
    for (int index = 0; index < header->e_shnum; index += 1) {
        if (sections[index].sh_type != SHT_SYMTAB) continue;
        const Elf64_Sym *symbol = (const Elf64_Sym *)(file + sections[index].sh_offset);
        const Elf64_Sym *end = symbol + sections[index].sh_size / sizeof *symbol;
        for (; symbol < end; symbol += 1) {
            if (ELF64_ST_TYPE(symbol->st_info) == STT_FUNC && symbol->st_value <= address
                && address <= symbol->st_value + symbol->st_size - 1 && symbol->st_size > 0) {
                return file + sections[sections[index].sh_link].sh_offset + symbol->st_name;
            }
        }
    }
    return NULL;
}

/* The Swift runtime's. */
char *swift_demangle(const char *name, size_t length, char *buffer, size_t *size, uint32_t flags);

void keelson_journal_place(const struct keelson_journal *journal, char *text) {
    text[0] = 0;
    int descriptor = open("/proc/self/exe", O_RDONLY | O_CLOEXEC);
    if (descriptor < 0) return;
    struct stat status;
    char *file = fstat(descriptor, &status) != 0
        ? MAP_FAILED : mmap(NULL, status.st_size, PROT_READ, MAP_PRIVATE, descriptor, 0);
    close(descriptor);
    if (file == MAP_FAILED) return;
    for (int index = 0; index < FRAMES && journal->frames[index] != 0; index += 1) {
        const char *name = symbol_at(file, journal->frames[index]);
        /* The standard library's names have a letter where others have their module's length. */
        if (name == NULL || strncmp(name, "$s", 2) != 0 || name[2] < '1' || name[2] > '9') continue;
        char *readable = swift_demangle(name, strlen(name), NULL, NULL, 0);
        snprintf(text, KEELSON_JOURNAL_TEXT, "%s", readable != NULL ? readable : name);
        free(readable);
        break;
    }
    munmap(file, status.st_size);
}

int keelson_abort_thread(int process, int thread) {
    return (int)syscall(SYS_tgkill, process, thread, SIGABRT);
}
