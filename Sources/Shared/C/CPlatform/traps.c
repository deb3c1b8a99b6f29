#include "CPlatform.h"

#include <errno.h>
#include <execinfo.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { FRAMES_MAX = 64 };

static char alternate_stack[64 * 1024];
static char advice[8192];
static const char memory_advice[] =
    "out of memory; allow it more (ulimit -d or -v, LimitDATA or LimitAS)\n";

static void say(const char *text) {
    ssize_t written = write(STDERR_FILENO, text, strlen(text));
    (void)written;
}

static const char *cause(int signal) {
    switch (signal) {
    case SIGBUS:
        return "a file that it had in memory lost its end, or the disk failed (SIGBUS)";
    case SIGSEGV:
        return "it reached for memory that is not its own (SIGSEGV)";
    case SIGABRT:
        return "a library gave up (SIGABRT)";
    default:
        return "something that cannot be was so";
    }
}

// Only what a signal handler may call, but for the symbols, whose library is loaded beforehand.
static void report(int signal) {
    // A failed allocation traps too, and leaves its error number in the thread.
    int lacks_memory = errno == ENOMEM && signal != SIGBUS;
    // First, because other threads may trap too, and end the process.
    if (lacks_memory) say(memory_advice);
    say("fatal: the program ended itself: ");
    say(lacks_memory ? "an allocation had failed" : cause(signal));
    say("; it went on from these places in its code:\n");
    void *frames[FRAMES_MAX];
    backtrace_symbols_fd(frames, backtrace(frames, FRAMES_MAX), STDERR_FILENO);
    say(lacks_memory ? memory_advice : advice);
    // The default is in force again: the process ends as it would have, and leaves a core if it may.
    raise(signal);
}

void tern_advise_at_traps(const char *sentence) {
    snprintf(advice, sizeof advice, "%s\n", sentence);
}

int tern_report_traps(void) {
    if (getenv("SWIFT_BACKTRACE") != NULL) return 0;
    void *frame;
    backtrace(&frame, 1);
    stack_t stack = {.ss_sp = alternate_stack, .ss_size = sizeof alternate_stack};
    sigaltstack(&stack, NULL);
    struct sigaction action = {.sa_handler = report, .sa_flags = SA_RESETHAND | SA_ONSTACK};
    sigemptyset(&action.sa_mask);
    const int signals[] = {SIGILL, SIGTRAP, SIGSEGV, SIGBUS, SIGFPE, SIGABRT};
    for (size_t i = 0; i < sizeof signals / sizeof *signals; i++) {
        if (sigaction(signals[i], &action, NULL) != 0) return -1;
    }
    return 0;
}
