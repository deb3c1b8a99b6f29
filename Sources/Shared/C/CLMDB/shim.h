#include <lmdb.h>

// Declared only with _GNU_SOURCE, which a header that Swift imports cannot set.
extern int sync_file_range(int descriptor, off_t offset, off_t count, unsigned flags);

/// Waits for the file's writes below `end` that are at the device, and starts all others. Nothing becomes durable.
static inline void tern_write_behind(int descriptor, off_t end) {
    enum { WAIT_BEFORE = 1, WRITE = 2 };
    if (end > 0) sync_file_range(descriptor, 0, end, WAIT_BEFORE);
    sync_file_range(descriptor, 0, 0, WRITE);
}
