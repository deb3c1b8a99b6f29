import Basics
import ClusterModel
import Clusters
import LabPlatform
import Launchers
import Planning
import Platform
import Supervision

/// Moves the members of a cluster between their former units and the lab's, one at a time.
///
/// First, each host is told which unit to start at boot. A repetition then skips the members that have
/// moved, so an interrupted move can be completed or undone.
struct UnitHandOver: Sendable {
    /// A member does not serve under the unit that was just started.
    struct StartFailure: ExitCoded {
        let description: String
        let exitCode: Int32 = 3
    }

    /// One member's units, and its client URL under each.
    private struct Place {
        let shell: HostShell
        let former: ResolvedMember
        let rendered: ResolvedMember
    }

    private let cluster: ResolvedCluster
    private let directory: ClusterDirectory
    private let timeout: Duration
    private let progress: @Sendable (String) -> Void
    private let direct: DirectMembers
    private var places: [Place]
    private var isForced = false

    init(
        of cluster: ResolvedCluster,
        in directory: ClusterDirectory,
        timeout: Duration = ClusterReadiness.usualLimit,
        progress: @escaping @Sendable (String) -> Void
    ) throws {
        (self.cluster, self.directory, self.timeout, self.progress) = (
            cluster, directory, timeout, progress
        )
        self.direct = try DirectMembers(of: cluster)
        self.places = zip(cluster.formerUnits?.members ?? [], cluster.members).map {
            Place(shell: cluster.shell(of: $1), former: $0, rendered: $1)
        }
    }

    /// Leaves some hosts as they are, and moves the others' members whether or not they keep a quorum.
    mutating func force(without lostHosts: [String]) {
        self.isForced = true
        self.places.removeAll { lostHosts.contains($0.shell.name) }
    }

    private func publish(_ stage: FormerUnits.Stage) async throws {
        var cluster = self.cluster
        cluster.formerUnits?.stage = stage
        try await self.directory.publish(cluster)
    }

    func toRenderedUnits() async throws {
        try await self.publish(.takingOver)
        guard let cluster = try self.directory.cluster() else { return }
        try self.directory.prepare(cluster, source: cluster.name)
        for installer in try self.cluster.installers() {
            try await installer.mark(installer.members)
            try await installer.install(
                installer.files(from: self.directory.unitsPath),
                replacesPrograms: false
            )
            try await installer.reload()
            for place in self.places where place.shell.host == installer.shell.host {
                try await FormerUnit(of: place.former, on: place.shell).block()
            }
        }
        try await self.move(from: \.former, to: \.rendered)
        try await self.publish(.takenOver)
    }

    func toFormerUnits() async throws {
        let cluster = self.cluster
        try await self.publish(.handingBack)
        for place in self.places {
            try await FormerUnit(of: place.former, on: place.shell).unblock()
            try await place.shell.run(
                "systemctl $manager disable --quiet \(cluster.targetName) 2>/dev/null || true",
                for: "disabling \(cluster.targetName)"
            )
        }
        try await self.move(from: \.rendered, to: \.former)
        for place in self.places {
            let installer = UnitInstaller(cluster, on: place.shell)
            try await installer.uninstall()
            try await installer.unmark(place.rendered)
        }
        try await self.publish(.handedBack)
    }

    /// The moves that are left to do.
    func plan(isToFormerUnits: Bool) async throws -> ChangePlan {
        let (old, new) =
            isToFormerUnits ? (\Place.rendered, \Place.former) : (\Place.former, \Place.rendered)
        let plan = try await Plan(
            towards: [self.goal(from: old, to: new)],
            from: self.observation()
        )
        var result = ChangePlan(of: self.cluster.name, [])
        for case .restart(let step) in plan.steps {
            guard let place = self.places.first(where: { $0.rendered.name == step.member }) else {
                continue
            }
            let units = [old, new].map { self.cluster.unitName(of: place[keyPath: $0]) }
            result.steps.append("move \(step.member) from \(units[0]) to \(units[1])")
        }
        result.refusal = plan.refusal.map(self.error(for:))
        return result
    }

    private func goal(
        from old: KeyPath<Place, ResolvedMember>,
        to new: KeyPath<Place, ResolvedMember>
    ) async throws -> ClusterGoal {
        var names: [String] = []
        for place in self.places {
            let state = try await self.state(of: place[keyPath: old], on: place.shell)
            if state == "inactive", await self.direct.serves(place[keyPath: new]) { continue }
            names.append(place.rendered.name)
        }
        return .restart(names, self.isForced ? .forced : .ifUnavoidable)
    }

    private func error(for refusal: PlanRefusal) -> any Error {
        guard case .quorum(let name, let shortfall) = refusal.reason else { return refusal }
        return ControlError(
            "only \(shortfall.available) of \(shortfall.voters) voters would serve the lab, so \(name) was not stopped; repair"
                + " the others and run the command again, or give up with tern units uninstall \(self.cluster.name) --hand-back --force"
        )
    }

    private func move(
        from old: KeyPath<Place, ResolvedMember>,
        to new: KeyPath<Place, ResolvedMember>
    ) async throws {
        let reconciler = Reconciler(in: self.directory, observe: self.observation) { step in
            guard case .restart(let restart) = step,
                let place = self.places.first(where: { $0.rendered.name == restart.member })
            else { return }
            try await self.move(
                from: place[keyPath: old],
                to: place[keyPath: new],
                on: place.shell,
                awaitsService: restart.awaitsService && !self.isForced
            )
        }
        do {
            try await reconciler.reach(self.goal(from: old, to: new))
        } catch let refusal as PlanRefusal {
            throw self.error(for: refusal)
        }
    }

    private func move(
        from old: ResolvedMember,
        to new: ResolvedMember,
        on shell: HostShell,
        awaitsService: Bool
    ) async throws {
        let (stopped, started) = (self.cluster.unitName(of: old), self.cluster.unitName(of: new))
        self.progress("moving \(new.name) from \(stopped) to \(started)")
        let script = """
            systemctl $manager stop \(ShellWord.quoted(stopped)) 2>/dev/null || true
            systemctl $manager reset-failed \(ShellWord.line([stopped, started])) 2>/dev/null || true
            systemctl $manager start --no-block \(ShellWord.quoted(started))
            """
        try await shell.run(script, for: "starting \(started)", within: .seconds(900))
        if awaitsService { try await self.awaitService(of: new, under: started, on: shell) }
    }

    /// No supervisor knows both units of a member, so this asks the members and their hosts itself.
    private func observation() async throws -> ObservedCluster {
        var observation = self.cluster.healthyObservation
        observation.change(self.cluster.members.map(\.name)) {
            ($0.process, $0.service) = (.unknown, .unknown)
        }
        for place in self.places {
            let service = try await self.service(at: place)
            observation.change([place.rendered.name]) { $0.service = service }
        }
        return observation
    }

    private func service(at place: Place) async throws -> ObservedCluster.Service {
        for member in [place.rendered, place.former] where await self.direct.serves(member) {
            return await self.direct.leads(member) ? .leader : .follower
        }
        // A unit that is active has served, and may do so although the lab cannot ask it.
        for member in [place.rendered, place.former]
        where try await self.state(of: member, on: place.shell) == "active" {
            return .unknown
        }
        return .down
    }

    private func state(of member: ResolvedMember, on shell: HostShell) async throws -> String {
        try await self.property("ActiveState", of: self.cluster.unitName(of: member), on: shell)
    }

    private func awaitService(
        of member: ResolvedMember,
        under unit: String,
        on shell: HostShell
    ) async throws {
        var serves = false
        try await pollUntil(within: self.timeout, every: .milliseconds(100)) {
            serves = await self.direct.serves(member)
            if serves { return true }
            return try await self.property("Result", of: unit, on: shell) != "success"
        }
        try Task.checkCancellation()
        if serves, try await self.property("MainPID", of: unit, on: shell) != "0" { return }
        let log = "\(self.directory.path)/\(unit).log"
        let selection = shell.isUser ? "_SYSTEMD_USER_UNIT" : "_SYSTEMD_UNIT"
        let lines = try? await shell.run(
            "journalctl",
            ["-o", "cat", "-n", "200", "\(selection)=\(unit)"]
        )
        try Files.writeAtomically((lines ?? "").utf8, to: log, mode: 0o600)
        throw StartFailure(
            description:
                "\(member.name) does not serve under \(unit): \(ExitReason.of(logAt: log)); its log is \(log)"
        )
    }

    private func property(
        _ name: String,
        of unit: String,
        on shell: HostShell
    ) async throws -> String {
        let script = "systemctl $manager show --value -p \(name) \(ShellWord.quoted(unit))"
        return String(try await shell.run(script, for: "reading \(unit)").prefix { $0 != "\n" })
    }
}
