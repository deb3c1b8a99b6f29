// Hardware breakpoints through ptrace(2), and the machine code for clock faults. Both need x86-64.
//
// The kernel accepts requests for a traced thread only from the thread that attached to it.
// Functions that return an int return 0 or an errno.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// A stop of a traced thread.
struct tern_trace_stop {
    int32_t thread;
    /// The signal that the thread was about to receive, or 0.
    int32_t signal;
    /// Whether the whole process is stopping, as after SIGSTOP.
    bool is_group_stop;
    bool is_breakpoint;
};

/// Attaches to a thread and to the threads that it will create, and asks it to stop.
int tern_trace_attach(int32_t thread);

/// Asks a traced thread to stop.
void tern_trace_interrupt(int32_t thread);

/// Takes the next stop without waiting: EAGAIN if there is none, ECHILD if no traced thread is alive.
int tern_trace_next(struct tern_trace_stop *stop);

/// Sets the breakpoint of a stopped thread.
int tern_trace_set_breakpoint(int32_t thread, uint64_t address);

/// The goroutine of a stopped thread, which Go keeps in r14 since version 1.17; 0 if it cannot be read.
uint64_t tern_trace_goroutine(int32_t thread);

/// Whether Go's runtime has asked the goroutine of a stopped thread to yield at its next stack check.
bool tern_trace_must_yield(int32_t thread);

/// Tries a breakpoint on a short-lived child.
int tern_trace_check(void);

void tern_trace_continue(int32_t thread, int32_t signal);

/// Clears the breakpoint of a stopped thread, and lets it run untraced.
void tern_trace_detach(int32_t thread, int32_t signal);

/// Sends SIGSTOP to one thread, which then stops its whole process.
void tern_stop_thread(int32_t process, int32_t thread);

enum { TERN_CLOCK_COUNT = 8 };

/// A clock shows `now + offset + (now - anchor) * drift / 2^32`, in nanoseconds.
struct tern_clock_shift {
    int64_t anchor, offset, drift;
};

/// A position-independent clock_gettime. TERN_CLOCK_COUNT shifts must follow it, indexed by clock ID.
const uint8_t *tern_clock_code(size_t *length);
