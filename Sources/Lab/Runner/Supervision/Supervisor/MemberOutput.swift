import Foundation
package import LabEvents
import Platform

/// A member's log, or a part of it, searched for fatal errors and symptoms.
package struct MemberOutput {
    /// The log lines of an installed snapshot: `ternd`, etcd 3.5 and later, and etcd 3.4.
    static let snapshotMarks = [
        "installed snapshot", "applied snapshot", "finished applying incoming snapshot",
    ]
    /// Go's runtime, etcd's logger and Swift's runtime.
    private static let panicMarks =
        [
            "\npanic: ", "\nfatal error: ", "\"level\":\"panic\"", "Fatal error: ",
            "Precondition failed",
        ] + MemberCrash.fatalSignals.values.map { "\n\($0): " }
    /// Deliberate exits of `ternd` and etcd.
    private static let fatalMarks = ["fatal: ", "\"level\":\"fatal\"", " C | "]
    /// Errors for which the machine is responsible, and not the store.
    private static let machineErrors = [
        "address already in use", "no space left on device", "too many open files",
        "out of memory", "cannot allocate memory", "resource temporarily unavailable", "newosproc",
        "disk quota exceeded",
    ]
    private static let linesMax = 8
    private static let newline = UInt8(ascii: "\n")

    /// Begins with an extra newline, so that every line follows one.
    private var bytes: Data
    package let isRotated: Bool

    package init(path: String) {
        let older = try? Files.read("\(path).1")
        self.isRotated = older != nil
        self.bytes = Data([Self.newline] + (older ?? []) + ((try? Files.read(path)) ?? []))
    }

    /// The output between two offsets.
    package func part(from start: Int, to end: Int = .max) -> MemberOutput {
        var part = self
        part.bytes = self.bytes.prefix(min(end, self.bytes.count) + 1).dropFirst(start)
        return part
    }

    /// Adds the first fatal error, or else the last lines, to a crash; returns the output after them.
    @discardableResult
    package func describe(
        _ crash: inout MemberCrash,
        hasSeveralProcesses: Bool = false
    ) -> MemberOutput {
        func first(of marks: [String]) -> Int? {
            marks.compactMap { self.bytes.range(of: Data($0.utf8))?.lowerBound }.min()
        }
        var rest = self
        var panic = first(of: Self.panicMarks)
        // No runtime ends a panic with status 1, so that panic belongs to a later process.
        if hasSeveralProcesses, crash.exitStatus == 1 { panic = nil }
        let lines: ArraySlice<Data>
        if let mark = panic ?? first(of: Self.fatalMarks) {
            let start = self.bytes[...mark].lastIndex(of: Self.newline) ?? self.bytes.startIndex
            lines = self.bytes[start...].split(separator: Self.newline, maxSplits: Self.linesMax)
                .prefix(Self.linesMax)
            rest.bytes = self.bytes[(lines.last?.endIndex ?? start)...]
            crash.firstLine = lines.first.map(Self.text)
        } else {
            lines = self.bytes.suffix(1 << 14).split(separator: Self.newline).suffix(Self.linesMax)
        }
        // Go's runtime catches a fatal signal, prints its name and exits with status 2.
        let caught = MemberCrash.fatalSignals.first {
            crash.firstLine?.hasPrefix("\($0.value): ") == true
        }?.key
        if let caught, crash.exitStatus != nil { crash.signal = caught }
        crash.isPanic = panic != nil && (caught == nil || crash.signal == nil)
        crash.log = lines.map(Self.text)
        let text = crash.log.joined(separator: "\n").lowercased()
        crash.machineError = Self.machineErrors.first { text.contains($0) }
        return rest
    }

    package func count(of symptom: SymptomEvent.Kind) -> Int {
        let marks =
            switch symptom {
            case .expiredCertificate: ["certificate has expired", "expired certificate"]
            case .installedSnapshot: Self.snapshotMarks
            }
        var count = 0
        for mark in marks {
            var rest = self.bytes
            while let found = rest.range(of: Data(mark.utf8)) {
                count += 1
                rest = rest[found.upperBound...]
            }
        }
        return count
    }

    private static func text(_ line: Data) -> String {
        String(decoding: line.prefix(400), as: UTF8.self)
    }
}
