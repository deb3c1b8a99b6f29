// Takes a running wait back from the kernel, so that it passes the filter again.
#define _GNU_SOURCE
#include "clock_calls.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <unistd.h>

enum place { ELSEWHERE, IN_CALL, RUNNING };

/// After a stop, the kernel continues a wait for a futex as restart_syscall, with the same registers.
static bool is_same_call(const struct tern_clock_call *call, long number, uint64_t first, uint64_t second) {
    return (number == call->number || number == SYS_restart_syscall) && first == call->arguments[0]
           && second == call->arguments[1];
}

static enum place place_of(int32_t thread, const struct tern_clock_call *call) {
    char path[32];
    snprintf(path, sizeof path, "/proc/%d/syscall", thread);
    FILE *file = fopen(path, "re");
    if (file == NULL) return ELSEWHERE;
    // The file has the call's number and arguments, or the word "running".
    long number;
    unsigned long first, second;
    int count = fscanf(file, "%ld %lx %lx", &number, &first, &second);
    fclose(file);
    if (count == 0) return RUNNING;
    return count == 3 && is_same_call(call, number, first, second) ? IN_CALL : ELSEWHERE;
}

bool tern_clock_is_in_call(int32_t thread, struct tern_clock_call call) { return place_of(thread, &call) == IN_CALL; }

#ifdef __x86_64__
// The kernel's results of an interrupted call: it is repeated from its start, or continued as restart_syscall.
// Both become EINTR if a handler runs.
enum { ERESTARTNOHAND = 514, ERESTART_RESTARTBLOCK = 516 };

enum { STOP_POLL_MICROSECONDS = 200, STOP_POLLS_MAX = 10000 };

struct restart {
    int32_t thread;
    const struct tern_clock_call *call;
    bool has_failed;
};

/// It does not use waitpid, whose results belong to the supervisor.
static void *interrupt(void *argument) {
    struct restart *restart = argument;
    const struct tern_clock_call *call = restart->call;
    pid_t thread = restart->thread;
    if (ptrace(PTRACE_SEIZE, thread, NULL, NULL) != 0 || ptrace(PTRACE_INTERRUPT, thread, NULL, NULL) != 0) {
        restart->has_failed = place_of(thread, call) == IN_CALL;
        return NULL;
    }
    struct user_regs_struct registers;
    for (int polls = 0; ptrace(PTRACE_GETREGS, thread, NULL, &registers) != 0; polls++) {
        restart->has_failed = polls == STOP_POLLS_MAX;
        if (restart->has_failed) return NULL;
        if (place_of(thread, call) == ELSEWHERE) {
            // It has either just stopped, or sleeps in a call that cannot be interrupted.
            if (ptrace(PTRACE_GETREGS, thread, NULL, &registers) == 0) break;
            return NULL;
        }
        usleep(STOP_POLL_MICROSECONDS);
    }
    // An interrupted sleep until a date is repeated anyway.
    if (call->number == SYS_futex && (long)registers.rax == -ERESTART_RESTARTBLOCK
        && is_same_call(call, (long)registers.orig_rax, registers.rdi, registers.rsi)) {
        registers.orig_rax = SYS_futex;
        registers.rax = (unsigned long long)-ERESTARTNOHAND;
        restart->has_failed = ptrace(PTRACE_SETREGS, thread, NULL, &registers) != 0 && errno != ESRCH;
    } else if ((long)registers.rax == -EINTR && (long)registers.orig_rax >= 0 && registers.orig_rax != SYS_close) {
        // The thread had gone on to a call that any stop fails, such as epoll_wait. A close must never be repeated.
        registers.rax = (unsigned long long)-ERESTARTNOHAND;
        ptrace(PTRACE_SETREGS, thread, NULL, &registers);
    }
    // The thread may have stopped for a signal instead, which it must still get.
    siginfo_t stop;
    bool has_signal = ptrace(PTRACE_GETSIGINFO, thread, NULL, &stop) == 0 && stop.si_code >> 8 != PTRACE_EVENT_STOP;
    ptrace(PTRACE_DETACH, thread, NULL, (void *)(long)(has_signal ? stop.si_signo : 0));
    return NULL;
}

bool tern_clock_restart_wait(int32_t thread, struct tern_clock_call call) {
    // A running thread may be about to enter the wait.
    if (place_of(thread, &call) == ELSEWHERE) return true;
    // The end of the tracer's thread also releases a tracee that has not stopped, or has died.
    struct restart restart = {.thread = thread, .call = &call};
    pthread_t tracer;
    if (pthread_create(&tracer, NULL, interrupt, &restart) != 0) return false;
    pthread_join(tracer, NULL);
    return !restart.has_failed;
}
#else
bool tern_clock_restart_wait(int32_t thread, struct tern_clock_call call) { return false; }
#endif
