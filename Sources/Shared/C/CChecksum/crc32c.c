#include "CChecksum.h"

#include <pthread.h>
#include <string.h>

#if defined(__x86_64__)
#include <nmmintrin.h>

#define CRC32C_TARGET __attribute__((target("sse4.2")))
#define crc32c_word(crc, word) ((uint32_t)_mm_crc32_u64((crc), (word)))
#define crc32c_byte(crc, byte) _mm_crc32_u8((crc), (byte))

int tern_has_crc32c(void) { return __builtin_cpu_supports("sse4.2") != 0; }

#elif defined(__aarch64__) && defined(__linux__)
#include <arm_acle.h>
#include <asm/hwcap.h>
#include <sys/auxv.h>

#define CRC32C_TARGET __attribute__((target("crc")))
#define crc32c_word(crc, word) __crc32cd((crc), (word))
#define crc32c_byte(crc, byte) __crc32cb((crc), (byte))

int tern_has_crc32c(void) { return (getauxval(AT_HWCAP) & HWCAP_CRC32) != 0; }

#else

int tern_has_crc32c(void) { return 0; }
uint32_t tern_crc32c(uint32_t crc, const void *bytes, size_t count) {
    (void)bytes;
    (void)count;
    return crc;
}

#endif

#ifdef CRC32C_TARGET

// The instruction takes three cycles and can start in every cycle, so long input is checked in three
// interleaved lanes of this length.
enum { LANE_BYTES = 224 };

// The effect of LANE_BYTES zeros on each byte of a state. A CRC is linear, so this joins the lanes.
static uint32_t shifts[4][256];
static pthread_once_t shifts_once = PTHREAD_ONCE_INIT;

CRC32C_TARGET static void make_shifts(void) {
    for (int place = 0; place < 4; place++) {
        for (uint32_t byte = 0; byte < 256; byte++) {
            uint32_t state = byte << (8 * place);
            for (int offset = 0; offset < LANE_BYTES; offset += 8) state = crc32c_word(state, 0);
            shifts[place][byte] = state;
        }
    }
}

static inline uint32_t shift(uint32_t state) {
    return shifts[0][state & 0xff] ^ shifts[1][state >> 8 & 0xff] ^ shifts[2][state >> 16 & 0xff] ^
           shifts[3][state >> 24];
}

static inline uint64_t load(const unsigned char *bytes) {
    uint64_t word;
    memcpy(&word, bytes, 8);
    return word;
}

CRC32C_TARGET uint32_t tern_crc32c(uint32_t crc, const void *bytes, size_t count) {
    const unsigned char *next = bytes;
    uint32_t state = ~crc;
    if (count >= 3 * LANE_BYTES) pthread_once(&shifts_once, make_shifts);
    for (; count >= 3 * LANE_BYTES; count -= 3 * LANE_BYTES, next += 3 * LANE_BYTES) {
        uint32_t second = 0, third = 0;
        for (int offset = 0; offset < LANE_BYTES; offset += 8) {
            state = crc32c_word(state, load(next + offset));
            second = crc32c_word(second, load(next + LANE_BYTES + offset));
            third = crc32c_word(third, load(next + 2 * LANE_BYTES + offset));
        }
        state = shift(shift(state) ^ second) ^ third;
    }
    for (; count >= 8; count -= 8, next += 8) state = crc32c_word(state, load(next));
    for (; count > 0; count--, next++) state = crc32c_byte(state, *next);
    return ~state;
}

#endif
