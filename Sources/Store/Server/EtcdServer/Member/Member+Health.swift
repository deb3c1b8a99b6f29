import Access
import Basics
import EtcdAPI
import HTTP
import ReplicaCore

/// What probes ask.
extension Member {
    /// Answers `/health`: alarms first, then the leader, the WAL, and a read.
    func checkHealth(_ request: HTTPRequest, _ answer: @escaping HTTPAnswer) {
        func tell(_ failure: String?) {
            if failure == nil { self.counts.healthy += 1 } else { self.counts.unhealthy += 1 }
            var writer = JSONWriter()
            writer.object { writer in
                writer.member("health", "\(failure == nil)")
                writer.member("reason", failure ?? "")
            }
            answer(.json(writer.bytes, status: failure == nil ? 200 : 503))
        }
        let isSerializable = request.values("serializable").first == "true"
        for alarm in self.core.cluster.alarms {
            let name = Self.name(of: alarm.type)
            if !request.values("exclude").contains(name) { return tell("ALARM \(name)") }
        }
        if !isSerializable, self.core.leader == 0 { return tell("RAFT NO LEADER") }
        if !isSerializable, self.core.isWALStalled { return tell("WAL STALLED") }
        self.readForHealth(isSerializable: isSerializable) { tell($0.map { "RANGE ERROR:\($0)" }) }
    }

    func checkLiveness(_ request: HTTPRequest, _ answer: @escaping HTTPAnswer) {
        self.check(request, "/livez", [.serializableRead], answer)
    }

    func checkReadiness(_ request: HTTPRequest, _ answer: @escaping HTTPAnswer) {
        let checks: [HealthCheck] = [
            .dataCorruption, .serializableRead, .linearizableRead, .nonLearner,
        ]
        self.check(request, "/readyz", checks, answer)
    }

    static func name(of alarm: AlarmType) -> String {
        switch alarm {
        case .noSpace: "NOSPACE"
        case .corrupt: "CORRUPT"
        default: "NONE"
        }
    }

    private func readForHealth(
        isSerializable: Bool,
        _ body: @escaping (String?) -> Void
    ) {
        let range = RangeRequest(
            key: Array("health".utf8),
            limit: 1,
            serializable: isSerializable
        )
        // A learner refuses a linearizable range, but can show that it has caught up.
        let request: ReplicaRequest =
            self.core.isLearner && !isSerializable ? .readBarrier : .range(range)
        self.ask(request, by: .member, isRedirectable: true) { outcome in
            switch outcome {
            // The alarm is told by itself, and is no reason to restart a member.
            case .message, .failed(.corrupt): body(nil)
            case .failed(.redirected): body(EtcdError.noLeader.message)
            case .failed(let error): body(error.message)
            case .forward: body(EtcdError.notLeader.message)
            }
        }
    }

    /// One check of `/livez` or `/readyz`.
    enum HealthCheck: String {
        case dataCorruption = "data_corruption"
        case serializableRead = "serializable_read"
        case linearizableRead = "linearizable_read"
        case nonLearner = "non_learner"
    }

    private func check(
        _ request: HTTPRequest,
        _ root: String,
        _ checks: [HealthCheck],
        _ answer: @escaping HTTPAnswer
    ) {
        var wanted = checks
        if request.path != root, request.path != root + "/" {
            let name = String(request.path.dropFirst(root.count + 1))
            wanted = checks.filter { $0.rawValue == name }
            if wanted.isEmpty { return answer(.notFound) }
        }
        let excluded = request.values("exclude")
        wanted.removeAll { excluded.contains($0.rawValue) }
        let isVerbose = !request.values("verbose").isEmpty
        self.run(wanted[...], []) { results in
            for (check, failure) in results {
                let labels = [String(root.dropFirst()), check.rawValue]
                self.counts.healthChecks[labels, default: .init()].add(isPassing: failure == nil)
            }
            let lines = results.map { result in
                result.failure.map { "[-]\(result.check.rawValue) failed: \($0)\n" }
                    ?? "[+]\(result.check.rawValue) ok\n"
            }.joined()
            if results.contains(where: { $0.failure != nil }) {
                answer(.text(503, lines))
            } else {
                answer(.text(200, isVerbose ? lines + "ok" : "ok"))
            }
        }
    }

    /// Runs the checks one after the other.
    private func run(
        _ checks: ArraySlice<HealthCheck>,
        _ done: [(check: HealthCheck, failure: String?)],
        _ body: @escaping ([(check: HealthCheck, failure: String?)]) -> Void
    ) {
        guard let check = checks.first else { return body(done) }
        let next = { (failure: String?) in
            self.run(checks.dropFirst(), done + [(check: check, failure: failure)], body)
        }
        switch check {
        case .dataCorruption:
            let isCorrupt = self.core.cluster.hasAlarm(.corrupt)
            next(isCorrupt ? "alarm activated: CORRUPT" : nil)
        case .serializableRead:
            self.readForHealth(isSerializable: true) { next($0.map { "range error: \($0)" }) }
        case .linearizableRead where self.core.isWALStalled:
            next(type(of: self.core).stallMessage)
        case .linearizableRead:
            self.readForHealth(isSerializable: false) { next($0.map { "range error: \($0)" }) }
        case .nonLearner:
            next(self.core.isLearner ? "not supported for learner" : nil)
        }
    }
}
