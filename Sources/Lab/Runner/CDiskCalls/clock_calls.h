// What the filter and the listener in calls.c need for the wall clock.
#pragma once

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <time.h>

#include "CClockCalls.h"

enum { CLOCK_FILTER_LENGTH_MAX = 256 };

static const int64_t SECOND = 1000000000;

/// Writes instructions that report the clock's calls and let all others fall through; returns their number.
unsigned short tern_clock_emit_filter(struct sock_filter *code);

/// False if it is none of those calls.
bool tern_clock_decode(const struct seccomp_notif *notification, struct tern_clock_call *call);

/// A time in nanoseconds; -1 if it is invalid, or lies centuries ahead.
int64_t tern_clock_nanoseconds(struct timespec time);

bool tern_read_memory(int32_t thread, uint64_t address, void *bytes, size_t size);
