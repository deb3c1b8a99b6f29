package import Histories

/// A documented behaviour of etcd that an audit did not find.
///
/// It changes no verdict. A search reports it as a finding.
package struct AnomalyEvent: RunEvent, Hashable {
    package static let eventName = "anomaly"
    private static let failureSuffix = "-failed"

    /// The name of the check, such as `alarms`.
    package let check: String
    /// The text that tells two anomalies of one check apart; empty if they are all alike.
    package let cause: String
    package let sentence: String

    package init(_ check: String, cause: String = "", _ sentence: String) {
        self.check = check
        self.cause = cause
        self.sentence = sentence
    }

    /// The failure of an operation on a healthy cluster.
    package static func failure(of kind: String, cause: String, _ sentence: String) -> Self {
        Self(kind + Self.failureSuffix, cause: cause, sentence)
    }

    package var isFailedOperation: Bool { self.check.hasSuffix(Self.failureSuffix) }

    package init?(_ event: LabEvent) {
        guard let check = event["check"], let sentence = event["text"] else { return nil }
        self.init(check, cause: event["cause"] ?? "", sentence)
    }

    package var fields: [LabEvent.Field] {
        .present([
            "check": self.check, "cause": self.cause.isEmpty ? nil : self.cause,
            "text": self.sentence,
        ])
    }

    /// The first sentence of each check.
    package static func remarks(on history: History) -> [String] {
        var seen: Set<[String]> = []
        return history.events(of: Self.self).map(\.event)
            .filter { seen.insert([$0.check, $0.cause]).inserted }.map { "Audit: \($0.sentence)" }
    }
}
