// The timer descriptors of a member whose wall clock is shifted.
#define _GNU_SOURCE
#include "clock_calls.h"

#include <linux/kcmp.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

// <linux/timerfd.h> has this, but conflicts with glibc's headers.
#define SET_TICKS _IOW('T', 0, uint64_t)

int tern_clock_copy_descriptor(int32_t process, int32_t descriptor) {
    int handle = (int)syscall(SYS_pidfd_open, process, 0);
    if (handle < 0) return -1;
    int copy = (int)syscall(SYS_pidfd_getfd, handle, descriptor, 0);
    close(handle);
    return copy;
}

int tern_clock_is_same_file(int one, int other) {
    long order = syscall(SYS_kcmp, getpid(), getpid(), KCMP_FILE, (long)one, (long)other);
    return order < 0 ? -1 : order == 0;
}

static struct timespec to_timespec(int64_t time) { return (struct timespec){time / SECOND, time % SECOND}; }

bool tern_clock_set_timer(int32_t process, struct tern_clock_call call, int64_t deadline) {
    if (call.interval < 0) return false;
    int timer = tern_clock_copy_descriptor(process, (int32_t)call.value);
    if (timer < 0) return false;
    struct itimerspec former, setting = {to_timespec(call.interval), to_timespec(deadline)};
    bool is_set = timerfd_settime(timer, call.flags, &setting, &former) == 0;
    close(timer);
    if (!is_set || call.address == 0) return is_set;
    return tern_clock_write(process, call.address, (const int64_t *)&former, 4);
}

struct timer_info {
    int clock;
    unsigned flags;
    /// The expirations that have not been read.
    unsigned long long ticks;
};

static bool read_info(int timer, struct timer_info *info) {
    char line[128];
    snprintf(line, sizeof line, "/proc/self/fdinfo/%d", timer);
    FILE *file = fopen(line, "re");
    if (file == NULL) return false;
    int found = 0;
    while (fgets(line, sizeof line, file) != NULL) {
        found += sscanf(line, "clockid: %d", &info->clock) == 1;
        found += sscanf(line, "ticks: %llu", &info->ticks) == 1;
        found += sscanf(line, "settime flags: %o", &info->flags) == 1;
    }
    fclose(file);
    return found == 3;
}

enum tern_clock_timer_step tern_clock_step_timer(int timer, int64_t step) {
    struct itimerspec setting;
    struct timespec now;
    struct timer_info info;
    if (timerfd_gettime(timer, &setting) != 0) return TERN_CLOCK_TIMER_FAILED;
    clock_gettime(CLOCK_REALTIME, &now);
    if (!read_info(timer, &info)) return TERN_CLOCK_TIMER_FAILED;
    bool is_on_wall_clock = info.clock == CLOCK_REALTIME || info.clock == CLOCK_REALTIME_ALARM;
    if (!is_on_wall_clock || !(info.flags & TFD_TIMER_ABSTIME)) return TERN_CLOCK_TIMER_FOLLOWED;
    int64_t remaining = tern_clock_nanoseconds(setting.it_value);
    // A deadline that is a century away stands for never.
    if (remaining > 0 && remaining < 3 * SECOND * SECOND) {
        setting.it_value = to_timespec(tern_clock_nanoseconds(now) + remaining - step);
        if (timerfd_settime(timer, (int)info.flags, &setting, NULL) != 0) return TERN_CLOCK_TIMER_FAILED;
        if (info.ticks != 0 && ioctl(timer, SET_TICKS, &info.ticks) != 0) return TERN_CLOCK_TIMER_FAILED;
    }
    return info.flags & TFD_TIMER_CANCEL_ON_SET ? TERN_CLOCK_TIMER_NOT_CANCELLED : TERN_CLOCK_TIMER_FOLLOWED;
}
