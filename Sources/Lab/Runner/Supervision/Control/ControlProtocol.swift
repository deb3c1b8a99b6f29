package import Launchers
import Basics
package import ClusterModel
package import Faults
package import Planning

/// What a supervisor is asked, one JSON object on one line.
package enum ControlRequest: Codable, Hashable, Sendable {
    case status
    /// Whom these targets stand for now; answered by `members`.
    case resolve(targets: [Target])
    /// Start these members; answered by `done`.
    case start(members: [String])
    /// Stop these members in an orderly way; answered by `done` when they are gone.
    case stop(members: [String])
    /// Stop and start these members, one after the other; answered by `done`.
    case restart(members: [String])
    /// Let these members run on, whatever froze them; answered by `done`.
    case unpause(members: [String])
    /// Do this fault, healing it after so many milliseconds when told; answered by `fault`.
    ///
    /// `since` is the monotonic time at which the caller began the fault, if it did a part itself.
    /// An optional fault that cannot apply is answered by `skipped`.
    case inject(
        fault: Fault,
        forMilliseconds: Int?,
        seed: UInt64,
        since: Int64? = nil,
        holder: String? = nil,
        origin: FaultOrigin = .request,
        isOptional: Bool = false
    )
    /// Check an operation without performing it; answered by `plan`.
    case plan(fault: Fault, seed: UInt64)
    /// Heal the fault with this number, or all of them; answered by `faults`.
    case heal(id: Int?)
    /// Every fault so far; answered by `faults`.
    case faults
    /// Start the instances of a program; answered by `done` when they are ready.
    case launch(
        instances: [Service],
        environment: [String: String],
        canBeCutOff: Bool,
        hasElection: Bool
    )
    /// The instance that wrote a key since a monotonic time; answered by `members`, which is empty if that is unknown.
    case writer(lease: Int64, revision: Int64, since: Int64)
    /// How late the lab itself was so far; answered by `delays`.
    case delays
    /// The files that each member's last power loss did not test, such as mapped ones; answered by `files`.
    case mappedFiles
    /// Begin to enforce the probes and the memory limit of the members' containers; answered by `done`.
    case enforceContainers
    /// Starts the timer of the key `backups`.
    case startBackups
    /// The measurements and the kills of the containers so far; answered by `containers`.
    case containers
    /// Measure the round-trip time between two members; answered by `roundTrip`.
    case roundTrip(from: String, to: String)
    /// Wait for the operation that an earlier supervisor left unfinished; answered by `done`.
    case resume
    /// Exactly these hosts cannot be reached now; answered by `done` when the connections agree.
    case lostHosts([String])
    /// Reach the hosts with these variables of the caller's login; answered by `done`.
    case login([String: String])
    /// Wait until these members serve, for a caller outside their network; answered by `done`.
    case awaitReady(members: [String], limit: Duration, advice: String)
    /// Run `maintenance.caughtUp` once for a member of a system; answered by `done` if it succeeds.
    case checkCatchUp(member: String)
    /// What happens from now on; answered by `event` until the connection is closed.
    case events
    /// Begin a read-only session: log in for requests that change nothing; answered by `done`.
    case beginReadOnlySession(login: [String: String])
    /// End a read-only session, and a supervisor that has served nothing else; answered by `done`.
    ///
    /// A supervisor that is already ending refuses it.
    case endReadOnlySession
    /// End everything; answered by `done` when it has ended. With `isOrderly` false by SIGKILL.
    case down(isOrderly: Bool)
}

/// What a supervisor answers, one JSON object on one line.
package enum ControlResponse: Codable, Hashable, Sendable {
    case done
    /// It could not be done: one sentence, and the exit status it stands for.
    case refused(sentence: String, exitCode: Int32)
    case status(ClusterStatus)
    case members([String])
    case files([String])
    case fault(FaultRecord)
    case faults([FaultRecord])
    case skipped(reason: String)
    /// The planner's steps for an operation, and the members that it concerns.
    case plan([PlannedStep], members: [String])
    /// The lab's own delays, and each member's file reads and interrupted calls, on the monotonic clock.
    case delays([LabDelay], fileReads: [String: [FileRead]], interruptedCalls: [String: [Int64]])
    case containers([ContainerRecord])
    /// Nil if the member did not answer.
    case roundTrip(Duration?)
    case event(SupervisorEvent)
}

package enum SupervisorEvent: Codable, Hashable, Sendable {
    case member(MemberEvent)
    /// A dependency or an instance has changed its state, or with `status` has printed a `tern:` line.
    case service(MemberEvent)
    /// Somebody else leads, or nobody, or a new term has begun.
    case leader(LeaderChange)
    /// A fault was done, or healed.
    case fault(FaultRecord)
    case caughtUp(CatchUp)
    /// A member still claims to lead, or no longer does. It comes every second.
    case claim(LeaderClaim)
    /// The polls of a member's role have begun or ceased to fail.
    case failedPolls(FailedPolls)
    /// A member reports the digest of another position, at that time of the monotonic clock.
    case digest(StateDigest, time: Int64)
    /// A poll of a member's role got a malformed answer; see `MemberObservation.clientDefect`.
    case clientDefect(String, member: String)
    /// The members or their stores changed, at that time of the monotonic clock.
    case roster(ResolvedCluster, time: Int64)
    case restore(Restore)

    /// Whether it is the result of a poll, of which there are too many for people to read.
    package var isFromPoll: Bool {
        switch self {
        case .claim, .failedPolls, .digest, .clientDefect: true
        case .member, .service, .leader, .fault, .caughtUp, .roster, .restore: false
        }
    }

    /// The moment of a restore at which all members are stopped.
    package struct Restore: Codable, Hashable, Sendable {
        /// Monotonic nanoseconds.
        package var time: Int64
        /// Nil if the data is that of a surviving member.
        package var file: String?
        /// The store revision of the backup.
        package var revision: Int64
        package var bump: Int64
        package var survivor: String?
        /// For a backup of the timer, a monotonic time in its epoch at which it was complete.
        package var backupTime: Int64?
    }
}

/// The supervisor refused, or could not be reached.
package struct ControlError: ExitCoded, Hashable {
    package let description: String
    package let exitCode: Int32

    package init(_ description: String, exitCode: Int32 = 3) {
        self.description = description
        self.exitCode = exitCode
    }
}
