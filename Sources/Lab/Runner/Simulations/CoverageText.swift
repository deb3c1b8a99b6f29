package import Simulator
import TerminalText

/// The coverage of many runs as a table, in disruptions per thousand seeds.
package struct CoverageText: Sendable {
    private let coverage: Coverage
    private let seeds: Int

    package init(_ coverage: Coverage, seeds: Int) {
        self.coverage = coverage
        self.seeds = seeds
    }

    private static let nameWidth = 17
    private static let heads: [(phase: Coverage.Phase, head: String, width: Int)] = [
        (.steady, "steady", 7), (.electing, "elect", 6), (.snapshotting, "snap", 5),
        (.compacting, "comp", 5), (.reconfiguring, "conf", 5),
    ]

    /// Two tables beside which nothing fits into 80 columns, and what was never reached.
    package var text: String {
        var lines = [
            "injected faults per thousand seeds, by role and phase of the affected member:"
        ]
        for roles in [[Coverage.Role.leader, .follower], [.candidate, .learner]] {
            lines.append("")
            lines += self.table(roles)
        }
        lines.append("")
        lines += self.missing
        return lines.joined(separator: "\n")
    }

    private func table(_ roles: [Coverage.Role]) -> [String] {
        let width = Self.heads.reduce(0) { $0 + $1.width }
        let indent = String(repeating: " ", count: Self.nameWidth)
        let first = roles.map { Self.padded($0.rawValue, width) }.joined()
        let second = roles.map { _ in Self.heads.map { Self.padded($0.head, $0.width) }.joined() }
        var lines = [indent + first, indent + second.joined()]
        var group = ""
        for disruption in Disruption.allCases {
            if disruption.group != group { lines.append(disruption.heading) }
            group = disruption.group
            var line = disruption.name
            line += String(repeating: " ", count: max(0, Self.nameWidth - line.count))
            for role in roles {
                for (phase, _, width) in Self.heads {
                    let cell = Coverage.Cell(disruption: disruption, role: role, phase: phase)
                    line += Self.padded(self.text(cell), width)
                }
            }
            lines.append(line)
        }
        return lines
    }

    private static func padded(_ text: String, _ width: Int) -> String {
        String(repeating: " ", count: max(1, width - text.count)) + text
    }

    /// How often a cell was reached in a thousand seeds.
    package func rate(_ cell: Coverage.Cell) -> Double {
        self.seeds > 0 ? 1_000 * Double(self.coverage[cell]) / Double(self.seeds) : 0
    }

    private func text(_ cell: Coverage.Cell) -> String {
        guard cell.isReachable else { return "–" }
        guard self.coverage[cell] > 0 else { return "0" }
        let rate = self.rate(cell)
        if rate < 0.1 { return "<.1" }
        if rate < 9.95 { return Self.tenths(rate) }
        if rate < 999.5 { return "\(Int(rate.rounded()))" }
        return rate < 9_950 ? Self.tenths(rate / 1_000) + "k" : "\(Int((rate / 1_000).rounded()))k"
    }

    private static func tenths(_ number: Double) -> String {
        let tenths = Int((number * 10).rounded())
        return "\(tenths / 10).\(tenths % 10)"
    }

    /// The cells that can be reached and never were, by role and phase.
    private var missing: [String] {
        let reachable = Coverage.cells.filter(\.isReachable)
        let missing = reachable.filter { self.coverage[$0] == 0 }
        guard !missing.isEmpty else { return ["all \(reachable.count) cells were reached"] }
        var lines = ["\(missing.count) of \(reachable.count) cells were never reached:"]
        for role in Coverage.Role.allCases {
            for phase in Coverage.Phase.allCases {
                let names = missing.filter { $0.role == role && $0.phase == phase }.map(
                    \.disruption
                )
                guard !names.isEmpty else { continue }
                let list = names.map(\.title).joined(separator: ", ")
                lines.append(TextWrap.wrapped("  \(role.rawValue), \(phase.rawValue): \(list)"))
            }
        }
        return lines
    }
}

extension Disruption {
    fileprivate var heading: String {
        switch self {
        case .unscheduledFault: "unscheduled faults"
        case .fault: "scheduled faults"
        case .change: "membership changes"
        }
    }

    /// The name with its sort.
    fileprivate var title: String {
        switch self {
        case .unscheduledFault, .change: self.name
        case .fault: "fault \(self.name)"
        }
    }
}
