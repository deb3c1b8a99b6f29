import Faults
package import Histories

/// The rules by which verdicts, reports and searches differ between etcd's API and other systems.
package struct SubjectRules: Sendable {
    /// The model of a history that names no kind of workload.
    let defaultModel: any DataModel
    let review: any ReviewRules
    /// Whether a member may exit by design when it is cut off.
    let allowsSelfFencing: Bool
    /// Whether the lab can tell a member's refusal to start from a crash after its start.
    let knowsRefusals: Bool
    /// Whether a response comes from the member that the request names; a client program may follow the leader.
    package let knowsServingMember: Bool
    /// The capabilities that no cluster of this kind has.
    let missingCapabilities: Set<Capability>
    /// Whether the lab knows which failed requests an application sends on to another member.
    package let knowsClientRetries: Bool
    /// Whether the lab knows the releases under test, and their issues.
    package let knowsReleases: Bool
    /// Whether a search damages files without being asked to.
    package let damagesFilesByDefault: Bool
    /// Whether operations are commands of the cluster file, which may fail through no fault of the cluster.
    package let operatesByCommands: Bool

    fileprivate static let etcd = Self(
        defaultModel: EtcdModel(),
        review: EtcdReviewRules(),
        allowsSelfFencing: false,
        knowsRefusals: true,
        knowsServingMember: true,
        missingCapabilities: [.service],
        knowsClientRetries: true,
        knowsReleases: true,
        damagesFilesByDefault: true,
        operatesByCommands: false
    )

    fileprivate static let system = Self(
        defaultModel: RegisterModel(),
        review: SystemReviewRules(),
        allowsSelfFencing: true,
        knowsRefusals: false,
        knowsServingMember: false,
        missingCapabilities: [.etcdAPI, .builtInStore, .ownCertificates],
        knowsClientRetries: false,
        knowsReleases: false,
        damagesFilesByDefault: false,
        operatesByCommands: true
    )
}

extension History {
    package var subjectRules: SubjectRules { self.hasEtcdAPI ? .etcd : .system }
}
