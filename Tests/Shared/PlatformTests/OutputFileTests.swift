import Glibc
import Platform
import TestSupport
import Testing

@Suite struct OutputFileTests {
    private let scratch: TemporaryDirectory
    private var file: String { "\(self.scratch.path)/file" }
    private var link: String { "\(self.scratch.path)/link" }

    init() throws { self.scratch = try TemporaryDirectory() }

    @Test func `a link stays, and its file stays private`() throws {
        try Files.makeLink(self.link, to: "file")
        try OutputFile.write("the first".utf8, to: self.link, mode: 0o600)
        try OutputFile.write("second".utf8, to: self.link)
        #expect(try Files.isLink(self.link) && Files.readText(self.file) == "second")
        var status = stat()
        stat(self.file, &status)
        #expect(status.st_mode & 0o777 == 0o600)
    }

    @Test func `a pipe is written to`() throws {
        try #require(mkfifo(self.file, 0o600) == 0)
        let reader = open(self.file, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
        defer { Files.close(reader) }
        try OutputFile.write([1, 2], to: self.file)
        #expect(Files.readSome(reader) == [1, 2])
    }

    @Test func `the file behind an open descriptor keeps its content`() throws {
        try OutputFile.write("log ".utf8, to: self.file)
        let descriptor = try Files.openForAppending(self.file)
        defer { Files.close(descriptor) }
        try Files.makeLink(self.link, to: "/proc/self/fd/\(descriptor)")
        try OutputFile.write("report".utf8, to: self.link)
        #expect(try Files.readText(self.file) == "log report")
    }

    @Test func `a directory and a loop of links are refused`() throws {
        try Files.makeLink(self.link, to: "link")
        for path in [self.link, self.scratch.path] {
            #expect(throws: PlatformError.self) { try OutputFile.write([1], to: path) }
        }
    }
}
