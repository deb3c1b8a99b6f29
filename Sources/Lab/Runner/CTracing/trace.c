#define _GNU_SOURCE
#include "CTracing.h"

#include <errno.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

static int set_debug_register(int32_t thread, size_t number, uint64_t value) {
#ifdef __x86_64__
    size_t offset = offsetof(struct user, u_debugreg) + number * sizeof(uint64_t);
    return ptrace(PTRACE_POKEUSER, thread, offset, value) == 0 ? 0 : errno;
#else
    return ENOSYS;
#endif
}

int tern_trace_attach(int32_t thread) {
    if (ptrace(PTRACE_SEIZE, thread, NULL, (long)PTRACE_O_TRACECLONE) != 0) return errno;
    tern_trace_interrupt(thread);
    return 0;
}

void tern_trace_interrupt(int32_t thread) {
    ptrace(PTRACE_INTERRUPT, thread, NULL, NULL);
}

int tern_trace_next(struct tern_trace_stop *stop) {
    siginfo_t info = {0};
    // Exits are left to the process's reaper.
    if (waitid(P_ALL, 0, &info, WSTOPPED | WNOHANG | __WALL | __WNOTHREAD) != 0) return errno;
    if (info.si_pid == 0) return EAGAIN;
    int event = info.si_status >> 8, signal = info.si_status & 0xff;
    *stop = (struct tern_trace_stop){
        .thread = info.si_pid,
        .is_group_stop = event == PTRACE_EVENT_STOP && signal != SIGTRAP,
    };
    if (event != 0) return 0;
    stop->is_breakpoint = signal == SIGTRAP && ptrace(PTRACE_GETSIGINFO, stop->thread, NULL, &info) == 0
                          && info.si_code == TRAP_HWBKPT;
    stop->signal = stop->is_breakpoint ? 0 : signal;
    return 0;
}

int tern_trace_set_breakpoint(int32_t thread, uint64_t address) {
    int error = set_debug_register(thread, 0, address);
    // Bit 0 of DR7 enables DR0 as an instruction breakpoint.
    return error != 0 ? error : set_debug_register(thread, 7, 1);
}

uint64_t tern_trace_goroutine(int32_t thread) {
#ifdef __x86_64__
    struct user_regs_struct registers;
    if (ptrace(PTRACE_GETREGS, thread, NULL, &registers) == 0) return registers.r14;
#endif
    return 0;
}

bool tern_trace_must_yield(int32_t thread) {
    // The offset of g.stackguard0, and stackPreempt, in Go's runtime/runtime2.go and runtime/stack.go.
    enum { STACK_GUARD = 16, STACK_PREEMPT = -1314 };
    return ptrace(PTRACE_PEEKDATA, thread, tern_trace_goroutine(thread) + STACK_GUARD, NULL) == STACK_PREEMPT;
}

int tern_trace_check(void) {
    pid_t parent = getpid(), child = fork();
    if (child < 0) return errno;
    if (child == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        while (getppid() == parent) pause();
        _exit(0);
    }
    int error = tern_trace_attach(child);
    if (error == 0) {
        TEMP_FAILURE_RETRY(waitpid(child, NULL, 0));
        error = tern_trace_set_breakpoint(child, (uint64_t)tern_trace_check);
    }
    kill(child, SIGKILL);
    TEMP_FAILURE_RETRY(waitpid(child, NULL, 0));
    return error;
}

void tern_trace_continue(int32_t thread, int32_t signal) {
    ptrace(PTRACE_CONT, thread, NULL, (long)signal);
}

static bool has_pending_trap(int32_t thread) {
    siginfo_t pending[32];
    struct __ptrace_peeksiginfo_args range = {.nr = sizeof pending / sizeof *pending};
    long count = ptrace(PTRACE_PEEKSIGINFO, thread, &range, pending);
    for (long index = 0; index < count; index++)
        if (pending[index].si_signo == SIGTRAP) return true;
    return false;
}

void tern_trace_detach(int32_t thread, int32_t signal) {
    set_debug_register(thread, 7, 0);
    // An undelivered breakpoint signal would crash an untraced thread. It stops once more instead.
    ptrace(has_pending_trap(thread) ? PTRACE_CONT : PTRACE_DETACH, thread, NULL, (long)signal);
}

void tern_stop_thread(int32_t process, int32_t thread) {
    tgkill(process, thread, SIGSTOP);
}
