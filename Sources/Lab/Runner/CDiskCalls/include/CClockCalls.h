// The wall clock of a system's member: a patch for its vDSO, and the calls that the patch does not reach.
//
// A process can have only one seccomp listener, so these calls arrive at that of the disk. All of it needs x86-64.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum __attribute__((enum_extensibility(closed))) tern_clock_action {
    TERN_CLOCK_NONE,
    /// A new program, or a new thread of Go, sets up its thread-local storage.
    TERN_CLOCK_START,
    /// Reads into a timespec, a timeval or a time_t.
    TERN_CLOCK_GET_TIME,
    TERN_CLOCK_GET_TIME_OF_DAY,
    TERN_CLOCK_GET_SECONDS,
    /// Calls with a deadline on the wall clock.
    TERN_CLOCK_WAIT_FOR_FUTEX,
    TERN_CLOCK_SLEEP,
    TERN_CLOCK_SET_TIMER_FILE,
    /// Those that the lab cannot correct.
    TERN_CLOCK_OTHER_WAIT,
    TERN_CLOCK_SET_POSIX_TIMER,
    /// One of the forms of stat(2), and utimensat(2).
    TERN_CLOCK_GET_FILE_TIMES,
    TERN_CLOCK_SET_FILE_TIMES,
    /// adjtimex(2), which also returns the time.
    TERN_CLOCK_GET_ADJUSTMENT,
    TERN_CLOCK_ENABLE_SOCKET_TIMES,
};

struct tern_clock_call {
    enum tern_clock_action action;
    int32_t number;
    uint64_t arguments[5];
    /// The name of a call with a deadline.
    char name[16];
    /// The place of the call in the caller's code.
    uint64_t instruction;
    /// The result of a read, the word of a futex, or the former setting of a timer; 0 for none.
    uint64_t address;
    /// The value for which a futex waits, the descriptor or number of a timer, or the clock of a read.
    uint32_t value;
    /// The flags of a timer.
    int32_t flags;
    /// In nanoseconds since 1970, on the caller's clock.
    int64_t deadline;
    /// The period of a timer, in nanoseconds.
    int64_t interval;
    /// The times that a call gives a file, in nanoseconds since 1970; -1 for one that it does not name.
    int64_t accessed, modified;
};

/// The data that follows the code of the patch.
struct tern_clock_state {
    /// The patch passes this to its system calls. The filter lets them through if it is TERN_CLOCK_PASS.
    uint32_t pass;
    /// The current one of the two offsets; the lab writes the other, so that no thread reads half of one.
    uint32_t current;
    int64_t offsets[2];
    /// Tells the processes of one member from those of others.
    uint64_t owner;
};

enum { TERN_CLOCK_PASS = 0x7465726e };

/// Position-independent code for the three functions of the vDSO that read the wall clock.
struct tern_clock_patch {
    const uint8_t *code;
    size_t length;
    /// The offsets of the functions in it.
    size_t clock_gettime, gettimeofday, time;
};

struct tern_clock_patch tern_clock_patch(void);

/// Reads the word of a futex; false if that fails.
bool tern_clock_read_word(int32_t thread, uint64_t address, uint32_t *word);

/// Writes like the kernel does for a call, and so not to read-only pages.
bool tern_clock_write(int32_t thread, uint64_t address, const int64_t *words, size_t count);

/// Performs a call of TERN_CLOCK_SET_TIMER_FILE with another deadline; false if that fails.
bool tern_clock_set_timer(int32_t process, struct tern_clock_call call, int64_t deadline);

/// A copy of another process's descriptor, or -1.
int tern_clock_copy_descriptor(int32_t process, int32_t descriptor);

/// 1 if two descriptors of this process have the same open file, 0 if not, and -1 if the kernel does not tell.
int tern_clock_is_same_file(int one, int other);

enum __attribute__((enum_extensibility(closed))) tern_clock_timer_step {
    TERN_CLOCK_TIMER_FOLLOWED,
    /// It has TFD_TIMER_CANCEL_ON_SET, and only a real step can cancel it.
    TERN_CLOCK_TIMER_NOT_CANCELLED,
    TERN_CLOCK_TIMER_FAILED,
};

/// If a timerfd has a deadline on the wall clock, brings it closer by a step of that clock in nanoseconds.
enum tern_clock_timer_step tern_clock_step_timer(int timer, int64_t step);

/// Whether a thread sleeps in this call.
bool tern_clock_is_in_call(int32_t thread, struct tern_clock_call call);

/// If a thread is still in this wait for a futex or this sleep, makes it repeat the call; false if that fails.
bool tern_clock_restart_wait(int32_t thread, struct tern_clock_call call);

/// The result of a call of TERN_CLOCK_GET_FILE_TIMES.
struct tern_clock_file {
    /// In nanoseconds since 1970; -1 for a time that is absent or out of range.
    int64_t accessed, modified, changed, created;
    /// A struct stat or a struct statx.
    uint64_t status[32];
};

/// Performs such a call in the caller's place; false if it fails, or concerns a device, a pipe, a socket or /proc.
bool tern_clock_read_file(int32_t thread, struct tern_clock_call call, struct tern_clock_file *file);

/// Gives the caller the result with the times that `file` now has; false if that fails.
bool tern_clock_write_file(int32_t thread, struct tern_clock_call call, struct tern_clock_file file);
