import Glibc
import Histories
import Platform
import Reports

/// The file of another tool, which may be compressed.
struct ImportedFile {
    /// The programs that unpack a file, by its first bytes.
    private static let unpackers: [(program: String, start: [UInt8])] = [
        ("gzip", [0x1F, 0x8B]), ("xz", [0xFD, 0x37, 0x7A, 0x58]),
        ("zstd", [0x28, 0xB5, 0x2F, 0xFD]),
    ]
    private static let tarMarkOffset = 257
    private static let holeBytesMax = 256 << 20

    let path: String

    /// The history in the directory of a Jepsen test, or in the latest test of a store.
    static func ofJepsenTest(in directory: String) -> ImportedFile? {
        for folder in [directory, "\(directory)/latest"] {
            for name in ["history.edn", "history.json", "history.txt", "jepsen.log"] {
                let paths = ["", ".gz", ".xz", ".zst"].map { "\(folder)/\(name)\($0)" }
                if let path = paths.first(where: Files.isFile) { return ImportedFile(path: path) }
            }
        }
        return nil
    }

    /// Passes on the unpacked content in pieces.
    func read(_ take: ([UInt8]) throws -> Void) async throws {
        let file = Files.isDirectory(self.path) ? -1 : open(self.path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw UnusableFile.unopened(self.path) }
        defer { Files.close(file) }
        var start = [UInt8](repeating: 0, count: 4)
        guard pread(file, &start, start.count, 0) > 0, let program = Self.unpacker(of: start) else {
            return try self.read(from: file, take)
        }
        guard Executables.find(program) != nil else {
            throw UnusableFile("\(self.path) is compressed. Install \(program).", exitCode: 3)
        }
        let pipe = try Platform.Pipe.open()
        defer { Files.close(pipe.read) }
        let child = try await Self.start(program, from: file, closing: pipe.write)
        defer { _ = child.signal(SIGKILL) }
        try self.read(from: pipe.read, take)
        guard await child.wait() == .exited(0) else {
            throw UnusableFile(
                "\(self.path) is damaged or incomplete: \(program) cannot unpack it."
            )
        }
    }

    private static func unpacker(of bytes: [UInt8]) -> String? {
        Self.unpackers.first { bytes.starts(with: $0.start) }?.program
    }

    private static func start(
        _ program: String,
        from file: Int32,
        closing output: Int32
    ) async throws -> ChildProcess {
        defer { Files.close(output) }
        var plan = ProcessPlan(program, ["-dc"])
        plan.standardInput = .descriptor(file)
        plan.standardOutput = .descriptor(output)
        return try await ChildProcess.start(plan)
    }

    private func read(from descriptor: Int32, _ take: ([UInt8]) throws -> Void) throws {
        var piece = try self.firstPiece(from: descriptor)
        if let program = Self.unpacker(of: piece) {
            throw UnusableFile("\(self.path) is still compressed. Unpack it with \(program) -dc.")
        }
        if piece.dropFirst(Self.tarMarkOffset).starts(with: "ustar".utf8), piece.contains(0) {
            throw UnusableFile("\(self.path) is an archive. Unpack it with tar -xf.")
        }
        while !piece.isEmpty {
            try take(piece)
            piece = try self.piece(from: descriptor)
        }
    }

    /// Skips the hole at the start of a log that was truncated while it was written.
    private func firstPiece(from descriptor: Int32) throws -> [UInt8] {
        let zeros = [UInt8](repeating: 0, count: JepsenReader.pieceBytes)
        for skipped in stride(from: 0, to: Self.holeBytesMax, by: zeros.count) {
            let piece = try self.piece(from: descriptor)
            if piece.count == zeros.count, memcmp(piece, zeros, zeros.count) == 0 { continue }
            return skipped == 0 ? piece : Array(piece.drop { $0 == 0 })
        }
        throw UnusableFile("\(self.path) is not text: it starts with zero bytes.")
    }

    /// Empty at the end.
    private func piece(from descriptor: Int32) throws -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: JepsenReader.pieceBytes)
        while true {
            let count = Glibc.read(descriptor, &bytes, bytes.count)
            if count >= 0 { return Array(bytes[..<count]) }
            if errno != EINTR { throw UnusableFile("\(PlatformError("reading", self.path)).") }
        }
    }
}
