import Glibc
import Histories
import Platform
package import Simulator

/// Runs many seeds in processes of their own: a seed that ends its process is a finding, too.
package struct SimulationBatch: Sendable {
    package struct Summary: Sendable {
        /// How many seeds were run to their end.
        package var seeds = 0
        /// What they took, in nanoseconds of simulated time.
        package var simulated: Int64 = 0
        /// What all processes together took, in nanoseconds of a core.
        package var busy: Int64 = 0
        /// How many operations their clients began.
        package var operations = 0
        /// How many histories the sweep could not decide about.
        package var undecided = 0
        /// The faults by kind, role of the target and phase.
        package var coverage = Coverage()
        /// The failed seeds.
        ///
        /// A sentence is `PROPERTY: description`; `brokenProperty` relies on that.
        package var failures: [(seed: UInt64, sentence: String)] = []

        /// Simulated seconds for each second of one core.
        package var rate: Double {
            self.busy > 0 ? Double(self.simulated) / Double(self.busy) : 0
        }
    }

    /// The first seed.
    package var first: UInt64
    package var count: UInt64
    package var jobs: Int
    /// What else the processes are told on their command lines.
    package var arguments: [String]

    package init(first: UInt64, count: UInt64, jobs: Int, arguments: [String]) {
        self.first = first
        self.count = count
        self.jobs = jobs
        self.arguments = arguments
    }

    /// How many seeds one process runs: few enough that progress shows.
    private static let pieceMax: UInt64 = 100

    /// Runs all of them.
    ///
    /// - Parameter tell: Called after each group of seeds, with the results so far and those of the group.
    /// - Returns: What came of them.
    /// - Throws: When a process cannot be started.
    package func run(
        _ tell: @Sendable (_ soFar: Summary, _ piece: Summary) -> Void
    ) async throws -> Summary {
        let wanted = (self.count + UInt64(max(1, self.jobs)) - 1) / UInt64(max(1, self.jobs))
        let size = max(1, min(Self.pieceMax, wanted))
        var starts = Array(stride(from: self.first, to: self.first + self.count, by: Int(size)))[
            ...
        ]
        var summary = Summary()
        try await withThrowingTaskGroup(of: Summary.self) { group in
            for _ in 0..<max(1, self.jobs) {
                guard let start = starts.popFirst() else { break }
                group.addTask { try await self.piece(start, size) }
            }
            while let piece = try await group.next() {
                summary.add(piece)
                tell(summary, piece)
                guard let start = starts.popFirst() else { continue }
                group.addTask { try await self.piece(start, size) }
            }
        }
        summary.failures.sort { $0.seed < $1.seed }
        return summary
    }

    /// Runs some seeds in one process, and the rest in another one if it ends before.
    private func piece(_ first: UInt64, _ size: UInt64) async throws -> Summary {
        let end = min(first + size, self.first + self.count)
        var next = first
        var summary = Summary()
        while next < end {
            let (text, exit) = try await self.process(next, end - next)
            next = summary.take(text, from: next)
            guard next < end else { break }
            summary.failures.append((next, "process-end: the worker process ended with \(exit)"))
            next += 1
        }
        return summary
    }

    private func process(_ first: UInt64, _ count: UInt64) async throws -> (String, ProcessExit) {
        // A file has room for whatever it says; a pipe that is read at the end has not.
        guard let file = tmpfile() else { throw PlatformError("opening", "a temporary file") }
        defer { fclose(file) }
        let output = fileno(file)
        let arguments = ["sim", "--seeds", "\(count)", "--first", "\(first)", "--piece"]
        var plan = ProcessPlan(try Executables.current(), arguments + self.arguments)
        plan.standardOutput = .descriptor(output)
        let exit = await (try ChildProcess.start(plan)).wait()
        lseek(output, 0, SEEK_SET)
        var bytes: [UInt8] = []
        while case let some = Files.readSome(output), !some.isEmpty { bytes += some }
        return (String(decoding: bytes, as: UTF8.self), exit)
    }

    /// What a process of a batch does: one line for each seed, in order.
    package static func runPiece(
        first: UInt64,
        count: UInt64,
        _ options: (UInt64) -> SwarmOptions,
        _ tell: (String) -> Void
    ) {
        for seed in first..<(first + count) {
            let options = options(seed)
            let start = Self.processorTime
            let result = Simulation.run(options, traceLines: 0)
            let busy = Self.processorTime - start
            var line = "\(result.time) \(busy) \(result.history.operations.count)"
            line += result.isUndecided ? " 1" : " 0"
            line += " \(result.coverage.word)"
            if let violation = result.violation {
                line += " \(violation.property.rawValue): \(violation.sentence.prefix(300))"
            }
            tell(line)
        }
    }

    private static var processorTime: Int64 {
        var time = timespec()
        clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }
}

extension SimulationBatch.Summary {
    fileprivate mutating func add(_ other: Self) {
        self.seeds += other.seeds
        self.simulated += other.simulated
        self.busy += other.busy
        self.operations += other.operations
        self.undecided += other.undecided
        self.coverage.add(other.coverage)
        self.failures += other.failures
    }

    /// Takes in the lines of a process; returns the first seed without one.
    fileprivate mutating func take(_ text: String, from first: UInt64) -> UInt64 {
        var seed = first
        for line in text.split(separator: "\n") {
            let parts = line.split(separator: " ", maxSplits: 5)
            guard parts.count >= 5, let time = Int64(parts[0]), let busy = Int64(parts[1]),
                let operations = Int(parts[2]), let coverage = Coverage(word: parts[4])
            else { break }
            self.seeds += 1
            self.simulated += time
            self.busy += busy
            self.operations += operations
            if parts[3] == "1" { self.undecided += 1 }
            self.coverage.add(coverage)
            if parts.count == 6 { self.failures.append((seed, String(parts[5]))) }
            seed += 1
        }
        return seed
    }
}
