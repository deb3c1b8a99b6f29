#define _GNU_SOURCE
#include "CDiskCalls.h"
#include "clock_calls.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/aio_abi.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/fs.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <pthread.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <unistd.h>

#if defined(__x86_64__)
#define ARCHITECTURE AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define ARCHITECTURE AUDIT_ARCH_AARCH64
#else
#define ARCHITECTURE 0
#endif

// Linux 5.19 added this flag. An older kernel rejects it at run time.
#ifndef SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
#define SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV (1UL << 5)
#endif

// Linux 6.9 added this flag.
#ifndef RWF_NOAPPEND
#define RWF_NOAPPEND 0x20
#endif

#define COUNT(array) (sizeof(array) / sizeof *(array))

// sync_file_range is absent, because it flushes neither metadata nor the disk's cache.
static const unsigned syncs[] = {SYS_fsync, SYS_fdatasync, SYS_syncfs, SYS_sync, SYS_io_submit, SYS_io_uring_setup};

static const unsigned changes[] = {
    SYS_write, SYS_writev, SYS_pwrite64, SYS_pwritev, SYS_pwritev2, SYS_fallocate, SYS_ftruncate,
    SYS_sendfile, SYS_splice, SYS_copy_file_range,
    SYS_truncate, SYS_mkdirat, SYS_renameat, SYS_renameat2, SYS_unlinkat,
#ifdef SYS_mkdir
    SYS_creat, SYS_mkdir, SYS_rename, SYS_unlink, SYS_rmdir,
#endif
};

/// The calls that matter only if an argument has one of some flags: always, or where changes are intercepted.
static const struct {
    unsigned number, argument, sync_flags, change_flags;
} flagged[] = {
    {SYS_msync, 2, MS_SYNC, 0},
    {SYS_mmap, 3, 0, MAP_SHARED},
    {SYS_pwritev2, 5, RWF_DSYNC | RWF_SYNC, 0},
    {SYS_openat, 2, O_DSYNC, O_CREAT | O_TRUNC},
#ifdef SYS_open
    {SYS_open, 1, O_DSYNC, O_CREAT | O_TRUNC},
#endif
};

/// The calls with which a program reports an error. The lab notices an interrupted call only at the next one.
static const unsigned messages[] = {SYS_write, SYS_writev};

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (field))
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, (action))
#define EMIT(...) code[length++] = (struct sock_filter)__VA_ARGS__

/// Installs the filter on this thread, and returns its listener or -1.
static int install(bool writes, bool clocks) {
    if (ARCHITECTURE == 0) {
        errno = ENOSYS;
        return -1;
    }
    struct sock_filter code[5 + 2 * (COUNT(syncs) + COUNT(changes)) + 5 * (COUNT(flagged) + COUNT(messages))
                            + CLOCK_FILTER_LENGTH_MAX];
    unsigned short length = 0;
    EMIT(LOAD(offsetof(struct seccomp_data, arch)));
    EMIT(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARCHITECTURE, 1, 0));
    EMIT(RETURN(SECCOMP_RET_ALLOW));
    if (clocks) length += tern_clock_emit_filter(code + length);
    EMIT(LOAD(offsetof(struct seccomp_data, nr)));
    for (size_t index = 0; index < COUNT(syncs) + (writes ? COUNT(changes) : 0); index++) {
        unsigned number = index < COUNT(syncs) ? syncs[index] : changes[index - COUNT(syncs)];
        EMIT(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 1));
        EMIT(RETURN(SECCOMP_RET_USER_NOTIF));
    }
    for (size_t index = 0; index < COUNT(flagged); index++) {
        unsigned flags = flagged[index].sync_flags | (writes ? flagged[index].change_flags : 0);
        if (flags == 0) continue;
        EMIT(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, flagged[index].number, 0, 4));
        // Both architectures are little-endian, so this is the argument's lower half.
        EMIT(LOAD(offsetof(struct seccomp_data, args) + 8 * flagged[index].argument));
        EMIT(BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, flags, 0, 1));
        EMIT(RETURN(SECCOMP_RET_USER_NOTIF));
        EMIT(RETURN(SECCOMP_RET_ALLOW));
    }
    for (size_t index = 0; clocks && index < COUNT(messages); index++) {
        EMIT(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, messages[index], 0, 4));
        EMIT(LOAD(offsetof(struct seccomp_data, args)));
        EMIT(BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, STDERR_FILENO, 1, 0));
        EMIT(RETURN(SECCOMP_RET_USER_NOTIF));
        EMIT(RETURN(SECCOMP_RET_ALLOW));
    }
    EMIT(RETURN(SECCOMP_RET_ALLOW));
    struct sock_fprog program = {.len = length, .filter = code};
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return -1;
    // Without WAIT_KILLABLE_RECV, each of Go's preemption signals would end the wait and repeat the call.
    unsigned flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
    return (int)syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program);
}

static void *try_filter(void *error) {
    int listener = install(false, false);
    *(int *)error = listener < 0 ? errno : 0;
    if (listener >= 0) close(listener);
    return NULL;
}

int tern_disk_check(void) {
    // A filter cannot be removed, so it goes on a thread that ends at once.
    pthread_t thread;
    int error = 0;
    int failure = pthread_create(&thread, NULL, try_filter, &error);
    if (failure != 0) return failure;
    pthread_join(thread, NULL);
    return error;
}

/// A message of one byte with room for one descriptor.
struct envelope {
    char byte;
    struct iovec data;
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
    struct msghdr header;
};

static void prepare(struct envelope *envelope) {
    memset(envelope, 0, sizeof *envelope);
    envelope->data = (struct iovec){&envelope->byte, 1};
    envelope->header.msg_iov = &envelope->data;
    envelope->header.msg_iovlen = 1;
    envelope->header.msg_control = envelope->control;
    envelope->header.msg_controllen = sizeof envelope->control;
}

int tern_disk_intercept(bool writes, bool clocks, int socket) {
    int listener = install(writes, clocks);
    if (listener < 0) return errno;
    struct envelope envelope;
    prepare(&envelope);
    struct cmsghdr *control = CMSG_FIRSTHDR(&envelope.header);
    control->cmsg_level = SOL_SOCKET;
    control->cmsg_type = SCM_RIGHTS;
    control->cmsg_len = CMSG_LEN(sizeof listener);
    memcpy(CMSG_DATA(control), &listener, sizeof listener);
    int error = sendmsg(socket, &envelope.header, MSG_NOSIGNAL) == 1 ? 0 : errno;
    close(listener);
    return error;
}

int tern_disk_accept(int socket) {
    struct envelope envelope;
    prepare(&envelope);
    if (recvmsg(socket, &envelope.header, MSG_CMSG_CLOEXEC) != 1) return -1;
    struct cmsghdr *control = CMSG_FIRSTHDR(&envelope.header);
    int listener = -1;
    if (control != NULL && control->cmsg_type == SCM_RIGHTS)
        memcpy(&listener, CMSG_DATA(control), sizeof listener);
    return listener;
}

bool tern_read_memory(pid_t thread, uint64_t address, void *bytes, size_t size) {
    struct iovec local = {bytes, size}, remote = {(void *)(uintptr_t)address, size};
    return process_vm_readv(thread, &local, 1, &remote, 1, 0) == (ssize_t)size;
}

/// The total length of a caller's buffers; -1 if they cannot be read.
static int64_t vector_length(pid_t thread, uint64_t address, uint64_t count) {
    struct iovec buffers[IOV_MAX];
    if (count > IOV_MAX) return -1;
    if (!tern_read_memory(thread, address, buffers, count * sizeof *buffers)) return -1;
    uint64_t length = 0;
    for (size_t index = 0; index < count; index++) length += buffers[index].iov_len;
    return (int64_t)length;
}

static void decode(const struct seccomp_notif *notification, struct tern_disk_call *call) {
    const __u64 *args = notification->data.args;
    int number = notification->data.nr;
    *call = (struct tern_disk_call){
        .id = notification->id,
        .thread = (int32_t)notification->pid,
        .descriptor = (int32_t)args[0],
        .offset = -1,
        .source_offset = -1,
        .path = {(int32_t)args[0], args[1]},
    };
    if (tern_clock_decode(notification, &call->clock)) {
        call->action = TERN_DISK_CLOCK;
        return;
    }
    switch (number) {
    case SYS_sync: call->action = TERN_DISK_SYNC_ALL; break;
    case SYS_syncfs: call->action = TERN_DISK_SYNC_FILE_SYSTEM; break;
    case SYS_msync:
        call->action = TERN_DISK_SYNC_MAPPING;
        call->address = args[0];
        call->length = (int64_t)args[1];
        break;
    case SYS_mmap:
        call->action = TERN_DISK_MAP;
        call->descriptor = args[3] & MAP_ANONYMOUS ? -1 : (int32_t)args[4];
        call->flags = (int32_t)args[2];
        break;
    case SYS_io_submit:
        call->action = TERN_DISK_SUBMIT_AIO;
        call->length = (int64_t)args[1];
        call->address = args[2];
        break;
    case SYS_io_uring_setup:
        call->action = TERN_DISK_SET_UP_IO_URING;
        call->length = (uint32_t)args[0];
        // The flags are the third word of io_uring_params.
        tern_read_memory(call->thread, args[1] + 2 * sizeof(uint32_t), &call->flags, sizeof call->flags);
        break;
    case SYS_sendfile:
        call->action = TERN_DISK_COPY;
        call->length = (int64_t)args[3];
        call->source = (int32_t)args[1];
        if (args[2] != 0) tern_read_memory(call->thread, args[2], &call->source_offset, sizeof call->source_offset);
        break;
    case SYS_splice:
    case SYS_copy_file_range:
        call->action = TERN_DISK_COPY;
        call->descriptor = (int32_t)args[2];
        call->length = args[4] > INT64_MAX ? INT64_MAX : (int64_t)args[4];
        call->source = (int32_t)args[0];
        if (args[1] != 0) tern_read_memory(call->thread, args[1], &call->source_offset, sizeof call->source_offset);
        if (args[3] != 0) tern_read_memory(call->thread, args[3], &call->offset, sizeof call->offset);
        break;
    case SYS_write:
    case SYS_pwrite64:
        call->action = TERN_DISK_WRITE;
        call->address = args[1];
        call->length = (int64_t)args[2];
        if (number == SYS_pwrite64) call->offset = (int64_t)args[3];
        break;
    case SYS_writev:
    case SYS_pwritev:
    case SYS_pwritev2:
        call->action = TERN_DISK_WRITE;
        call->address = args[1];
        call->buffer_count = (int32_t)args[2];
        call->length = vector_length(call->thread, args[1], args[2]);
        if (number != SYS_writev) call->offset = (int64_t)args[3];
        if (number != SYS_pwritev2) break;
        if (args[5] & (RWF_DSYNC | RWF_SYNC)) call->flags |= O_DSYNC;
        if (args[5] & RWF_APPEND) call->flags |= O_APPEND;
        if (args[5] & RWF_NOAPPEND) call->ignored_flags = O_APPEND;
        break;
    case SYS_fallocate:
        call->action = TERN_DISK_ALLOCATE;
        call->flags = (int32_t)args[1];
        call->offset = (int64_t)args[2];
        call->length = (int64_t)args[3];
        break;
    case SYS_ftruncate:
        call->action = TERN_DISK_TRUNCATE;
        call->length = (int64_t)args[1];
        break;
    case SYS_truncate:
        call->action = TERN_DISK_TRUNCATE_PATH;
        call->path = (struct tern_disk_path){AT_FDCWD, args[0]};
        call->length = (int64_t)args[1];
        break;
    case SYS_openat:
        call->action = TERN_DISK_OPEN;
        call->flags = (int32_t)args[2];
        break;
    case SYS_mkdirat: call->action = TERN_DISK_MAKE_DIRECTORY; break;
    case SYS_unlinkat: call->action = TERN_DISK_DELETE; break;
    case SYS_renameat:
    case SYS_renameat2:
        call->action = TERN_DISK_RENAME;
        call->destination = (struct tern_disk_path){(int32_t)args[2], args[3]};
        if (number == SYS_renameat2) call->flags = (int32_t)args[4];
        break;
#ifdef SYS_open
    case SYS_creat:
        call->action = TERN_DISK_OPEN;
        call->path = (struct tern_disk_path){AT_FDCWD, args[0]};
        call->flags = O_CREAT | O_TRUNC;
        break;
    case SYS_open:
    case SYS_mkdir:
    case SYS_rename:
    case SYS_unlink:
    case SYS_rmdir:
        call->action = number == SYS_open     ? TERN_DISK_OPEN
                       : number == SYS_mkdir  ? TERN_DISK_MAKE_DIRECTORY
                       : number == SYS_rename ? TERN_DISK_RENAME
                                              : TERN_DISK_DELETE;
        call->path = (struct tern_disk_path){AT_FDCWD, args[0]};
        call->destination = (struct tern_disk_path){AT_FDCWD, args[1]};
        if (number == SYS_open) call->flags = (int32_t)args[1];
        break;
#endif
    default: call->action = TERN_DISK_SYNC;
    }
}

bool tern_disk_receive(int listener, struct tern_disk_call *call) {
    for (;;) {
        struct pollfd state = {.fd = listener, .events = POLLIN};
        if (poll(&state, 1, -1) < 0) continue;
        if (!(state.revents & POLLIN)) return false;
        struct seccomp_notif notification = {0};
        // The caller may have died since the poll.
        if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &notification) != 0) continue;
        decode(&notification, call);
        return true;
    }
}

bool tern_disk_aio_descriptor(struct tern_disk_call call, int64_t index, int32_t *descriptor, bool *writes) {
    uint64_t address;
    struct iocb request;
    if (!tern_read_memory(call.thread, call.address + index * sizeof address, &address, sizeof address)) return false;
    if (!tern_read_memory(call.thread, address, &request, sizeof request)) return false;
    *writes = request.aio_lio_opcode == IOCB_CMD_PWRITE || request.aio_lio_opcode == IOCB_CMD_PWRITEV;
    switch (request.aio_lio_opcode) {
    case IOCB_CMD_PREAD:
    case IOCB_CMD_PREADV:
    case IOCB_CMD_POLL: *descriptor = -1; break;
    default: *descriptor = (int32_t)request.aio_fildes;
    }
    return true;
}

bool tern_disk_may_be_writing(int32_t thread) {
    char path[32];
    snprintf(path, sizeof path, "/proc/%d/syscall", thread);
    FILE *file = fopen(path, "re");
    if (file == NULL) return errno != ENOENT;
    // The file begins with the call's number, or with "running".
    int number;
    bool is_waiting = fscanf(file, "%d", &number) == 1;
    fclose(file);
    if (!is_waiting || number == SYS_io_submit) return true;
    for (size_t index = 0; index < COUNT(changes); index++)
        if (changes[index] == (unsigned)number) return true;
    for (size_t index = 0; index < COUNT(flagged); index++)
        if (flagged[index].number == (unsigned)number && flagged[index].change_flags & O_TRUNC) return true;
    return false;
}

bool tern_disk_stat(const char *path, bool follows_link, struct tern_disk_status *status) {
    struct statx file;
    int flags = follows_link ? 0 : AT_SYMLINK_NOFOLLOW;
    if (statx(AT_FDCWD, path, flags, STATX_BASIC_STATS | STATX_BTIME, &file) != 0) return false;
    *status = (struct tern_disk_status){
        .device = makedev(file.stx_dev_major, file.stx_dev_minor),
        .inode = file.stx_ino,
        .size = file.stx_size,
        .mode = file.stx_mode,
        .modified = {file.stx_mtime.tv_sec, file.stx_mtime.tv_nsec},
    };
    if (file.stx_mask & STATX_BTIME)
        status->created = (struct timespec){file.stx_btime.tv_sec, file.stx_btime.tv_nsec};
    return true;
}

bool tern_disk_has_size_limit(int32_t thread) {
    struct rlimit limit;
    return prlimit(thread, RLIMIT_FSIZE, NULL, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
}

bool tern_disk_is_direct(int32_t flags) { return flags & O_DIRECT; }

bool tern_disk_is_synchronous(int descriptor) {
    long attributes = 0;
    return ioctl(descriptor, FS_IOC_GETFLAGS, &attributes) == 0 && attributes & FS_SYNC_FL;
}

bool tern_disk_may_share_file_system(const char *first, const char *second) {
    // Device numbers prove nothing: they differ within one Btrfs or overlay file system.
    struct statfs one, other;
    return statfs(first, &one) != 0 || statfs(second, &other) != 0 || one.f_type == other.f_type;
}

void tern_disk_continue(int listener, uint64_t id) {
    struct seccomp_notif_resp response = {.id = id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
}

void tern_disk_answer(int listener, uint64_t id, int error) {
    struct seccomp_notif_resp response = {.id = id, .error = -error};
    ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
}

void tern_disk_return(int listener, uint64_t id, long result) {
    struct seccomp_notif_resp response = {.id = id, .val = result};
    ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
}

bool tern_disk_is_waiting(int listener, uint64_t id) {
    return ioctl(listener, SECCOMP_IOCTL_NOTIF_ID_VALID, &id) == 0;
}
