import Basics
import Foundation
import NIOCore

/// What one load has come to; lives on the event loop.
struct Tally: Sendable {
    var random = SeededRandom(seed: 1)
    var inFlight = 0
    private(set) var isOver = false
    private var isCounting = false
    private var operations = 0
    private var latencies: [UInt32] = []
    private var began = NIODeadline.now()
    private var ended = NIODeadline.now()
    private var ticks = 0

    mutating func begin(_ processes: [Int32]) {
        self.isCounting = true
        self.latencies.reserveCapacity(1 << 20)
        self.ticks = -processorTicks(of: processes)
        self.began = .now()
        FileHandle.standardOutput.write(Data("begin\n".utf8))
    }

    mutating func end(_ processes: [Int32]) {
        self.ended = .now()
        FileHandle.standardOutput.write(Data("end\n".utf8))
        self.ticks += processorTicks(of: processes)
        self.isCounting = false
        self.isOver = true
    }

    mutating func count(nanoseconds: Int64) {
        // A request that outlasts the load adds its latency, or a stall at the end would be hidden.
        guard self.isCounting || self.isOver else { return }
        if self.isCounting { self.operations += 1 }
        self.latencies.append(UInt32(clamping: nanoseconds / 1_000))
    }

    var measured: Measured {
        let sorted = self.latencies.sorted()
        func at(_ share: Double) -> Double {
            sorted.isEmpty ? 0 : Double(sorted[Int(Double(sorted.count - 1) * share)]) / 1_000
        }
        return Measured(
            operations: self.operations,
            seconds: Double((self.ended - self.began).nanoseconds) / 1e9,
            median: at(0.5),
            percentile99: at(0.99),
            percentile999: at(0.999),
            processorSeconds: Double(self.ticks) / Double(sysconf(Int32(_SC_CLK_TCK)))
        )
    }
}

struct Measured: Sendable {
    let operations: Int
    let seconds: Double
    /// Milliseconds.
    let median: Double
    /// Milliseconds.
    let percentile99: Double
    /// Milliseconds.
    let percentile999: Double
    /// Of all servers together.
    let processorSeconds: Double

    var json: String {
        """
        {"operations": \(self.operations), "seconds": \(self.seconds), "p50": \(self.median), \
        "p99": \(self.percentile99), "p99.9": \(self.percentile999), "cpu": \(self.processorSeconds)}
        """
    }
}

/// The processor time that the processes have used, user and system, in clock ticks.
func processorTicks(of processes: [Int32]) -> Int {
    processes.reduce(0) { sum, process in
        let stat = (try? String(contentsOfFile: "/proc/\(process)/stat", encoding: .utf8)) ?? ""
        // The name in brackets may hold anything; the fields are counted from behind it.
        let fields = stat.split(separator: ")").last?.split(separator: " ") ?? []
        guard fields.count > 12 else { return sum }
        return sum + (Int(fields[11]) ?? 0) + (Int(fields[12]) ?? 0)
    }
}
