#ifndef KEELSON_CJOURNAL_H
#define KEELSON_CJOURNAL_H

#include <stddef.h>
#include <stdint.h>

/* What each thread of a child process is working on, in memory that it shares with its supervisor.
   Writing it takes no system call, and it can be read after the child has died. */

#define KEELSON_JOURNAL_SLOTS 128
#define KEELSON_JOURNAL_TEXT 1000

/* The child's side. */

/* Writes to the journal behind a descriptor from now on, and records fatal signals in it. */
int keelson_journal_attach(int descriptor);
/* Notes the calling thread's work. Returns the slot, or -1 if there is no journal or no room. */
int keelson_journal_enter(const char *subject);
void keelson_journal_leave(int slot);
/* Names the process for ps and pgrep; it was started as /proc/self/exe. */
void keelson_name_process(const char *name);

/* The supervisor's side. */

struct keelson_journal;

/* Makes an empty journal, and a descriptor for the child. NULL with errno set on failure. */
struct keelson_journal *keelson_journal_make(int *descriptor);
void keelson_journal_free(struct keelson_journal *journal);
/* The thread that works in a slot, or 0. `jobs` counts the slot's uses. */
int keelson_journal_thread(const struct keelson_journal *journal, int slot, uint64_t *jobs);
/* Copies a slot's subject to KEELSON_JOURNAL_TEXT bytes. */
void keelson_journal_subject(const struct keelson_journal *journal, int slot, char *text);
/* The thread that got a fatal signal, or 0. */
int keelson_journal_crashed_thread(const struct keelson_journal *journal);
/* Copies the innermost Swift function of that thread's backtrace that is not the runtime's to
   KEELSON_JOURNAL_TEXT bytes; empty if there is none. The child must run the caller's binary. */
void keelson_journal_place(const struct keelson_journal *journal, char *text);
/* Sends SIGABRT to one thread, so that the backtrace is of that thread. */
int keelson_abort_thread(int process, int thread);

#endif
