#define _GNU_SOURCE
#include "CDescriptors.h"

#include <fcntl.h>
#include <unistd.h>

/* Above all that tests have open at a time, and below the 1,024 that a process may have. */
#define CEILING 1000

/* Foundation closes, in each process that it starts, all descriptors up to the highest that was
   open when it looked. One that another test opened just after that, above all others, would stay
   open in the new process for as long as that lives: a port would go on listening, a connection
   or a pipe would never end. With one that is high from the beginning none is above it. */
__attribute__((constructor))
static void hold_ceiling(void) {
    int null = open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (null < 0) return;
    /* Where the system allows fewer there is none, and tests are as safe as without it. */
    fcntl(null, F_DUPFD_CLOEXEC, CEILING);
    close(null);
}
