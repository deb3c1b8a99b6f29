import Basics
import DataDirectories
import NIOCore
import PeerTransport
import Platform
import ReplicaCore
import Storage

/// The checks that a starting member makes with its peers before an irreversible step.
struct BootstrapChecks {
    let configuration: ServerConfiguration
    let logger: Logger
    let loop: any EventLoop

    /// For how long somebody is asked again who takes connections and says nothing, in milliseconds.
    private static let patience = 30_000
    /// How long a founder waits for the others' answers at most, in milliseconds.
    private static let founderPatience = 2_000

    /// Refuses to found a cluster that already knows this member as started.
    ///
    /// A member whose data are gone and whose unit still says `new` would found the cluster once more,
    /// and with another one that lags behind make a majority that never saw what was acknowledged. Whoever
    /// says nothing now is asked when it speaks (`BootstrapState`), so that nobody can hold up a new cluster.
    ///
    /// One that was removed, or only just added, would found a cluster that nobody else is in, and wait for
    /// the others for ever: a member that is added gets another id than a founder.
    func mayFound(_ founded: WALMetadata) throws {
        let own = self.configuration.advertisePeerURLs.map(\.text)
        let others = self.configuration.initialCluster.peerURLs(besides: self.configuration.name)
        let survey = try self.surveyBriefly(others)
        try Self.checkNeverStarted(founded, .empty, survey, self.configuration)
        let replaced = self.clustersWithAnotherToken(survey.answers)
        for answer in survey.answers {
            let known =
                answer.members.first { $0.id == founded.nodeID }
                ?? answer.members.first { !Set($0.peerURLs).isDisjoint(with: own) }
            // A member does not replace the cluster that has just added it.
            if replaced.contains(answer.clusterID), known?.clientURLs.isEmpty != true {
                self.logger.warn(
                    "bootstrapping a new cluster, although a peer runs one with another token",
                    .text("peer-url", answer.url.description),
                    .id("remote-peer-cluster-id", answer.clusterID)
                )
                continue
            }
            if let known {
                if let refusal = Self.refusal(of: known, .empty, self.configuration) {
                    throw ProgramError(refusal)
                }
                if founded == WALMetadata(nodeID: known.id, clusterID: answer.clusterID) {
                    guard answer.origin == .restored else { continue }
                    throw ProgramError(
                        LogOrigin.empty.mismatch(in: self.configuration.dataDirectory)
                    )
                }
            }
            throw ProgramError(
                "a cluster is already running at \(answer.url), and "
                    + "--initial-cluster-state new would bootstrap another: add this member to "
                    + "it if necessary, and start it with --initial-cluster-state existing"
            )
        }
        let silent = survey.silent
        guard !silent.isEmpty else { return }
        self.logger.warn(
            """
            bootstrapping without a response from some peers; they are checked again when \
            they connect
            """,
            .texts("peer-urls", silent.map(\.description))
        )
    }

    /// Refuses a log that no leader has written to, if a peer knows that this member has started before.
    ///
    /// Such a log is new or freshly restored, so it lacks what the member acknowledged.
    func mayResumeFounding(
        _ own: WALMetadata,
        _ origin: LogOrigin,
        _ members: [ClusterMember]
    ) throws {
        let others = members.filter { $0.id != own.nodeID }.flatMap(\.peerURLs)
        try Self.checkNeverStarted(own, origin, self.surveyBriefly(others), self.configuration)
    }

    /// Throws if any member of the cluster has seen this one start; another may lag behind.
    static func checkNeverStarted(
        _ own: WALMetadata,
        _ origin: LogOrigin,
        _ survey: PeerSurvey,
        _ configuration: ServerConfiguration
    ) throws(ProgramError) {
        let members = survey.answers.filter { $0.clusterID == own.clusterID }.flatMap(\.members)
        for known in members where known.id == own.nodeID {
            if let refusal = self.refusal(of: known, origin, configuration) {
                throw ProgramError(refusal)
            }
        }
    }

    /// The IDs of the clusters that were provably bootstrapped with another token than this member's.
    ///
    /// The default token never counts as another: a member that joined often has none configured.
    /// Nor does an empty one, which ternd 0.4.0 read from a file as the default.
    private func clustersWithAnotherToken(_ answers: [PeerSurvey.Answer]) -> Set<UInt64> {
        let token = self.configuration.clusterToken
        guard !token.isEmpty, token != FlagTable.byName["initial-cluster-token"]?.initial else {
            return []
        }
        let own = TokenHash.of(token)
        return Set(answers.filter { $0.tokenHash != nil && $0.tokenHash != own }.map(\.clusterID))
    }

    /// Why a member without data must not take the place of one that has been in the cluster; nil when
    /// it never started, as one that was just added.
    static func refusal(
        of known: ClusterMember,
        _ origin: LogOrigin,
        _ configuration: ServerConfiguration
    ) -> String? {
        guard !known.clientURLs.isEmpty else { return nil }
        let start =
            "member \(String(known.id, radix: 16)) has already been bootstrapped, but "
            + configuration.dataDirectory
        switch origin {
        case .empty:
            return
                "\(start) has none of its data: \(StopReason.replacement); \(StopReason.quorumRemedy)"
        case .restored:
            return "\(start) has only a restored backup: \(StopReason.replacement); "
                + LogOrigin.wholeRestore
        }
    }

    /// Refuses to go on alone while others of the cluster run: both would acknowledge writes under one
    /// cluster's name.
    func mayGoOnAlone(_ own: WALMetadata, _ members: [ClusterMember]) throws {
        let others = members.filter { $0.id != own.nodeID }.flatMap(\.peerURLs)
        var urls = others.compactMap { try? MemberURL(peer: $0) }
        let timeout = self.configuration.distantAnswerMilliseconds
        for attempt in 0...(Self.patience / timeout) where !urls.isEmpty {
            let survey = try self.survey(urls, timeout)
            if let answer = survey.answers.first(where: { $0.clusterID == own.clusterID }) {
                throw ProgramError(
                    "a member of this cluster is running at \(answer.url): "
                        + "--force-new-cluster is only for the last surviving member; start "
                        + "without the flag, or stop the others permanently, which loses the "
                        + "writes that only they have"
                )
            }
            urls = survey.silent
            guard attempt == 0, !urls.isEmpty else { continue }
            self.logger.warn(
                "waiting for peers to report whether they are running",
                .texts("peer-urls", urls.map(\.description))
            )
        }
        guard let silent = urls.first else { return }
        throw ProgramError(
            "\(silent) accepts connections but does not report whether it is running; "
                + "start again when it responds or is stopped"
        )
    }

    private func surveyBriefly(_ urls: [String]) throws -> PeerSurvey {
        try self.survey(
            urls.compactMap { try? MemberURL(peer: $0) },
            min(Self.founderPatience, self.configuration.peerTimeoutMilliseconds)
        )
    }

    /// Asks each peer once, for at most `timeout` milliseconds.
    private func survey(_ urls: [MemberURL], _ timeout: Int) throws -> PeerSurvey {
        try PeerSurvey(
            urls,
            tls: self.configuration.peerTLS,
            timeout: .milliseconds(Int64(timeout)),
            self.loop
        )
    }
}
