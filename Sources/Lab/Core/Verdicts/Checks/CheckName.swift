import Faults

/// The identity of a check, with its words in reports.
package struct CheckName: Sendable, Hashable, CustomStringConvertible {
    typealias Claim = @Sendable (ExpectationResult, ExpectationResult.Scope) -> String

    /// The key in an experiment file and in JSON, such as `lostAcks`.
    package let description: String
    /// The noun for the check, such as "Lost writes".
    package let subject: String
    /// The sentence of a result that holds, without its full stop.
    let claim: Claim

    init(_ key: String, _ subject: String, claim: @escaping Claim) {
        self.description = key
        self.subject = subject
        self.claim = claim
    }

    package init(_ key: String, _ subject: String, _ claim: String) {
        self.init(key, subject) { _, _ in claim }
    }

    /// A check without words of its own, or one from a file; it equals any other with that key.
    package init(key: String) {
        self.init(key, key) { result, _ in
            "\(key) was \(result.observed), within \(result.expected.bound)"
        }
    }

    package static func == (left: Self, right: Self) -> Bool {
        left.description == right.description
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(self.description) }

    /// Whether it limits times or failed requests, as opposed to checking data.
    package var limitsAvailability: Bool {
        [.newLeaderWithin, .writeOutage, .recoveryWithin, .elections, .failedRequests].contains(
            self
        )
            || PercentileLimit(name: self.description, limit: 0) != nil
    }
}

extension CheckName {
    package static let linearizable = Self("linearizable", "Linearizability") { _, scope in
        "Every \(scope.read) saw all earlier writes\(scope.rollback)"
    }
    package static let lock = Self("lock", "Locks", "No lock had two holders with valid leases")
    package static let lostAcks = Self("lostAcks", "Lost writes") { result, scope in
        if case .lostWrites(let count) = result.observed, count.total == 0 {
            return "No acknowledged write was lost\(scope.rollback)"
        }
        return
            "The number of lost writes was \(result.observed.phrase), within \(result.expected.bound)"
    }
    package static let watch = Self("watch", "Watches") { _, scope in
        "Every watch had all its events, in order\(scope.rollback)"
    }
    package static let lease = Self(
        "lease",
        "Leases",
        "Every lease lasted its TTL, and ended with its keys"
    )
    package static let users = Self(
        "users",
        "Permissions",
        "Every request was allowed or denied as its roles say"
    )
    package static let keyVersions = Self(key: "keyVersions")
    package static let agreement = Self(
        "agreement",
        "Equal data",
        "All members ended with the same data"
    )
    package static let digests = Self(
        "digests",
        "Equal digests",
        "The members had the same digest at each position that several reported"
    )
    package static let progress = Self("progress", "Progress") { _, scope in
        // A system's client may reach another member than its own.
        "The \(scope.isOfSystem ? "service" : "cluster") worked again after the faults"
    }
    package static let newLeaderWithin = Self("newLeaderWithin", "Elections") { result, scope in
        result.longest("time without a leader\(scope.quorum)")
    }
    package static let leaderOverlap = Self("leaderOverlap", "Simultaneous leaders") { result, _ in
        result.longest("overlap of leaders in the polls")
    }
    package static let writeOutage = Self("writeOutage", "Write outages") { result, scope in
        result.longest("write outage\(scope.quorum)")
    }
    package static let recoveryWithin = Self("recoveryWithin", "Recovery times") { result, _ in
        result.longest("recovery")
    }
    package static let elections = Self("elections", "Number of elections") { result, _ in
        "The number of elections was \(result.observed), within \(result.expected.bound)"
    }
    package static let failedRequests = Self("failedRequests", "Failed requests") { result, _ in
        "\(result.observed) of the requests failed, within \(result.expected.bound)"
    }
    package static let convergesWithin = Self("convergesWithin", "The program's state") {
        result,
        _ in
        result.longest("time with a stale state in the program")
    }
    package static let takeovers = Self(
        "takeovers",
        "Takeovers",
        "The program had a live holder after each fault"
    )
    package static let takeoverWithin = Self("takeoverWithin", "Takeover times") { result, _ in
        result.longest("takeover")
    }
    package static let exclusive = Self(
        "exclusive",
        "Exclusivity",
        "No holder acted after a later one"
    )
    package static let forbiddenLogs = Self(
        "forbiddenLogs",
        "Forbidden log lines",
        "No member logged a forbidden text"
    )
    package static let requiredLogs = Self(
        "requiredLogs",
        "Required log lines",
        "Each required text was logged"
    )
    package static let exitStatus = Self("exitStatus", "The program's exit") { result, _ in
        guard case .exitStatus(let status) = result.observed else {
            return "The program had \(result.observed)"
        }
        return "The program exited with \(status)"
    }
}

extension ExpectationResult {
    fileprivate func longest(_ noun: String) -> String {
        switch self.observed {
        case .nothing: "There was no \(noun)"
        case .below(let time):
            "No gap between acknowledged writes exceeded \(SpanText.rounded(time))"
        default: "The longest \(noun) was \(self.observed.phrase), within \(self.expected.bound)"
        }
    }
}
