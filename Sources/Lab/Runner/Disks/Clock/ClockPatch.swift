import CDiskCalls
import Foundation
import Tracing

/// The patch that shifts the wall clock in the vDSO of one process; a fork inherits it, and an exec drops it.
///
///     | … jumps over the first bytes of three functions … | padding | code | tern_clock_state |
struct ClockPatch {
    struct Layout: Sendable {
        let code: Data
        /// Offsets in the vDSO.
        let place: Int
        let jumps: [(entry: Int, bytes: [UInt8])]
    }

    private static let stateBytes = MemoryLayout<tern_clock_state>.size
    static let layout = Result<Layout, any Error> {
        let (vdso, patch) = (try VDSO(), tern_clock_patch())
        let place = try vdso.place(forBytes: patch.length + Self.stateBytes)
        let functions = [
            ("clock_gettime", patch.clock_gettime), ("gettimeofday", patch.gettimeofday),
            ("time", patch.time),
        ]
        let jumps = try functions.map { name, offset in
            let entry = try vdso.entry(of: name)
            return (entry: entry, bytes: VDSO.jump(from: entry, to: place + offset))
        }
        return Layout(
            code: Data(bytes: patch.code, count: patch.length),
            place: place,
            jumps: jumps
        )
    }

    private let process: TracedProcess
    private let layout: Layout
    private let vdso: Int
    private let owner: UInt64

    /// `owner` is the number of a member's clock, which treats the patch of another as absent.
    init(in process: TracedProcess, owner: UInt64) throws {
        self.owner = owner
        self.process = process
        self.layout = try Self.layout.get()
        self.vdso = try VDSO.address(in: process)
    }

    var code: Range<Int> {
        let start = self.vdso + self.layout.place
        return start..<start + self.layout.code.count
    }

    /// Nil if the process has no patch.
    private func state() throws -> tern_clock_state? {
        let bytes = try self.process.read(
            self.code.lowerBound..<self.code.upperBound + Self.stateBytes
        )
        guard bytes.starts(with: self.layout.code) else { return nil }
        let state = bytes.withUnsafeBytes {
            $0.loadUnaligned(fromByteOffset: self.code.count, as: tern_clock_state.self)
        }
        return state.owner == self.owner ? state : nil
    }

    /// The distance of the process's clock from the true time, in nanoseconds; nil if it has no patch.
    func offset() throws -> Int64? {
        try self.state().map { $0.current == 0 ? $0.offsets.0 : $0.offsets.1 }
    }

    /// Patches a process that has just begun, and so has one thread; does nothing if it has the patch.
    func install(offset: Int64) throws {
        guard try self.state() == nil else { return }
        let state = tern_clock_state(
            pass: UInt32(TERN_CLOCK_PASS),
            current: 0,
            offsets: (offset, 0),
            owner: self.owner
        )
        try self.process.write(
            self.layout.code + withUnsafeBytes(of: state) { Data($0) },
            at: self.code.lowerBound
        )
        for (entry, bytes) in self.layout.jumps {
            try self.process.write(Data(bytes), at: self.vdso + entry)
        }
    }

    /// Changes the offset while the process runs; false if it has no patch.
    func set(offset: Int64) throws -> Bool {
        guard let state = try self.state() else { return false }
        guard offset != (state.current == 0 ? state.offsets.0 : state.offsets.1) else {
            return true
        }
        let next: UInt32 = state.current == 0 ? 1 : 0
        try self.write(offset, to: \.offsets, skipping: 8 * Int(next))
        try self.write(next, to: \.current)
        return true
    }

    /// Whether the filter reports the process's reads of the wall clock to the lab.
    func report(reads isReported: Bool) throws {
        guard try self.state() != nil else { return }
        try self.write(isReported ? 0 : UInt32(TERN_CLOCK_PASS), to: \.pass)
    }

    private func write(
        _ number: some FixedWidthInteger,
        to field: PartialKeyPath<tern_clock_state>,
        skipping bytes: Int = 0
    ) throws {
        guard let offset = MemoryLayout<tern_clock_state>.offset(of: field) else {
            preconditionFailure("\(field) is not stored")
        }
        let data = withUnsafeBytes(of: number) { Data($0) }
        try self.process.write(data, at: self.code.upperBound + offset + bytes)
    }
}
