import Faults
import Foundation
package import Histories
import TerminalText
package import Timelines
package import Verdicts

/// A time that is measured for each fault.
package enum FaultMeasure: String, Sendable, Codable, CaseIterable {
    case newLeader, firstWrite, firstRead, catchUp, writeOutage

    /// The columns of a set's table.
    static let tabulated: [FaultMeasure] = [.newLeader, .firstWrite, .firstRead, .catchUp]

    init(_ subject: PercentileLimit.Subject) {
        self = subject == .writeOutage ? .writeOutage : .newLeader
    }

    var title: String {
        switch self {
        case .newLeader: "new leader"
        case .firstWrite: "first write"
        case .firstRead: "first read"
        case .catchUp: "catch-up"
        case .writeOutage: "write outage"
        }
    }
}

/// The measurements of one fault that took effect, in nanoseconds, by the name of their `FaultMeasure`.
package struct FaultSample: Sendable, Codable {
    package var fault: String
    package var times: [String: Int64]
    /// The least values of those times that are the upper end of a range.
    package var lowerEnds: [String: Int64]?
    /// The bounds of those times that limits apply to; one value if they are narrow.
    ///
    /// Nil in older files.
    var bounds: [String: Bounds]?
    /// The lower bounds of the waits whose end was not observed.
    var unfinished: [String: Int64] = [:]
    /// The parts of the times in which the lab itself was late.
    var harnessDelays: [String: Int64]?
    /// Whether it hit the leader, and was healed before another was elected.
    var healedFirst = false
    /// True if its write outage, or one during it, has more than one possible cause.
    var sharesWriteOutage: Bool?
    /// True if another fault may have failed some of its requests.
    var sharesFailedRequests: Bool?
    var failedRequestsAfter5s: RequestCount?
    var failedRequests: RequestCount?
    /// The counts for an application with all endpoints; nil in the files of older versions.
    var applicationRequests: RequestCount?

    package init(fault: String, times: [String: Int64]) {
        self.fault = fault
        self.times = times
    }

    /// Narrow bounds count as their upper one, as in the tables of a run.
    fileprivate mutating func add(_ bounds: Bounds?, as measure: FaultMeasure, resolution: Int64?) {
        guard var bounds, self.times[measure.rawValue] != nil else { return }
        let resolution = TimeResolution(max(resolution ?? 0, History.canaryInterval))
        if resolution.isNarrow(bounds), let most = bounds.most { bounds = Bounds(exactly: most) }
        bounds.reasons = []
        self.bounds = (self.bounds ?? [:]).merging([measure.rawValue: bounds]) { $1 }
    }

    /// The bounds of each time that has an upper one, which tables show and comparisons use.
    ///
    /// For an older sample they follow from its lengths.
    private var closedBounds: [String: Bounds] {
        var all = self.times.reduce(into: [String: Bounds]()) { all, time in
            all[time.key] = Bounds(least: self.lowerEnds?[time.key] ?? time.value, most: time.value)
        }
        all.merge(self.bounds ?? [:]) { $1 }
        return all.filter { (0..<Int64.max / 2).contains($0.value.most ?? -1) }
    }

    var timesMax: [String: Int64] { self.closedBounds.compactMapValues(\.most) }

    var timesMin: [String: Int64] {
        self.closedBounds.mapValues { min(max(0, $0.least), $0.most ?? .max) }
    }

    func wait(_ subject: PercentileLimit.Subject) -> TimeSample? {
        let name = FaultMeasure(subject).rawValue
        guard let length = self.times[name] ?? self.unfinished[name] else { return nil }
        return .init(
            length,
            isOver: self.times[name] != nil,
            harnessDelay: self.harnessDelays?[name] ?? 0
        )
    }
}

/// The part of a run's result that a set keeps.
package struct RunSample: Sendable, Codable {
    /// The run's directory, relative to the set's; nil if it was deleted.
    package var directory: String?
    /// The number of its directory in a set whose runs end in any order.
    package var number: Int?
    /// The seed from which a search drew it.
    package var seed: UInt64?
    /// The settings that distinguish its variant, each as `KEY=VALUE`.
    package var variant: [String] = []
    package var verdict: RunStatus
    package var sentence: String
    /// The reason why it ended without a verdict.
    package var failure: String?
    /// Whether it was stopped at its time limit.
    package var isOverdue: Bool?
    /// Whether a search ignores its verdict, because a fault damaged the store by design.
    package var isDamagedByDesign: Bool?
    /// In a search, the required texts that its members did not log; nil if none are required.
    package var unloggedTexts: [String]?
    /// In a search, whether two instances acted on one resource; nil unless exclusivity was checked.
    package var hasSecondHolder: Bool?
    /// In a search, whether a digest of each first member was compared; nil without digests.
    package var comparedMembers: [String: Bool]?
    package var reproduce = ""
    package var experiment = ""
    package var cluster = ""
    package var store = ""
    /// True if `store` is the name of a system.
    package var isSystem: Bool?
    /// The version of the lab.
    package var lab: String?
    package var flags: [String: String] = [:]
    package var electionBound: ElectionBound?
    /// The kinds of its violations, and then the names of its violated expectations.
    package var violations: [String] = []
    package var faults: [FaultSample] = []
    /// Nil in the files of older versions, which have times only by fault.
    package var samples: TimeSamples?
    /// The elections of each limited service; nil unless a system has several with a leader.
    package var serviceSamples: [TimeSamples]?
    package var failedRequests: RequestCount?
    /// The counts for an application with all endpoints; nil in the files of older versions.
    package var applicationRequests: RequestCount?
    package var remarks: [String]?
    package var caveats: [Caveat]?
    /// The percentiles `p50` and `p99` of the latency, in nanoseconds.
    package var latency: [String: Int64]?
    package var needlessElections: Int?
    /// The acknowledged writes that its restores rolled back; nil without a restore.
    package var rolledBackWrites: Int?
    /// The watchers that its restores did not notify; nil without a restore.
    package var silentWatchers: Int?
    /// Whether the controller-manager lost its lease; nil if it never had one.
    var hasLostLease: Bool?
    /// Whether the control plane's endpoint took an apiserver out; nil without an endpoint.
    var hasRemovedAPIServer: Bool?
    /// The cluster's settings other than its store and flags, as text by name.
    package var configuration: [String: String]?

    /// The samples for the limits on percentiles.
    var timeSamples: TimeSamples {
        self.samples
            ?? TimeSamples(
                elections: self.faults.compactMap { $0.wait(.newLeaderWithin) },
                writeOutages: self.faults.compactMap { $0.wait(.writeOutage) }
            )
    }

    /// `ternd` reports only an etcd version, so the lab's version tells its runs apart.
    package var storeName: String {
        let name = StoreName.text(self.store, short: true)
        guard name.contains("ternd"), let release = self.lab?.split(separator: " ").last else {
            return name
        }
        return "\(name) (lab \(release))"
    }

    package init(verdict: RunStatus, sentence: String) {
        self.verdict = verdict
        self.sentence = sentence
    }

    package init(failure: String) {
        self.init(verdict: .inconclusive, sentence: "Inconclusive: The run failed: \(failure)")
        self.failure = failure
    }

    /// Reads `verdict.json`, or checks the history again if that file is missing or from an older version.
    package init(_ files: RunFiles) throws {
        func decode(_ text: String) throws -> VerdictFile {
            try JSONDecoder().decode(VerdictFile.self, from: Data(text.utf8))
        }
        let stored = files.text(ReportForm.json.fileName).flatMap { try? decode($0) }
        let file = try stored ?? decode(files.report().text(as: .json))
        self.init(verdict: file.verdict, sentence: file.sentence)
        self.reproduce = file.reproduce
        self.experiment = file.run.experiment
        self.cluster = file.run.cluster
        self.store = file.run.store
        self.isSystem = file.run.isSystem
        self.lab = file.run.lab
        self.flags = file.run.flags
        self.electionBound = file.run.electionBound
        let names =
            file.violations.map(\.kind)
            + file.expectations.filter { $0.status == .violated }.map(\.kind)
        self.violations = names.distinct
        self.faults = file.faults.filter { $0.outcome == "effective" && $0.wasSeen }
            .map { $0.sample(isBalanced: file.endpoint?.failedRequests != nil, file.resolution) }
        if let restores = file.restores, !restores.isEmpty {
            self.rolledBackWrites = restores.reduce(0) { $0 + Int($1.lostWrites) }
            self.silentWatchers = restores.reduce(0) { $0 + $1.silentWatchers.count }
        }
        self.failedRequests = file.failedRequests?.clients
        self.applicationRequests = file.failedRequests?.application
        self.remarks = file.remarks
        self.caveats = file.caveats ?? (try? files.report())?.evaluation.caveats
        self.hasLostLease = file.components?.first { $0.holdsLease != nil }.map {
            $0.lostLeases + ($0.expiredLeases ?? 0) > 0
        }
        self.latency = file.latency?.filter { ["p50", "p99"].contains($0.key) && $0.value > 0 }
        // The faults of a cluster that the lab only observes are unknown.
        self.needlessElections =
            file.availability == nil ? file.needlessElections : nil
        self.configuration = file.run.configuration
        self.configuration?["endpoint-check"] = file.endpoint?.check
        self.configuration?["endpoint"] = file.endpoint?.rules
        self.hasRemovedAPIServer = file.endpoint.map { !$0.removals.isEmpty }
        self.samples = file.writeOutages.map {
            TimeSamples(
                elections: VerdictFile.samples(of: file.elections, gaps: file.leaderGaps),
                writeOutages: $0.compactMap(\.wait),
                writes: file.acknowledgedWrites,
                hasObservedLeader: file.elections != nil,
                writeResolution: file.resolution?.writeOutages,
                electionResolution: file.resolution?.elections
            )
        }
        self.serviceSamples = file.services?.map { service in
            var samples = TimeSamples(
                elections: VerdictFile.samples(of: service.elections, gaps: service.leaderGaps),
                hasObservedLeader: service.elections != nil,
                electionResolution: file.resolution?.elections
            )
            samples.service = service.name
            return samples
        }
    }
}

private struct VerdictFile: Decodable {
    struct Run: Decodable {
        var experiment: String
        var cluster: String
        var store: String
        var isSystem: Bool?
        var lab: String
        var flags: [String: String]
        var electionBound: ElectionBound?
        var members: [String]?
        var security: String?
        var links: String?
        var zones: [String: [String]]?
        var conditions: String?
        var data: String?
        var kubernetes: String?
        var clientTimeout: Int64?

        /// Nil for the file of an older version, which lacks most settings.
        var configuration: [String: String]? {
            guard let timeout = self.clientTimeout else { return nil }
            let zones = self.zones?.map { "\($0) (\($1.joined(separator: ", ")))" }.sorted()
            let all: [String: String?] = [
                "members": self.members.map { "\($0.count)" }, "security": self.security,
                "links": self.links,
                "zones": zones?.joined(separator: ", "), "conditions": self.conditions,
                "data": self.data,
                "Kubernetes": self.kubernetes, "client timeout": SpanText.rounded(timeout),
            ]
            return all.compactMapValues { $0 == "" ? nil : $0 }
        }
    }

    struct Violation: Decodable { var kind: String }

    struct Availability: Decodable {}

    struct Failures: Decodable {
        private enum Key: CodingKey { case application }

        var clients: RequestCount
        var application: RequestCount?

        init(from decoder: any Decoder) throws {
            self.clients = try RequestCount(from: decoder)
            self.application = try decoder.container(keyedBy: Key.self)
                .decodeIfPresent(RequestCount.self, forKey: .application)
        }
    }

    struct Resolution: Decodable {
        var elections: Int64?
        var writeOutages: Int64?
    }

    struct Endpoint: Decodable {
        struct Removal: Decodable {}

        var check: String
        var rules: String
        var failedRequests: RequestCount?
        var removals: [Removal]
    }

    struct Component: Decodable {
        var holdsLease: Bool?
        var lostLeases: Int
        var expiredLeases: Int?
    }

    struct Expectation: Decodable {
        var name: String
        var status: RunStatus
        var observed: String

        /// A program that hangs, or exits with another status, has another problem.
        var kind: String {
            CheckName(key: self.name) == .exitStatus ? "\(self.name) (\(self.observed))" : self.name
        }
    }

    struct LengthRange: Decodable {
        var min: Int64
        var max: Int64
    }

    struct Leadership: Decodable {
        var bounds: Bounds?
        var range: LengthRange?
        var changed: Bool?
        var lostAt: Int64?
        var timeToNewLeader: Int64?
        var timeWithoutLeader: Int64?
        var timeToFirstWrite: Int64?
        var timeToFirstRead: Int64?
    }

    struct Span: Decodable {
        var to: Int64?
        var length: Int64?
        var lengthMin: Int64?
        var range: LengthRange?
        var bounds: Bounds?
        var interimClaims: Int?
        var ended: Bool?
        var harnessDelay: Int64?
        var uncertainty: Int64?
        var lowerBound: Bool?
        var fault: Int?

        var wait: TimeSample? {
            (self.length ?? self.range?.max ?? self.lengthMin).map {
                .init(
                    $0,
                    isOver: self.lowerBound.map(!) ?? (self.ended == true && self.length != nil),
                    isCutShort: self.length == nil,
                    harnessDelay: self.harnessDelay ?? 0,
                    uncertainty: self.uncertainty,
                    lowerEnd: self.range?.min,
                    interimClaims: self.interimClaims ?? 0,
                    bounds: self.bounds
                )
            }
        }
    }

    struct Service: Decodable {
        var name: String
        var elections: [Span]?
        var leaderGaps: [Span]?
    }

    static func samples(of elections: [Span]?, gaps: [Span]?) -> [TimeSample] {
        (elections ?? []).compactMap(\.wait) + (gaps ?? []).compactMap(\.wait?.withoutElection)
    }

    struct Restore: Decodable {
        struct Watcher: Decodable {}

        var lostWrites: UInt32
        var silentWatchers: [Watcher]
    }

    struct Probe: Decodable { var mark: ProbeResult.Mark? }

    struct Fault: Decodable {
        var id: Int?
        var failedRequestsAfter5s: Failures?
        var fault: String
        var outcome: String
        var effective: Span
        var leadership: Leadership
        var writeOutage: Span?
        var otherFaultsInWriteOutage: [Int]?
        var overlappingWriteOutage: Span?
        var sharesFailedRequests: Bool?
        var catchUp: Int64?
        var failedRequests: Failures?
        var harnessDelays: [String: Int64]?
        var tookEffect: Bool?
        var probes: [Probe]?

        /// The files of older versions mark only a delay that held no thread.
        var wasSeen: Bool {
            let isMissedDelay =
                (try? Faults.Fault(parsing: self.fault))?.has(.actsOnlyAtPoint) == true
                && self.probes?.contains { $0.mark == .missedPoint } == true
            return self.tookEffect ?? !isMissedDelay
        }

        func sample(isBalanced: Bool, _ resolution: Resolution?) -> FaultSample {
            var sample = FaultSample(fault: self.fault, times: [:])
            sample.harnessDelays = self.harnessDelays
            sample.sharesFailedRequests = self.sharesFailedRequests
            sample.failedRequests = self.failedRequests?.clients
            sample.applicationRequests = self.failedRequests?.application
            let late = self.failedRequestsAfter5s
            sample.failedRequestsAfter5s = isBalanced ? late?.application : late?.clients
            let leadership = self.leadership
            sample.times[FaultMeasure.newLeader.rawValue] = leadership.timeToNewLeader
            sample.unfinished[FaultMeasure.newLeader.rawValue] = leadership.timeWithoutLeader
            sample.times[FaultMeasure.firstWrite.rawValue] = leadership.timeToFirstWrite
            sample.times[FaultMeasure.firstRead.rawValue] = leadership.timeToFirstRead
            sample.times[FaultMeasure.catchUp.rawValue] = self.catchUp
            let length = self.writeOutage?.length == 0 ? nil : self.writeOutage?.length
            if self.writeOutage?.ended == true {
                sample.times[FaultMeasure.writeOutage.rawValue] = length
            } else {
                sample.unfinished[FaultMeasure.writeOutage.rawValue] = length
            }
            var lowerEnds: [String: Int64] = [:]
            lowerEnds[FaultMeasure.newLeader.rawValue] = leadership.range?.min
            lowerEnds[FaultMeasure.writeOutage.rawValue] = self.writeOutage?.range?.min
            if !lowerEnds.isEmpty { sample.lowerEnds = lowerEnds }
            sample.add(leadership.bounds, as: .newLeader, resolution: resolution?.elections)
            sample.add(
                self.writeOutage?.bounds,
                as: .writeOutage,
                resolution: resolution?.writeOutages
            )
            if self.otherFaultsInWriteOutage != nil || self.overlappingWriteOutage != nil {
                sample.sharesWriteOutage = true
            }
            sample.healedFirst = leadership.changed == false
            if let loss = leadership.lostAt, let time = leadership.timeToNewLeader,
                let end = self.effective.to
            {
                sample.healedFirst = loss &+ time > end
            }
            return sample
        }
    }

    var verdict: RunStatus
    var sentence: String
    var reproduce: String
    var run: Run
    var violations: [Violation]
    var expectations: [Expectation]
    var faults: [Fault]
    var restores: [Restore]?
    var remarks: [String]?
    var caveats: [Caveat]?
    var elections: [Span]?
    var leaderGaps: [Span]?
    var services: [Service]?
    var resolution: Resolution?
    var writeOutages: [Span]?
    var acknowledgedWrites: Int?
    var latency: [String: Int64]?
    var availability: Availability?
    var failedRequests: Failures?
    var components: [Component]?
    var endpoint: Endpoint?

    /// The elections without a fault, and all but one of each fault; a rolling operation may need several.
    var needlessElections: Int? {
        guard let elections = self.elections else { return nil }
        let counts = Dictionary(grouping: elections, by: \.fault).mapValues(\.count)
        return self.faults.filter { (try? Faults.Fault(parsing: $0.fault))?.isInstant == false }
            .reduce(counts[nil] ?? 0) { $0 + counts[$1.id, default: 1] - 1 }
    }
}
