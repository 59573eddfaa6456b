/* Linked only into the instrumented binary. LLVM writes a profile when a process exits, but the server's children
   are killed and get none of its variables. So on SIGRTMAX a process writes its profile, and stops. */
#include <signal.h>
#include <stdlib.h>

void __llvm_profile_set_filename(const char *pattern);
int __llvm_profile_dump(void);

/* These calls are not safe in a handler in general. train.sh sends the signal when the load has ended. */
static void dump(int number) {
    (void)number;
    __llvm_profile_set_filename("/run/profiles/%p.profraw");
    __llvm_profile_dump();
    raise(SIGSTOP);
}

__attribute__((constructor)) static void await_signal(void) {
    if (!getenv("LLVM_PROFILE_FILE")) __llvm_profile_set_filename("/dev/null");
    signal(SIGRTMAX, dump);
}
