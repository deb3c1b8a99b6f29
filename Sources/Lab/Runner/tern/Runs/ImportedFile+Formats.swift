import Histories
import Platform
import Reports

extension ImportedFile {
    /// Porcupine's histories are small, and are parsed as a whole.
    private static let porcupineBytesMax = 256 << 20

    /// Reads a history of the lab's own.
    func tern() async throws -> History {
        guard self.isCompressed else { return try HistoryFile.read(self.path) }
        var file = HistoryFile(path: self.path)
        try await self.read { try file.feed($0) }
        return try file.finish()
    }

    /// Reads a file of Jepsen's, or the history in a test's directory.
    func jepsen(hasVersions: Bool) async throws -> History {
        if Files.isDirectory(self.path) {
            guard let file = Self.ofJepsenTest(in: self.path) else {
                throw UnusableFile(
                    "\(self.path) is a directory without a history.edn. Give the directory of one Jepsen test."
                )
            }
            note("reading \(file.path)")
            return try await file.jepsen(hasVersions: hasVersions)
        }
        var reader = JepsenReader(hasVersions: hasVersions)
        do {
            try await self.read { try reader.feed($0) }
            return try reader.finish()
        } catch let error as ImportError {
            throw self.refusal(error, format: .jepsen)
        }
    }

    func porcupineKeyValue() async throws -> History {
        var bytes: [UInt8] = []
        try await self.read { piece in
            guard bytes.count + piece.count <= Self.porcupineBytesMax else {
                throw UnusableFile(
                    "\(self.path) is too large; at most \(Self.porcupineBytesMax) bytes are read."
                )
            }
            bytes += piece
        }
        do {
            return try PorcupineReader.read(bytes)
        } catch {
            throw self.refusal(error, format: .porcupineKeyValue)
        }
    }

    private func refusal(_ error: ImportError, format: CheckCommand.Format) -> UnusableFile {
        if error.isAboutContent { return UnusableFile("\(self.path) cannot be checked: \(error).") }
        return UnusableFile(
            "\(self.path) is not a \(format.rawValue) history: \(error). Check --format, and that the file is complete."
        )
    }
}
