/* The entry point of the archive's binary (docs/internals/decisions/0023-the-archive.md).

   The kernel takes a program's loader only by an absolute path. So relocation.py removes that path,
   and this code does the kernel's part: it maps ../lib/keelson/ld.so and jumps to it. It runs before
   any relocation, without the C library, and has no writable data. */
#include <asm/unistd.h>
#include <elf.h>
#include <linux/fcntl.h>
#include <linux/limits.h>
#include <linux/mman.h>

#if defined(__x86_64__)
__asm__(".section .entry, \"ax\"; .globl _start; _start:"
    "mov %rsp, %rdi; call prepare; xor %edx, %edx; jmp *%rax; .text");

static long call(long number, long a, long b, long c, long d, long e, long f) {
    register long r10 __asm__("r10") = d, r8 __asm__("r8") = e, r9 __asm__("r9") = f;
    __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9)
        : "rcx", "r11", "memory");
    return number;
}
#elif defined(__aarch64__)
__asm__(".section .entry, \"ax\"; .globl _start; _start:"
    "mov x0, sp; bl prepare; mov x16, x0; mov x0, #0; br x16; .text");

static long call(long number, long a, long b, long c, long d, long e, long f) {
    register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b;
    register long x2 __asm__("x2") = c, x3 __asm__("x3") = d, x4 __asm__("x4") = e;
    register long x5 __asm__("x5") = f;
    __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5)
        : "memory");
    return x0;
}
#else
#error "the archive is made for x86-64 and arm64"
#endif

enum { segments_max = 32 };

/* What the loader refers to for as long as the process lives. */
struct kept {
    Elf64_Phdr segments[segments_max];
    char loader[PATH_MAX + 32], libraries[PATH_MAX + 32];
};

/* Returns the end of the copy. */
static char *put(char *to, const char *text) {
    while ((*to = *text++) != 0) to += 1;
    return to;
}

/* Ends the process if a system call has failed. */
static long need(long result, const char *path) {
    if (result >= 0) return result;
    char line[PATH_MAX + 128];
    char *end = put(put(put(line, "keelson: cannot load "), path),
        ": keep the archive's bin and lib directories together\n");
    call(__NR_write, 2, (long)line, end - line, 0, 0, 0);
    return call(__NR_exit_group, 127, 0, 0, 0, 0, 0);
}

static Elf64_auxv_t *auxiliary(Elf64_auxv_t *entry, unsigned type) {
    while (entry->a_type != type && entry->a_type != AT_NULL) entry += 1;
    return entry;
}

/* Maps a shared object, and returns its address, at which its ELF header lies. */
static long map(const char *path, long page) {
    struct { Elf64_Ehdr header; Elf64_Phdr segments[segments_max]; } head;
    long file = need(call(__NR_openat, AT_FDCWD, (long)path, O_RDONLY, 0, 0, 0), path);
    need(call(__NR_read, file, (long)&head, sizeof head, 0, 0, 0) - (long)sizeof head, path);
    need(segments_max - head.header.e_phnum, path);
    const Elf64_Phdr *end = head.segments + head.header.e_phnum;
    long size = 0;
    for (const Elf64_Phdr *each = head.segments; each < end; each += 1) {
        if (each->p_type == PT_LOAD) size = each->p_vaddr + each->p_memsz;
    }
    /* What no file is mapped over stays as the zeroed data. */
    long base = need(
        call(__NR_mmap, 0, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), path);
    for (const Elf64_Phdr *each = head.segments; each < end; each += 1) {
        if (each->p_type != PT_LOAD) continue;
        long skipped = each->p_vaddr % page, start = base + each->p_vaddr;
        long protection = PROT_READ | (each->p_flags & PF_W ? PROT_WRITE : 0)
            | (each->p_flags & PF_X ? PROT_EXEC : 0);
        need(call(__NR_mmap, start - skipped, each->p_filesz + skipped, protection,
            MAP_PRIVATE | MAP_FIXED, file, each->p_offset - skipped), path);
        if (each->p_memsz == each->p_filesz) continue;
        for (long at = start + each->p_filesz; at % page != 0; at += 1) *(volatile char *)at = 0;
    }
    call(__NR_close, file, 0, 0, 0, 0, 0);
    return base;
}

/* Names the loader and the libraries' directory by the program's own path. */
static void locate(struct kept *kept, const char *invoked) {
    char *path = kept->loader;
    long length =
        call(__NR_readlinkat, AT_FDCWD, (long)"/proc/self/exe", (long)path, PATH_MAX, 0, 0);
    int has_proc = length > 0;
    if (!has_proc) length = put(path, invoked) - path;
    while (length > 0 && path[length - 1] != '/') length -= 1;
    char *end = put(path + length, "../lib/keelson");
    /* The loader would split a path at a colon, but it needs /proc for $ORIGIN. */
    put(kept->libraries, has_proc ? "$ORIGIN/../lib/keelson" : path);
    put(end, "/ld.so");
}

/* Turns the program's RUNPATH into an RPATH, which also holds for the libraries' own libraries and
   for dlopen, and comes before LD_LIBRARY_PATH. */
static void set_search_path(Elf64_Dyn *entries, long base, const char *path) {
    long strings = 0;
    for (Elf64_Dyn *each = entries; each->d_tag != DT_NULL; each += 1) {
        if (each->d_tag == DT_STRTAB) strings = base + each->d_un.d_ptr;
    }
    for (Elf64_Dyn *each = entries; each->d_tag != DT_NULL; each += 1) {
        if (each->d_tag != DT_RUNPATH) continue;
        each->d_tag = DT_RPATH;
        each->d_un.d_val = (long)path - strings;
    }
}

/* Leaves the stack as the kernel would for a program with a loader. Returns the loader's entry. */
long prepare(long *stack) {
    long *word = stack + stack[0] + 2;
    while (*word++ != 0) {}
    Elf64_auxv_t *vector = (Elf64_auxv_t *)word;
    struct kept *kept = (struct kept *)need(call(__NR_mmap, 0, sizeof *kept, PROT_READ | PROT_WRITE,
        MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), "its loader");
    locate(kept, (const char *)auxiliary(vector, AT_EXECFN)->a_un.a_val);
    long loader = map(kept->loader, auxiliary(vector, AT_PAGESZ)->a_un.a_val);

    /* The loader gets a copy of the program's headers that names it. PT_PHDR is the first. */
    const Elf64_Phdr *own = (const Elf64_Phdr *)auxiliary(vector, AT_PHDR)->a_un.a_val;
    long base = (long)own - own->p_vaddr, count = auxiliary(vector, AT_PHNUM)->a_un.a_val;
    for (long index = 0; index < count; index += 1) {
        kept->segments[index] = own[index];
        if (own[index].p_type != PT_DYNAMIC) continue;
        set_search_path((Elf64_Dyn *)(base + own[index].p_vaddr), base, kept->libraries);
    }
    kept->segments[0].p_vaddr = (long)kept->segments - base;
    kept->segments[count].p_type = PT_INTERP;
    kept->segments[count].p_vaddr = (long)kept->loader - base;
    auxiliary(vector, AT_PHDR)->a_un.a_val = (long)kept->segments;
    auxiliary(vector, AT_PHNUM)->a_un.a_val = count + 1;
    auxiliary(vector, AT_BASE)->a_un.a_val = loader;
    auxiliary(vector, AT_ENTRY)->a_un.a_val = base + PROGRAM_ENTRY;
    return loader + ((const Elf64_Ehdr *)loader)->e_entry;
}
