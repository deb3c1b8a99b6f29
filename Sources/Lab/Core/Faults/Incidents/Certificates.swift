/// Members whose certificates have expired, so that no peer or client accepts them.
struct ExpiredCertificate: FaultClass {
    static let kinds: [FaultKind] = [.expireCertificate]

    var targets: [Target]

    var words: [String] { self.targets.map(\.description) }
    var requirements: [Capability] { [.etcdAPI, .ownCertificates, .ownProcesses, .blockedLinks] }
    var mechanism: FaultMechanism { .certificate }
    var isInstant: Bool { false }
    var keepsDown: Bool { false }
    var beginsAtRequest: Bool { true }

    func resolve(by resolver: inout TargetResolver) throws(UnfitFault) -> FaultAction {
        FaultAction(members: try resolver.members(of: self.targets))
    }

    func impair(_ cluster: inout Reachability, resolved: [String]) {
        cluster.silent.formUnion(Link.all(of: resolved, among: cluster.members))
    }

    /// The lab could not probe a member that restarts with an expired certificate.
    func conflicts(with other: any FaultClass) -> Bool { true }
}

extension Link {
    /// Both directions between these members and all their peers and clients.
    package static func all(of names: [String], among members: [String]) -> [Link] {
        names.flatMap { name -> [Link] in
            let ends: [LinkEnd] = members.filter { $0 != name }.map(LinkEnd.member) + [.clients]
            return ends.flatMap {
                [Link(from: .member(name), to: $0), Link(from: $0, to: .member(name))]
            }
        }
    }
}

extension FaultKind {
    public static let expireCertificate: FaultKind = FaultKind(
        "expire-cert",
        operands: .members,
        traits: [.expiresCertificates, .excludesLaterFaults],
        buttons: [.member("Expire the certificate", if: .running)],
        example: "n2 --for 10s",
        summary: "Let members' certificates expire.",
        details: """
            Only a handshake checks a certificate, so the members' connections are reset too. The heal rotates \
            the certificates, without a restart.
            """
    ) { words throws(FaultSyntaxError) in
        Fault(.expireCertificate, ExpiredCertificate(targets: try words.targets()))
    } draw: { generator in
        Fault(.expireCertificate, ExpiredCertificate(targets: [generator.victim]))
    }

    public static let rotateCertificate: FaultKind = FaultKind(
        "rotate-cert",
        operands: .members,
        buttons: [.cluster("Rotate certificates", "@all")],
        example: "@all",
        summary: "Renew members' certificates, without a restart."
    ) { words throws(FaultSyntaxError) in
        Fault(.rotateCertificate, .rotateCertificates(try words.targets()))
    } draw: { generator in
        Fault(.rotateCertificate, .rotateCertificates([generator.victim]))
    }
}
