import Glibc

/// The process's limit of virtual memory (`ulimit -v`, systemd's `LimitAS`), against which maps count in full.
enum AddressSpace {
    /// In bytes; nil without a limit.
    static let limit: Int? = {
        var limit = rlimit()
        getrlimit(__rlimit_resource_t(RLIMIT_AS.rawValue), &limit)
        return Int(exactly: limit.rlim_cur)
    }()

    /// Whether the limit leaves room for so many more bytes.
    static func hasRoom(for bytes: Int) -> Bool {
        guard Self.limit != nil else { return true }
        let probe = mmap(nil, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0)
        guard probe != MAP_FAILED else {
            // A later trap would take it for a failed allocation.
            errno = 0
            return false
        }
        munmap(probe, bytes)
        return true
    }
}
