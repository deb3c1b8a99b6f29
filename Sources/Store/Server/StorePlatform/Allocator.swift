import Glibc

/// The settings of glibc's malloc, whose functions Swift's Glibc module does not declare.
package enum Allocator {
    /// The parameters of `mallopt`.
    private enum Option: Int32 {
        case trimThreshold = -1
        case mapThreshold = -3
        case arenaMax = -8
    }

    private static let mallopt = dlsym(nil, "mallopt").map {
        unsafeBitCast($0, to: (@convention(c) (Int32, Int32) -> Int32).self)
    }
    private static let mallocTrim = dlsym(nil, "malloc_trim").map {
        unsafeBitCast($0, to: (@convention(c) (Int) -> Int32).self)
    }

    /// Keeps the threads from holding much memory that they do not use.
    package static func configure() {
        // By default a thread keeps up to 64 MiB at the end of its heap, which `trim` does not reach.
        Self.set(.trimThreshold, to: 4 << 20)
        // Setting one threshold stops the other from adapting, and 128 KiB would map every large buffer.
        Self.set(.mapThreshold, to: 16 << 20)
        // Each arena reserves 64 MiB of addresses, and its peak goes on counting as data.
        if OwnMemory.limit(RLIMIT_AS) != nil || OwnMemory.limit(RLIMIT_DATA) != nil {
            Self.set(.arenaMax, to: 2)
        }
    }

    /// Returns the free pages within all heaps to the system.
    package static func trim() { _ = Self.mallocTrim?(0) }

    private static func set(_ option: Option, to value: Int32) {
        _ = Self.mallopt?(option.rawValue, value)
    }
}
