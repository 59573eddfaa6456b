#define _GNU_SOURCE
#include "CProcess.h"

#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Calls to systemd's manager through libsystemd's sd-bus, which is loaded at first use. They go to
   the manager's private socket, which needs no D-Bus daemon and serves until the machine is off. */

#define SERVICE "org.freedesktop.systemd1"
#define OBJECT "/org/freedesktop/systemd1"
#define MANAGER SERVICE ".Manager"
#define TIMEOUT_MICROSECONDS (60 * UINT64_C(1000000))

/* sd_bus_error of sd-bus.h. */
struct bus_error {
    const char *name;
    const char *message;
    int needs_free;
};

/* The signatures are those of sd-bus.h; buses and messages are opaque. */
#define FUNCTIONS(F) \
    F(int, new, void **) \
    F(int, set_address, void *, const char *) \
    F(int, start, void *) \
    F(void *, close_unref, void *) \
    F(int, call, void *, void *, uint64_t, struct bus_error *, void **) \
    F(void, error_free, struct bus_error *) \
    F(int, message_new_method_call, \
      void *, void **, const char *, const char *, const char *, const char *) \
    F(int, message_append, void *, const char *, ...) \
    F(int, message_open_container, void *, char, const char *) \
    F(int, message_close_container, void *) \
    F(int, message_read, void *, const char *, ...) \
    F(void *, message_unref, void *)

#define DECLARE(result, name, ...) result (*name)(__VA_ARGS__);
static struct { FUNCTIONS(DECLARE) } bus;
static int is_loaded;

static void load(void) {
    void *library = dlopen("libsystemd.so.0", RTLD_NOW);
    if (library == NULL) return;
#define FIND(result, name, ...) if ((bus.name = dlsym(library, "sd_bus_" #name)) == NULL) return;
    FUNCTIONS(FIND)
    is_loaded = 1;
}

/* One connection with one call. After a step has failed, the others do nothing. */
struct call {
    void *connection;
    void *request;
    void *response;
    struct bus_error error;
    int result;
};

#define STEP(call, step) do { if ((call).result >= 0) (call).result = bus.step; } while (0)

static struct call begin(const char *interface, const char *method) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load);
    struct call call = { .result = is_loaded ? 0 : -ELIBACC };
    STEP(call, new(&call.connection));
    STEP(call, set_address(call.connection, "unix:path=" KEELSON_SYSTEMD_SOCKET));
    STEP(call, start(call.connection));
    STEP(call, message_new_method_call(
        call.connection, &call.request, SERVICE, OBJECT, interface, method));
    return call;
}

static void perform(struct call *call) {
    STEP(*call, call(
        call->connection, call->request, TIMEOUT_MICROSECONDS, &call->error, &call->response));
}

static int finish(struct call *call, struct keelson_systemd_text *text) {
    if (call->result < 0) {
        snprintf(
            text->bytes, sizeof text->bytes, "%s",
            call->error.message != NULL ? call->error.message : strerror(-call->result));
    }
    if (is_loaded) {
        bus.error_free(&call->error);
        bus.message_unref(call->response);
        bus.message_unref(call->request);
        bus.close_unref(call->connection);
    }
    return call->result < 0 ? -call->result : 0;
}

static void append_limits(struct call *call, const struct keelson_unit_limits *limits) {
    STEP(*call, message_append(call->request, "(sv)", "MemoryMax", "t", limits->memory_max));
    STEP(*call, message_append(call->request, "(sv)", "CPUWeight", "t", limits->cpu_weight));
    STEP(*call, message_append(
        call->request, "(sv)", "CPUQuotaPerSecUSec", "t", limits->cpu_microseconds_per_second));
}

/* Without default dependencies systemd leaves a unit alone at shutdown, so that the node can stop
   its pods in order. */
static struct call begin_transient(const char *unit) {
    struct call call = begin(MANAGER, "StartTransientUnit");
    STEP(call, message_append(call.request, "ss", unit, "replace"));
    STEP(call, message_open_container(call.request, 'a', "(sv)"));
    STEP(call, message_append(call.request, "(sv)", "DefaultDependencies", "b", 0));
    return call;
}

static int finish_transient(struct call *call, struct keelson_systemd_text *failure) {
    STEP(*call, message_close_container(call->request));
    STEP(*call, message_append(call->request, "a(sa(sv))", 0));
    perform(call);
    return finish(call, failure);
}

int keelson_systemd_start_slice(
    const char *unit, struct keelson_unit_limits limits, struct keelson_systemd_text *failure
) {
    struct call call = begin_transient(unit);
    append_limits(&call, &limits);
    return finish_transient(&call, failure);
}

int keelson_systemd_start_scope(
    const char *unit, const char *slice, pid_t process, struct keelson_systemd_text *failure
) {
    struct call call = begin_transient(unit);
    STEP(call, message_append(call.request, "(sv)", "Slice", "s", slice));
    STEP(call, message_append(call.request, "(sv)", "Delegate", "b", 1));
    STEP(call, message_append(call.request, "(sv)", "TasksMax", "t", UINT64_MAX));
    STEP(call, message_append(call.request, "(sv)", "CollectMode", "s", "inactive-or-failed"));
    STEP(call, message_append(call.request, "(sv)", "PIDs", "au", 1, (uint32_t)process));
    return finish_transient(&call, failure);
}

int keelson_systemd_set_limits(
    const char *unit, struct keelson_unit_limits limits, struct keelson_systemd_text *failure
) {
    struct call call = begin(MANAGER, "SetUnitProperties");
    STEP(call, message_append(call.request, "sb", unit, 1));
    STEP(call, message_open_container(call.request, 'a', "(sv)"));
    append_limits(&call, &limits);
    STEP(call, message_close_container(call.request));
    perform(&call);
    return finish(&call, failure);
}

int keelson_systemd_stop(const char *unit, struct keelson_systemd_text *failure) {
    struct call call = begin(MANAGER, "StopUnit");
    STEP(call, message_append(call.request, "ss", unit, "replace"));
    perform(&call);
    return finish(&call, failure);
}

int keelson_systemd_state(struct keelson_systemd_text *text) {
    struct call call = begin("org.freedesktop.DBus.Properties", "Get");
    const char *state = NULL;
    STEP(call, message_append(call.request, "ss", MANAGER, "SystemState"));
    perform(&call);
    STEP(call, message_read(call.response, "v", "s", &state));
    if (call.result >= 0) snprintf(text->bytes, sizeof text->bytes, "%s", state);
    return finish(&call, text);
}
