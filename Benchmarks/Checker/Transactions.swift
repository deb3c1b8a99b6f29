import CheckerSupport
import Checkers
import Foundation
import Histories

/// Times the check of transactions on lists; 1 if a verdict is wrong or a limit is missed.
///
/// Each sample has a fresh process, so that neither size reuses the heap of an earlier check.
func measureTransactions(_ count: Int) throws -> Int32 {
    var status: Int32 = 0
    for staleness in [0, 0.01] {
        var medians: [Double] = []
        var peak = 0.0
        for size in [count / 10, count] {
            let samples = try (0..<5).map { _ in
                try sampleInFreshProcess(size, staleness: staleness)
            }
            guard samples.allSatisfy(\.isCorrect) else {
                print("\(size) transactions got the wrong level")
                return 1
            }
            let median = samples.map(\.seconds).sorted()[2]
            let finalReads = samples.map(\.finalReadSeconds).sorted()[2]
            medians.append(median)
            peak = samples.map(\.peakMiB).reduce(0, max)
            print(
                "\(size) transactions \(staleness == 0 ? "without" : "with") anomalies: \(Int(median * 1_000)) ms of processor time, \(Int(Double(size) / median)) a second, peak \(Int(peak)) MiB; lost writes: \(Int(finalReads * 1_000)) ms"
            )
        }
        let growth = medians[1] / medians[0]
        print("ten times the transactions take \(rounded(growth)) times as long")
        let limits = [
            ("at least 300,000 a second", Double(count) / medians[1] >= 300_000),
            ("at most 1 GiB a million", peak <= 1_024 * max(1, Double(count) / 1e6)),
            ("at most 12 times as long", growth <= 12),
        ]
        for (limit, isMet) in limits where !isMet {
            print("missed the limit: \(limit)")
            status = 1
        }
    }
    return status
}

private struct Sample: Codable {
    let isCorrect: Bool
    let seconds: Double
    let peakMiB: Double
    var finalReadSeconds = 0.0
}

private func sampleInFreshProcess(_ size: Int, staleness: Double) throws -> Sample {
    let output = Pipe()
    let process = Process()
    process.executableURL = Bundle.main.executableURL
    process.arguments = ["sample-transactions", "\(size)", "\(staleness)"]
    process.standardOutput = output
    try process.run()
    defer { process.waitUntilExit() }
    return try JSONDecoder().decode(
        Sample.self,
        from: output.fileHandleForReading.readDataToEndOfFile()
    )
}

/// Checks one history once, and prints its `Sample`.
func sampleTransactions(_ size: Int, staleness: Double) throws {
    let history = RandomTransactions.long(count: size, staleness: staleness)
    let start = processorTime()
    let level = IsolationCheck(of: history).strongestLevel
    var sample = Sample(
        isCorrect: level == (staleness == 0 ? .strict : .readCommitted),
        seconds: processorTime() - start,
        peakMiB: memory("VmHWM")
    )
    let middle = processorTime()
    withExtendedLifetime(FinalElements(of: history)) {
        sample.finalReadSeconds = processorTime() - middle
    }
    print(String(decoding: try JSONEncoder().encode(sample), as: UTF8.self))
}

/// Compares that check with exhaustive search; 1 if they disagree.
func agreeOnTransactions(_ seeds: Range<UInt64>) -> Int32 {
    var status: Int32 = 0
    for hasFinalReads in [true, false] {
        let agreement = IsolationAgreement(seeds: seeds, hasFinalReads: hasFinalReads)
        let levels = ([nil] + IsolationLevel.allCases).map {
            "\($0?.rawValue ?? "none") \(agreement.levels[$0] ?? 0)"
        }
        let anomalies = IsolationAnomaly.allCases.map {
            "\($0.rawValue) \(agreement.anomalies[$0] ?? 0)"
        }
        print(
            "\(seeds.count) histories \(hasFinalReads ? "with" : "without") final reads: \(agreement.disagreements.count) disagreements \(agreement.disagreements.prefix(20))"
        )
        print("  strongest levels: \(levels.joined(separator: ", "))")
        print("  anomalies: \(anomalies.joined(separator: ", "))")
        if !agreement.disagreements.isEmpty { status = 1 }
    }
    return status
}
