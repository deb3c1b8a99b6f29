#define _GNU_SOURCE
#include "CDiskCalls.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

/// A pseudorandom factor for each word of a file. It is odd, so a change to one word always changes the sum.
static inline uint64_t weight(uint64_t index) {
    uint64_t bits = (index + 1) * 0x9E3779B97F4A7C15;
    bits = (bits ^ bits >> 32) * 0xBF58476D1CE4E5B9;
    return (bits ^ bits >> 29) | 1;
}

uint64_t tern_disk_checksum(const uint8_t *bytes, long count, long offset) {
    uint64_t sum = 0;
    for (uint64_t position = offset, end = offset + count; position < end;) {
        // Words have half the bits of the sum, so that a change to their highest bit still affects 32 of those.
        uint32_t word;
        size_t length = 1;
        if (position % sizeof word == 0 && end - position >= sizeof word) {
            memcpy(&word, bytes, sizeof word);
            length = sizeof word;
        } else {
            // Both architectures are little-endian.
            word = (uint32_t)*bytes << 8 * (position % sizeof word);
        }
        if (word != 0) sum += word * weight(position / sizeof word);
        bytes += length;
        position += length;
    }
    return sum;
}

long tern_disk_next_data(int descriptor, long offset) {
    off_t next = lseek(descriptor, offset, SEEK_DATA);
    if (next >= 0) return next;
    return errno == ENXIO ? LONG_MAX : offset;
}
