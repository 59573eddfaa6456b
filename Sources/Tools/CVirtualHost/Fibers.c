/* Threads and the blocks of dispatch queues run as fibers, which switch only where they would block. */
#include "Internal.h"

#include <pthread.h>
#include <setjmp.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <ucontext.h>

void *_Block_copy(const void *block);
void _Block_release(const void *block);
void dispatch_retain(void *object), dispatch_release(void *object), dispatch_group_enter(void *group);
void *dispatch_get_context(void *object), dispatch_set_context(void *object, void *context);

enum { STACK_BYTES = 1 << 20, BUCKETS = 509 };

struct fiber {
    jmp_buf place;
    bool has_stack;
    void (^body)(void);
    virtual_host_wait wait;
    uintptr_t key;
    /* Among those that wait for a key, or are idle. */
    struct fiber *next;
};

static jmp_buf scheduler;
static struct fiber *current, *idle, *parked[BUCKETS];

static void yield(void) {
    if (!_setjmp(current->place)) _longjmp(scheduler, 1);
}

static void serve(void) {
    for (;; yield()) {
        current->body();
        _Block_release(current->body);
        current->next = idle;
        idle = current;
    }
}

static void spawn(void (^body)(void)) {
    struct fiber *fiber = idle ? idle : calloc(1, sizeof *fiber);
    idle = fiber->next;
    fiber->body = _Block_copy(body);
    fiber->wait.fiber = (uintptr_t)fiber;
    fiber->wait.process = virtual_host.process;
    virtual_host.schedule(fiber->wait, 0);
}

void virtual_host_resume(virtual_host_wait wait) {
    struct fiber *fiber = (struct fiber *)wait.fiber;
    if (wait.ticket != fiber->wait.ticket) return;
    fiber->wait.ticket++;
    current = fiber;
    if (!_setjmp(scheduler)) {
        if (fiber->has_stack) _longjmp(fiber->place, 1);
        static ucontext_t start;
        getcontext(&start);
        void *stack = mmap(NULL, STACK_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
        if (stack == MAP_FAILED || mprotect(stack, getpagesize(), PROT_NONE)) forbid("has too many threads");
        start.uc_stack = (stack_t){.ss_sp = stack, .ss_size = STACK_BYTES};
        makecontext(&start, serve, 0);
        fiber->has_stack = true;
        setcontext(&start);
    }
    current = NULL;
}

void virtual_host_park(uintptr_t key, int64_t nanoseconds) {
    if (!current) forbid("blocked a task or an event loop");
    struct fiber **link = &parked[key % BUCKETS];
    current->key = key;
    current->next = *link;
    *link = current;
    if (nanoseconds >= 0) virtual_host.schedule(current->wait, nanoseconds);
    yield();
    while (*link != current) link = &(*link)->next;
    *link = current->next;
}

void virtual_host_wake(uintptr_t key) {
    for (struct fiber *fiber = parked[key % BUCKETS]; fiber; fiber = fiber->next) {
        if (fiber->key == key) virtual_host.schedule(fiber->wait, 0);
    }
}

int usleep(useconds_t time) {
    if (!virtual_host.is_entered) return REAL(usleep)(time);
    virtual_host_park(0, time * 1000LL);
    return 0;
}

int pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*body)(void *), void *argument) {
    if (!virtual_host.is_entered) return REAL(pthread_create)(thread, attributes, body, argument);
    spawn(^{ body(argument); });
    return 0;
}

int pthread_detach(pthread_t thread) { return virtual_host.is_entered ? 0 : REAL(pthread_detach)(thread); }
int setpriority(__priority_which_t which, id_t who, int priority) { return 0; }

int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex) {
    if (!virtual_host.is_entered) return REAL(pthread_cond_wait)(condition, mutex);
    pthread_mutex_unlock(mutex);
    virtual_host_park((uintptr_t)condition, -1);
    return pthread_mutex_lock(mutex);
}

int pthread_cond_broadcast(pthread_cond_t *condition) {
    virtual_host_wake((uintptr_t)condition);
    return REAL(pthread_cond_broadcast)(condition);
}

/* A queue's context counts its submitted blocks in the upper half and its finished ones in the lower.
   A global queue keeps no context, so none of its blocks waits for another. */
static uint64_t count(void *queue, uint64_t step) {
    uint64_t counts = (uintptr_t)dispatch_get_context(queue);
    dispatch_set_context(queue, (void *)(counts + step));
    return counts;
}

static uint32_t take_turn(void *queue) {
    dispatch_retain(queue);
    return count(queue, 1ULL << 32) >> 32;
}

static void run_in_turn(void *queue, uint32_t turn, void (^block)(void)) {
    while ((uint32_t)count(queue, 0) != turn) virtual_host_park((uintptr_t)queue, -1);
    block();
    count(queue, 1);
    virtual_host_wake((uintptr_t)queue);
    dispatch_release(queue);
}

WEAK void dispatch_async(void *queue, void (^block)(void)) {
    if (!virtual_host.is_entered) return REAL(dispatch_async)(queue, block);
    uint32_t turn = take_turn(queue);
    spawn(^{ run_in_turn(queue, turn, block); });
}

WEAK void dispatch_after(uint64_t deadline, void *queue, void (^block)(void)) {
    if (!virtual_host.is_entered) return REAL(dispatch_after)(deadline, queue, block);
    dispatch_retain(queue);
    spawn(^{
        if (deadline > (uint64_t)virtual_host.monotonic) virtual_host_park(0, deadline - virtual_host.monotonic);
        dispatch_async(queue, block);
        dispatch_release(queue);
    });
}

WEAK void dispatch_sync(void *queue, void (^block)(void)) {
    if (!virtual_host.is_entered) return REAL(dispatch_sync)(queue, block);
    run_in_turn(queue, take_turn(queue), block);
}

WEAK void dispatch_group_leave(void *group) {
    virtual_host_wake((uintptr_t)group);
    REAL(dispatch_group_leave)(group);
}

WEAK void dispatch_group_async(void *group, void *queue, void (^block)(void)) {
    dispatch_group_enter(group);
    dispatch_async(queue, ^{
        block();
        dispatch_group_leave(group);
    });
}

WEAK long dispatch_semaphore_signal(void *semaphore) {
    virtual_host_wake((uintptr_t)semaphore);
    return REAL(dispatch_semaphore_signal)(semaphore);
}

/* With the deadline 0 the real call only looks. */
static long await(long (*real)(void *, uint64_t), void *object, uint64_t deadline) {
    if (!virtual_host.is_entered) return real(object, deadline);
    while (real(object, 0)) {
        if (deadline <= (uint64_t)virtual_host.monotonic) return -1;
        virtual_host_park((uintptr_t)object, deadline > INT64_MAX ? -1 : (int64_t)deadline - virtual_host.monotonic);
    }
    return 0;
}

WEAK long dispatch_semaphore_wait(void *semaphore, uint64_t deadline) {
    return await(REAL(dispatch_semaphore_wait), semaphore, deadline);
}

WEAK long dispatch_group_wait(void *group, uint64_t deadline) {
    return await(REAL(dispatch_group_wait), group, deadline);
}

/* Swift's check of exclusive access keeps one stack for each thread. */
WEAK void swift_beginAccess(void *pointer, void *scratch, uintptr_t flags, void *caller) {}
WEAK void swift_endAccess(void *scratch) {}
