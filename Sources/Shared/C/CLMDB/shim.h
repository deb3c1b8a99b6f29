#include <lmdb.h>

/// Starts to load a value's first 4 KiB into the cache. The processor's own prefetcher needs several misses
/// on each page to start.
static inline void tern_prefetch(MDB_val value) {
    size_t count = value.mv_size < 4096 ? value.mv_size : 4096;
    for (size_t offset = 0; offset < count; offset += 64) {
        __builtin_prefetch((const char *)value.mv_data + offset, 0, 2);
    }
}
