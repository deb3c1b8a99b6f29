import CCrypt
import Glibc
import Platform

/// Passwords as etcd stores them; each call takes some 60 ms at cost 10, and twice that with each step.
package enum Bcrypt {
    package static let costs = 4...31
    /// bcrypt looks at no more.
    package static let passwordBytesMax = 72

    /// A hash with a fresh salt; nil for a password that has no `phrase`.
    package static func hash(_ password: String, cost: Int) -> [UInt8]? {
        var setting = [CChar](repeating: 0, count: Int(CRYPT_GENSALT_OUTPUT_SIZE))
        let salt = Entropy.bytes(16).map(CChar.init(truncatingIfNeeded:))
        guard crypt_gensalt_rn("$2a$", UInt(cost), salt, 16, &setting, Int32(setting.count)) != nil
        else { return nil }
        return Self.phrase(password).flatMap { Self.crypt($0, setting) }
    }

    /// What of a password is looked at; nil for one with a zero byte, at which the library would cut it.
    package static func phrase(_ password: String) -> [CChar]? {
        guard !password.utf8.contains(0) else { return nil }
        return password.utf8.prefix(Self.passwordBytesMax).map(CChar.init(truncatingIfNeeded:)) + [
            0
        ]
    }

    package static func matches(_ phrase: [CChar], _ hash: [UInt8]) -> Bool {
        // The library knows weaker kinds of hashes too.
        guard hash.starts(with: "$2".utf8),
            let made = Self.crypt(phrase, hash.map(CChar.init(truncatingIfNeeded:)) + [0]),
            made.count == hash.count
        else { return false }
        return zip(made, hash).reduce(0) { $0 | ($1.0 ^ $1.1) } == 0
    }

    private static func crypt(_ phrase: [CChar], _ setting: [CChar]) -> [UInt8]? {
        var room = [UInt8](repeating: 0, count: MemoryLayout<crypt_data>.size)
        return room.withUnsafeMutableBytes { room in
            crypt_rn(phrase, setting, room.baseAddress, Int32(room.count)).map {
                Array(String(cString: $0).utf8)
            }
        }
    }
}
