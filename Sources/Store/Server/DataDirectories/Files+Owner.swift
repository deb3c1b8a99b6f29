import Backends
import Glibc
import Platform
import Storage

extension Files {
    /// Gives the files that root has made in a directory to whom that belongs: the member runs as a user of
    /// its own, and its tools by `sudo`.
    static func returnToOwner(_ directory: String) {
        var owner = stat()
        guard geteuid() == 0, stat(directory, &owner) == 0, owner.st_uid != 0 else { return }
        for name in (try? Files.list(directory)) ?? [] {
            // Neither kind of link: that user could have laid it to a file of root's.
            let descriptor = open(
                "\(directory)/\(name)",
                O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC
            )
            guard descriptor >= 0 else { continue }
            defer { Files.close(descriptor) }
            var file = stat()
            guard fstat(descriptor, &file) == 0, file.st_mode & S_IFMT == S_IFREG, file.st_uid == 0,
                file.st_nlink == 1
            else { continue }
            fchown(descriptor, owner.st_uid, owner.st_gid)
        }
    }
}

extension MemberDirectory {
    func returnToOwner() {
        for place in StoredFile.Directory.allCases { Files.returnToOwner(self.path(of: place)) }
    }
}
