// Interception of a process's file system calls through seccomp user notification (seccomp_unotify(2)).
#pragma once

#include <linux/falloc.h>
#include <stdbool.h>
#include <stdint.h>
#include <time.h>

#include "CClockCalls.h"

enum __attribute__((enum_extensibility(closed))) tern_disk_action {
    TERN_DISK_SYNC,
    TERN_DISK_SYNC_MAPPING,
    TERN_DISK_SYNC_FILE_SYSTEM,
    TERN_DISK_SYNC_ALL,
    TERN_DISK_WRITE,
    /// A write of bytes from another descriptor. Its length is only an upper bound.
    TERN_DISK_COPY,
    TERN_DISK_MAP,
    TERN_DISK_SUBMIT_AIO,
    /// Its length is the number of entries, and its flags are those of the ring.
    TERN_DISK_SET_UP_IO_URING,
    TERN_DISK_ALLOCATE,
    TERN_DISK_TRUNCATE,
    TERN_DISK_TRUNCATE_PATH,
    TERN_DISK_OPEN,
    TERN_DISK_MAKE_DIRECTORY,
    TERN_DISK_RENAME,
    TERN_DISK_DELETE,
    /// A call that concerns the wall clock, and no file.
    TERN_DISK_CLOCK,
};

/// A path argument: an address in the caller's memory, relative to a descriptor or to AT_FDCWD.
struct tern_disk_path {
    int32_t directory;
    uint64_t address;
};

/// An intercepted call, in a form that does not depend on the architecture.
struct tern_disk_call {
    /// The kernel numbers a listener's calls in sequence, including those that a signal withdraws.
    uint64_t id;
    int32_t thread;
    enum tern_disk_action action;
    int32_t descriptor;
    /// -1 for the descriptor's position.
    int64_t offset;
    /// The memory that is written or synced, or the array of buffers or AIO requests.
    uint64_t address;
    /// The length of the array of buffers; 0 if a write has no array.
    int32_t buffer_count;
    /// The descriptor that a copy reads, and its offset or -1.
    int32_t source;
    int64_t source_offset;
    /// The bytes that are written, synced or allocated, the size after a truncation, or the number of AIO requests.
    int64_t length;
    /// The flags of an open, a rename or an allocation, the protection of a mapping, or the open flags that a write adds.
    int32_t flags;
    /// The open flags that a write ignores.
    int32_t ignored_flags;
    struct tern_disk_path path;
    struct tern_disk_path destination;
    struct tern_clock_call clock;
};

/// A part of the result of statx(2), which Swift does not import.
struct tern_disk_status {
    uint64_t device, inode, size;
    uint32_t mode;
    /// 0 if the file system does not record it.
    struct timespec created;
    struct timespec modified;
};

bool tern_disk_stat(const char *path, bool follows_link, struct tern_disk_status *status);

/// 0 if this kernel and architecture can intercept calls, and otherwise an errno.
int tern_disk_check(void);

/// Intercepts this thread's syncs and AIO, with `writes` also its other changes to files, and with `clocks` the calls of
/// CClockCalls.h. It sends the listener to a Unix socket. The filter survives exec. Returns 0 or an errno.
int tern_disk_intercept(bool writes, bool clocks, int socket);

/// Receives the listener that `tern_disk_intercept` sent; -1 if the socket had none.
int tern_disk_accept(int socket);

/// Waits for the next call; false once no process has the filter.
bool tern_disk_receive(int listener, struct tern_disk_call *call);

/// The descriptor that one request of an AIO submission writes or syncs. It is -1 for other requests.
/// Returns false if the request cannot be read.
bool tern_disk_aio_descriptor(struct tern_disk_call call, int64_t index, int32_t *descriptor, bool *writes);

/// False if a thread has ended, or waits in a call that changes no file.
bool tern_disk_may_be_writing(int32_t thread);

/// The checksum of bytes at an offset of a file. Those of adjacent bytes add up, and that of zeros is 0.
uint64_t tern_disk_checksum(const uint8_t *bytes, long count, long offset);

/// The first offset from this one on that may be outside a hole; LONG_MAX if there is none.
long tern_disk_next_data(int descriptor, long offset);

/// Whether a thread is known to have an RLIMIT_FSIZE.
bool tern_disk_has_size_limit(int32_t thread);

/// Whether open flags include O_DIRECT, which Swift does not import.
bool tern_disk_is_direct(int32_t flags);

/// Whether a file has the attribute of `chattr +S`, with which every write syncs itself.
bool tern_disk_is_synchronous(int descriptor);

/// False if two paths are certainly on different file systems.
bool tern_disk_may_share_file_system(const char *first, const char *second);

/// Lets the kernel perform a call.
void tern_disk_continue(int listener, uint64_t id);

/// Ends a call without performing it: with an errno, or successfully if that is 0.
void tern_disk_answer(int listener, uint64_t id, int error);

/// Ends a call successfully with a result, without performing it.
void tern_disk_return(int listener, uint64_t id, long result);

/// Whether the caller still waits for an answer.
bool tern_disk_is_waiting(int listener, uint64_t id);
