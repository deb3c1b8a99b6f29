import Glibc
import Platform

/// What this process takes of the machine; 0 where /proc does not tell.
package enum OwnUsage {
    /// Its processor time, its own and the kernel's for it, in nanoseconds.
    package static var processorTime: Int64 {
        var time = timespec()
        clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }

    package static var openFiles: Int { (try? Files.list("/proc/self/fd").count) ?? 0 }

    package static var openFilesMax: UInt64 {
        var limit = rlimit()
        getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
        return UInt64(limit.rlim_cur)
    }
}
