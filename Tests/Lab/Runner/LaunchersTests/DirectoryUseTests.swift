import Launchers
import Clusters
import Glibc
import Platform
import TestSupport
import Testing

@Suite struct DirectoryUseTests {
    /// The files of the calling process are not looked at, like those of another user or pid namespace.
    @Test(arguments: ["flock", "fcntl"])
    func `a lock shows a use whose process cannot be seen`(_ kind: String) throws {
        let directory = try TemporaryDirectory()
        try Files.makeDirectories("\(directory.path)/member/wal")
        let descriptor = try Files.openForAppending("\(directory.path)/member/wal/0.wal")
        defer { Files.close(descriptor) }
        #expect(try DirectoryUse.first(among: [directory.path, "/nowhere"]) == nil)
        if kind == "flock" {
            try #require(flock(descriptor, LOCK_SH) == 0)
        } else {
            var range = flock()
            range.l_type = Int16(F_WRLCK)
            // F_OFD_SETLK, with which etcd locks its WAL.
            try #require(fcntl(descriptor, 37, &range) == 0)
        }
        #expect(try DirectoryUse.first(among: [directory.path])?.directory == directory.path)
    }
}
