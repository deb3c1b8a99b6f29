import Glibc

package enum Limits {
    /// How many files a child may be allowed to have open.
    package static var openFilesMax: UInt64 {
        if geteuid() == 0 { return .max }
        var limit = rlimit()
        getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
        return UInt64(limit.rlim_max)
    }

    /// Lets this process have as many files open as it may ask for.
    ///
    /// The usual limit of 1,024 is there for programs that cannot count further in `select`.
    package static func raiseOpenFiles() {
        var limit = rlimit()
        getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
        limit.rlim_cur = limit.rlim_max
        setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
    }
}
