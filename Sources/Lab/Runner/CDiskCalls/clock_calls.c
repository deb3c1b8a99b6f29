#define _GNU_SOURCE
#include "clock_calls.h"

#include <linux/futex.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

int64_t tern_clock_nanoseconds(struct timespec time) {
    if (time.tv_sec < 0 || time.tv_sec > 8 * SECOND || time.tv_nsec < 0 || time.tv_nsec >= SECOND) return -1;
    return time.tv_sec * SECOND + time.tv_nsec;
}

#ifdef __x86_64__
#include <asm/prctl.h>

// Linux 5.16 and 6.7 added these calls.
enum { CALL_FUTEX_WAITV = 449, CALL_FUTEX_WAIT = 455 };

enum test { NO_TEST, EQUALS, DIFFERS, HAS_BITS };
#define ANY_BIT 0xffffffffu

/// A call is reported if the lower halves of its arguments pass both tests of a rule.
static const struct {
    unsigned number;
    struct {
        enum test test;
        unsigned argument, value;
    } tests[2];
} rules[] = {
    {SYS_arch_prctl, {{EQUALS, 0, ARCH_SET_FS}}},
    {SYS_clock_gettime, {{DIFFERS, 5, TERN_CLOCK_PASS}, {EQUALS, 0, CLOCK_REALTIME}}},
    {SYS_clock_gettime, {{DIFFERS, 5, TERN_CLOCK_PASS}, {EQUALS, 0, CLOCK_REALTIME_COARSE}}},
    {SYS_clock_gettime, {{DIFFERS, 5, TERN_CLOCK_PASS}, {EQUALS, 0, CLOCK_REALTIME_ALARM}}},
    {SYS_clock_gettime, {{DIFFERS, 5, TERN_CLOCK_PASS}, {EQUALS, 0, CLOCK_TAI}}},
    {SYS_gettimeofday, {{DIFFERS, 5, TERN_CLOCK_PASS}}},
    {SYS_time, {{DIFFERS, 5, TERN_CLOCK_PASS}}},
    // glibc also sets this flag for a wait without a deadline.
    {SYS_futex, {{HAS_BITS, 1, FUTEX_CLOCK_REALTIME}, {HAS_BITS, 3, ANY_BIT}}},
    {SYS_futex, {{EQUALS, 1, FUTEX_LOCK_PI}, {HAS_BITS, 3, ANY_BIT}}},
    {SYS_futex, {{EQUALS, 1, FUTEX_LOCK_PI_PRIVATE}, {HAS_BITS, 3, ANY_BIT}}},
    {CALL_FUTEX_WAITV, {{EQUALS, 4, CLOCK_REALTIME}, {HAS_BITS, 3, ANY_BIT}}},
    {CALL_FUTEX_WAIT, {{EQUALS, 5, CLOCK_REALTIME}, {HAS_BITS, 4, ANY_BIT}}},
    {SYS_clock_nanosleep, {{EQUALS, 0, CLOCK_REALTIME}, {HAS_BITS, 1, TIMER_ABSTIME}}},
    {SYS_clock_nanosleep, {{EQUALS, 0, CLOCK_REALTIME_ALARM}, {HAS_BITS, 1, TIMER_ABSTIME}}},
    {SYS_clock_nanosleep, {{EQUALS, 0, CLOCK_TAI}, {HAS_BITS, 1, TIMER_ABSTIME}}},
    {SYS_timerfd_settime, {{HAS_BITS, 1, TFD_TIMER_ABSTIME}}},
    {SYS_timer_settime, {{HAS_BITS, 1, TIMER_ABSTIME}}},
    {SYS_mq_timedsend, {{HAS_BITS, 4, ANY_BIT}}},
    {SYS_mq_timedreceive, {{HAS_BITS, 4, ANY_BIT}}},
    {SYS_stat, {{NO_TEST}}},
    {SYS_lstat, {{NO_TEST}}},
    {SYS_fstat, {{NO_TEST}}},
    {SYS_newfstatat, {{NO_TEST}}},
    {SYS_statx, {{NO_TEST}}},
    {SYS_utimensat, {{HAS_BITS, 2, ANY_BIT}}},
    {SYS_adjtimex, {{NO_TEST}}},
    {SYS_clock_adjtime, {{EQUALS, 0, CLOCK_REALTIME}}},
    {SYS_setsockopt, {{EQUALS, 1, SOL_SOCKET}, {EQUALS, 2, SO_TIMESTAMP_OLD}}},
    {SYS_setsockopt, {{EQUALS, 1, SOL_SOCKET}, {EQUALS, 2, SO_TIMESTAMP_NEW}}},
    {SYS_setsockopt, {{EQUALS, 1, SOL_SOCKET}, {EQUALS, 2, SO_TIMESTAMPNS_OLD}}},
    {SYS_setsockopt, {{EQUALS, 1, SOL_SOCKET}, {EQUALS, 2, SO_TIMESTAMPNS_NEW}}},
    {SYS_setsockopt, {{EQUALS, 1, SOL_SOCKET}, {EQUALS, 2, SO_TIMESTAMPING_OLD}}},
    {SYS_setsockopt, {{EQUALS, 1, SOL_SOCKET}, {EQUALS, 2, SO_TIMESTAMPING_NEW}}},
};
_Static_assert(7 * sizeof rules / sizeof *rules <= CLOCK_FILTER_LENGTH_MAX, "a rule has up to seven instructions");

unsigned short tern_clock_emit_filter(struct sock_filter *code) {
    unsigned short length = 0;
    for (size_t index = 0; index < sizeof rules / sizeof *rules; index++) {
        unsigned count = (rules[index].tests[0].test != NO_TEST) + (rules[index].tests[1].test != NO_TEST);
        code[length++] = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr));
        code[length++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, rules[index].number, 0, 2 * count + 1);
        for (unsigned place = 0; place < count; place++) {
            enum test test = rules[index].tests[place].test;
            unsigned offset = offsetof(struct seccomp_data, args) + 8 * rules[index].tests[place].argument;
            unsigned to_next_rule = 2 * (count - place) - 1;
            code[length++] = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset);
            code[length++] = (struct sock_filter)BPF_JUMP(
                BPF_JMP | (test == HAS_BITS ? BPF_JSET : BPF_JEQ) | BPF_K, rules[index].tests[place].value,
                test == DIFFERS ? to_next_rule : 0, test == DIFFERS ? 0 : to_next_rule);
        }
        code[length++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF);
    }
    return length;
}

/// Reads a timespec as nanoseconds; -1 if it is unreadable or invalid, or lies centuries ahead.
static int64_t read_time(int32_t thread, uint64_t address) {
    struct timespec time;
    return tern_read_memory(thread, address, &time, sizeof time) ? tern_clock_nanoseconds(time) : -1;
}

/// The kernel can perform a wait as it is unless its deadline is a date.
static void decode_wait(struct tern_clock_call *call, enum tern_clock_action action, const char *name, int64_t deadline) {
    // A monotonic clock would need 31 years to get this far.
    if (deadline < SECOND * SECOND) return;
    call->action = action;
    snprintf(call->name, sizeof call->name, "%s", name);
    call->deadline = deadline;
}

bool tern_clock_decode(const struct seccomp_notif *notification, struct tern_clock_call *call) {
    const __u64 *args = notification->data.args;
    int32_t thread = (int32_t)notification->pid;
    *call = (struct tern_clock_call){
        .number = notification->data.nr,
        .instruction = notification->data.instruction_pointer,
        .address = args[0],
    };
    memcpy(call->arguments, args, sizeof call->arguments);
    switch (notification->data.nr) {
    case SYS_arch_prctl: call->action = TERN_CLOCK_START; break;
    case SYS_clock_gettime:
        call->action = TERN_CLOCK_GET_TIME;
        call->value = (uint32_t)args[0];
        call->address = args[1];
        break;
    case SYS_gettimeofday: call->action = TERN_CLOCK_GET_TIME_OF_DAY; break;
    case SYS_time: call->action = TERN_CLOCK_GET_SECONDS; break;
    case SYS_futex:
        call->value = (uint32_t)args[2];
        bool is_plain = ((int)args[1] & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET;
        decode_wait(call, is_plain ? TERN_CLOCK_WAIT_FOR_FUTEX : TERN_CLOCK_OTHER_WAIT, "futex", read_time(thread, args[3]));
        break;
    case CALL_FUTEX_WAITV: decode_wait(call, TERN_CLOCK_OTHER_WAIT, "futex_waitv", read_time(thread, args[3])); break;
    case CALL_FUTEX_WAIT: decode_wait(call, TERN_CLOCK_OTHER_WAIT, "futex_wait", read_time(thread, args[4])); break;
    case SYS_clock_nanosleep:
        if ((int)args[0] == CLOCK_TAI) decode_wait(call, TERN_CLOCK_OTHER_WAIT, "CLOCK_TAI", read_time(thread, args[2]));
        else decode_wait(call, TERN_CLOCK_SLEEP, "clock_nanosleep", read_time(thread, args[2]));
        break;
    case SYS_timerfd_settime:
        call->value = (uint32_t)args[0];
        call->flags = (int32_t)args[1];
        call->address = args[3];
        call->interval = read_time(thread, args[2]);
        decode_wait(call, TERN_CLOCK_SET_TIMER_FILE, "timerfd_settime", read_time(thread, args[2] + sizeof(struct timespec)));
        break;
    case SYS_timer_settime:
        call->value = (uint32_t)args[0];
        call->interval = read_time(thread, args[2]);
        decode_wait(call, TERN_CLOCK_SET_POSIX_TIMER, "timer_settime", read_time(thread, args[2] + sizeof(struct timespec)));
        break;
    case SYS_mq_timedsend: decode_wait(call, TERN_CLOCK_OTHER_WAIT, "mq_timedsend", read_time(thread, args[4])); break;
    case SYS_mq_timedreceive: decode_wait(call, TERN_CLOCK_OTHER_WAIT, "mq_timedreceive", read_time(thread, args[4])); break;
    case SYS_stat:
    case SYS_lstat:
    case SYS_fstat:
    case SYS_newfstatat:
    case SYS_statx: call->action = TERN_CLOCK_GET_FILE_TIMES; break;
    case SYS_utimensat:
        call->action = TERN_CLOCK_SET_FILE_TIMES;
        call->accessed = read_time(thread, args[2]);
        call->modified = read_time(thread, args[2] + sizeof(struct timespec));
        break;
    case SYS_adjtimex:
    case SYS_clock_adjtime: call->action = TERN_CLOCK_GET_ADJUSTMENT; break;
    case SYS_setsockopt:
        if (tern_clock_read_word(thread, args[3], &call->value) && call->value != 0)
            call->action = TERN_CLOCK_ENABLE_SOCKET_TIMES;
        break;
    default: return false;
    }
    return true;
}
#else
unsigned short tern_clock_emit_filter(struct sock_filter *code) { return 0; }

bool tern_clock_decode(const struct seccomp_notif *notification, struct tern_clock_call *call) { return false; }
#endif

bool tern_clock_read_word(int32_t thread, uint64_t address, uint32_t *word) {
    return tern_read_memory(thread, address, word, sizeof *word);
}

bool tern_clock_write(int32_t thread, uint64_t address, const int64_t *words, size_t count) {
    struct iovec local = {(void *)words, count * sizeof *words}, remote = {(void *)(uintptr_t)address, local.iov_len};
    return process_vm_writev(thread, &local, 1, &remote, 1, 0) == (ssize_t)local.iov_len;
}
