#include <spawn.h>

/* In glibc since 2.34, but declared only with _GNU_SOURCE. */
int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *actions, int from);

/* The last file action of a spawn. NIO's sockets are not close-on-exec, so a child would keep this
   process's ports bound. */
static inline int keelson_close_other_descriptors(posix_spawn_file_actions_t *actions) {
    return posix_spawn_file_actions_addclosefrom_np(actions, 3);
}
