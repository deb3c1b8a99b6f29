import Glibc

enum ThreadName {
    private typealias Setter = @convention(c) (pthread_t, UnsafePointer<CChar>) -> Int32

    /// Swift's Glibc module does not declare it.
    private static let setter = dlsym(nil, "pthread_setname_np").map {
        unsafeBitCast($0, to: Setter.self)
    }

    /// Names the calling thread for `top -H` and profilers, in at most 15 bytes.
    static func set(_ name: String) { _ = Self.setter?(pthread_self(), name) }
}
