import Checkers
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

/// The words of a `ViolationStory` on operations, members, faults and leaders.
struct StoryWords {
    typealias Moment = ViolationStory.Moment

    private static let claimsMax = 2

    let analysis: RunAnalysis

    var history: History { self.analysis.history }

    func moment(_ time: Int64) -> String { self.analysis.clock.moment(time) }

    /// The member that served an operation, or else the client that it went through.
    func source(of operation: OperationID) -> String {
        self.history.sourceNames(of: [operation]).values.joined()
    }

    /// The operations by their source, as in "all from db2" or "3 from db1 and 5 from db2".
    func tally(_ operations: [OperationID]) -> String {
        let groups = Dictionary(
            grouping: self.history.sourceNames(of: operations).values,
            by: \.self
        ).sorted {
            $0.key < $1.key
        }
        guard groups.count > 1 else { return "all from \(groups[0].key)" }
        let parts = groups.map { "\(Figures.count($0.value.count)) from \($0.key)" }
        return "\(parts.dropLast().joined(separator: ", ")) and \(parts[parts.count - 1])"
    }

    /// The source of an answer with its role and a verb, at the time of the answer.
    func answer(_ id: OperationID, _ verb: String) -> Moment {
        let (time, source) = (self.history.operations[id].ret, self.source(of: id))
        let claim = self.analysis.claims.claims(at: time).first { $0.member == source }
        let role = claim.map { " (leader\($0.termText))" } ?? ""
        return Moment(time: time, text: "\(source)\(role) \(verb)")
    }

    /// An operation with its outcome and its request.
    func operation(_ id: OperationID, keys: [Symbol]) -> Moment {
        let operation = self.history.operations[id]
        let request = self.history.requestWords(of: id, keys: keys)
        switch operation.outcome {
        case .ok:
            let verb =
                self.history.acknowledges(operation, as: .write) ? "acknowledged" : "answered"
            return self.answer(id, "\(verb)  \(request)")
        case .fail: return Moment(time: operation.ret, text: "failed  \(request)")
        case .info: return Moment(time: operation.call, text: "outcome unknown  \(request)")
        }
    }

    /// The latest claims to lead that were first seen in a period.
    func newLeaders(during time: ClosedRange<Int64>) -> [Moment] {
        self.analysis.claims.all.filter { time.contains($0.since) }.suffix(Self.claimsMax).map(
            self.moment
        )
    }

    /// A claim that is older than the load is dated to its start.
    func moment(of claim: LeaderClaim) -> Moment {
        Moment(
            time: max(self.analysis.clock.origin, claim.since),
            text: "\(claim.member) claimed to lead\(claim.termText)"
        )
    }

    /// What the first power loss in a period took from a member's disk.
    func discardedData(of member: String?, during time: Range<Int64>) -> [String] {
        guard let member else { return [] }
        let losses = self.analysis.faults.filter {
            $0.fault.has(.cutsPower) && time.contains($0.start)
        }
        let probes = losses.flatMap(\.probes).filter { $0.name == "disk \(member)" && $0.passed }
        return probes.prefix(1).map { "At the power loss, \(member) \($0.detail)." }
    }

    func leaders(_ claims: [LeaderClaim]) -> String? {
        let services = Dictionary(grouping: claims, by: \.service).sorted { $0.key < $1.key }
        let sentences = services.map { service, own in
            let object = services.count > 1 ? " \(service)" : ""
            let others = own.dropFirst().map { ", and so did \($0.member)\($0.termText)" }
            return "\(own[0].member) claimed to lead\(object)\(own[0].termText)\(others.joined())."
        }
        return sentences.isEmpty ? nil : sentences.joined(separator: " ")
    }
}
