// Performs the forms of stat(2) for a member, so that the lab can shift the times in their results.
#define _GNU_SOURCE
#include "clock_calls.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/magic.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <unistd.h>

#ifdef __x86_64__
union status {
    struct stat plain;
    struct statx extended;
    int64_t words[32];
};
_Static_assert(sizeof(union status) == sizeof((struct tern_clock_file *)0)->status, "a result must fit");

/// The arguments of any form, as those of statx.
struct request {
    int directory;
    uint64_t path;
    int flags;
    uint64_t result;
};

static struct request request_of(const struct tern_clock_call *call) {
    const uint64_t *args = call->arguments;
    switch (call->number) {
    case SYS_stat: return (struct request){AT_FDCWD, args[0], 0, args[1]};
    case SYS_lstat: return (struct request){AT_FDCWD, args[0], AT_SYMLINK_NOFOLLOW, args[1]};
    // No descriptor is negative, although AT_FDCWD is.
    case SYS_fstat: return (struct request){(int)args[0] < 0 ? -1 : (int)args[0], 0, AT_EMPTY_PATH, args[1]};
    case SYS_newfstatat: return (struct request){(int)args[0], args[1], (int)args[3], args[2]};
    default: return (struct request){(int)args[0], args[1], (int)args[2], args[4]};
    }
}

/// The page after the end of a string may not be mapped.
static bool read_path(int32_t thread, uint64_t address, char path[PATH_MAX]) {
    size_t length = PATH_MAX - address % PATH_MAX;
    if (!tern_read_memory(thread, address, path, length)) return false;
    if (memchr(path, 0, length) != NULL) return true;
    return tern_read_memory(thread, address, path, PATH_MAX) && memchr(path, 0, PATH_MAX) != NULL;
}

/// Links such as /proc/self/fd/1 would lead to the lab's own files.
static int open_below(const char *directory, const char *path, int flags, uint64_t confinement) {
    int base = open(directory, O_PATH | O_CLOEXEC);
    if (base < 0) return -1;
    struct open_how how = {
        .flags = O_PATH | O_CLOEXEC | (flags & AT_SYMLINK_NOFOLLOW ? O_NOFOLLOW : 0),
        .resolve = confinement | RESOLVE_NO_MAGICLINKS,
    };
    int file, attempts = 0;
    // Any rename on the machine can disturb the lookup of "..".
    do file = (int)syscall(SYS_openat2, base, path, &how, sizeof how);
    while (file < 0 && errno == EAGAIN && ++attempts < 100);
    int error = errno;
    close(base);
    errno = error;
    return file;
}

/// Opens the file through the caller's root directory and mounts.
static int open_file(int32_t thread, struct request request) {
    char path[PATH_MAX] = "", root[48], base[48];
    if (request.path != 0 && !read_path(thread, request.path, path)) return -1;
    snprintf(root, sizeof root, "/proc/%d/root", thread);
    if (path[0] == '/') return open_below(root, path, request.flags, RESOLVE_IN_ROOT);
    if (request.directory == AT_FDCWD) snprintf(base, sizeof base, "/proc/%d/cwd", thread);
    else snprintf(base, sizeof base, "/proc/%d/fd/%d", thread, request.directory);
    if (path[0] == 0) return request.flags & AT_EMPTY_PATH ? open(base, O_PATH | O_CLOEXEC) : -1;
    int file = open_below(base, path, request.flags, RESOLVE_BENEATH);
    if (file >= 0 || errno != EXDEV) return file;
    // The path leaves its directory, by ".." or by a symbolic link.
    char whole[2 * PATH_MAX + 1];
    ssize_t length = readlink(base, whole, PATH_MAX);
    if (length < 0) return -1;
    snprintf(whole + length, sizeof whole - (size_t)length, "/%s", path);
    return open_below(root, whole, request.flags, RESOLVE_IN_ROOT);
}

static int64_t nanoseconds(struct statx_timestamp time) {
    return tern_clock_nanoseconds((struct timespec){time.tv_sec, time.tv_nsec});
}

static bool read_status(int descriptor, const struct tern_clock_call *call, struct tern_clock_file *file) {
    struct statfs system;
    if (fstatfs(descriptor, &system) != 0 || system.f_type == PROC_SUPER_MAGIC) return false;
    union status status = {0};
    mode_t mode;
    if (call->number == SYS_statx) {
        int flags = request_of(call).flags | AT_EMPTY_PATH;
        if (statx(descriptor, "", flags, (unsigned)call->arguments[3], &status.extended) != 0) return false;
        mode = status.extended.stx_mode;
        file->accessed = nanoseconds(status.extended.stx_atime);
        file->modified = nanoseconds(status.extended.stx_mtime);
        file->changed = nanoseconds(status.extended.stx_ctime);
        file->created = nanoseconds(status.extended.stx_btime);
    } else {
        if (fstat(descriptor, &status.plain) != 0) return false;
        mode = status.plain.st_mode;
        file->accessed = tern_clock_nanoseconds(status.plain.st_atim);
        file->modified = tern_clock_nanoseconds(status.plain.st_mtim);
        file->changed = tern_clock_nanoseconds(status.plain.st_ctim);
        file->created = -1;
    }
    memcpy(file->status, &status, sizeof status);
    return S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode);
}

bool tern_clock_read_file(int32_t thread, struct tern_clock_call call, struct tern_clock_file *file) {
    int descriptor = open_file(thread, request_of(&call));
    if (descriptor < 0) return false;
    bool is_read = read_status(descriptor, &call, file);
    close(descriptor);
    return is_read;
}

#define SET_TIME(field, time) \
    if ((time) >= 0) (field).tv_sec = (time) / SECOND, (field).tv_nsec = (time) % SECOND

bool tern_clock_write_file(int32_t thread, struct tern_clock_call call, struct tern_clock_file file) {
    union status status;
    memcpy(&status, file.status, sizeof status);
    if (call.number == SYS_statx) {
        SET_TIME(status.extended.stx_atime, file.accessed);
        SET_TIME(status.extended.stx_mtime, file.modified);
        SET_TIME(status.extended.stx_ctime, file.changed);
        SET_TIME(status.extended.stx_btime, file.created);
    } else {
        SET_TIME(status.plain.st_atim, file.accessed);
        SET_TIME(status.plain.st_mtim, file.modified);
        SET_TIME(status.plain.st_ctim, file.changed);
    }
    size_t size = call.number == SYS_statx ? sizeof status.extended : sizeof status.plain;
    return tern_clock_write(thread, request_of(&call).result, status.words, size / sizeof *status.words);
}
#else
bool tern_clock_read_file(int32_t thread, struct tern_clock_call call, struct tern_clock_file *file) { return false; }

bool tern_clock_write_file(int32_t thread, struct tern_clock_call call, struct tern_clock_file file) { return false; }
#endif
