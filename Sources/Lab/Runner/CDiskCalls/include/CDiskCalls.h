// Interception of a process's file system calls through seccomp user notification (seccomp_unotify(2)).
#pragma once

#include <stdbool.h>
#include <stdint.h>

enum __attribute__((enum_extensibility(closed))) tern_disk_action {
    TERN_DISK_SYNC,
    TERN_DISK_WRITE,
    TERN_DISK_ALLOCATE,
    TERN_DISK_TRUNCATE,
    TERN_DISK_OPEN,
    TERN_DISK_MAKE_DIRECTORY,
    TERN_DISK_RENAME,
    TERN_DISK_DELETE,
};

/// A path argument: an address in the caller's memory, relative to a descriptor or to AT_FDCWD.
struct tern_disk_path {
    int32_t directory;
    uint64_t address;
};

/// An intercepted call, in a form that does not depend on the architecture.
struct tern_disk_call {
    uint64_t id;
    int32_t thread;
    enum tern_disk_action action;
    int32_t descriptor;
    /// -1 for the descriptor's position.
    int64_t offset;
    /// The bytes that are written, the size after a truncation, or the least size after an allocation.
    int64_t length;
    /// The flags of an open or a rename; O_DSYNC for a write that syncs itself.
    int32_t flags;
    struct tern_disk_path path;
    struct tern_disk_path destination;
};

/// 0 if this kernel and architecture can intercept calls, and otherwise an errno.
int tern_disk_check(void);

/// Intercepts this thread's syncs, with `writes` also its other changes to files, and sends the listener
/// to a Unix socket. The filter survives exec. Returns 0 or an errno.
int tern_disk_intercept(bool writes, int socket);

/// Receives the listener that `tern_disk_intercept` sent; -1 if the socket had none.
int tern_disk_accept(int socket);

/// Waits for the next call; false once no process has the filter.
bool tern_disk_receive(int listener, struct tern_disk_call *call);

/// Lets the kernel perform a call.
void tern_disk_continue(int listener, uint64_t id);

/// Ends a call without performing it: with an errno, or successfully if that is 0.
void tern_disk_answer(int listener, uint64_t id, int error);

/// Whether the caller still waits for an answer.
bool tern_disk_is_waiting(int listener, uint64_t id);
