import Disks
package import ClusterModel
import Clusters
import Glibc
import LabPlatform
package import Platform

/// The programs that act for a system's member. They run in its namespace, where no link fault reaches them.
extension ProcessLauncher {
    /// Runs a command to its end, with its output in a log.
    ///
    /// - Returns: Nil if it was killed at the limit.
    package func run(
        _ command: [String],
        for member: String,
        logPath: String,
        within limit: Duration
    ) async throws -> ProcessExit? {
        var plan = try self.plan(of: command, for: member)
        let log = try Files.openForAppending(logPath)
        defer { Files.close(log) }
        plan.standardOutput = .descriptor(log)
        plan.standardError = .descriptor(log)
        let child = try await OutsideSyncs.start(
            plan,
            watchedBy: self.disk(of: member)?.outsideSyncs
        )
        defer { child.signalGroup(SIGKILL) }
        await pollUntil(within: limit) { child.exitStatus != nil }
        return child.exitStatus
    }

    /// The answer of the role command or of the client; nil if there is none.
    ///
    /// - Throws: If the client that answers for roles has failed, which says nothing about the member.
    func role(
        of member: ResolvedMember,
        in group: ReplicatedSystem.Group,
        within limit: Duration
    ) async throws -> RoleAnswer? {
        guard group.roleSource == .client else {
            let output = try? await CapturedCommand.output(
                of: self.plan(of: group.role, for: member.name),
                for: "its role command",
                within: limit
            )
            return output.map { RoleAnswer($0) }
        }
        func log(_ problem: String) {
            guard !Task.isCancelled else { return }
            let line = "tern: the client of \(member.name) \(problem)\n"
            try? MemberLog(path: self.clientLogPath).append(ArraySlice(line.utf8))
        }
        let client: ClientProcess
        do { client = try await self.roleClient(of: member) } catch {
            log("cannot be started: \(error)")
            throw error
        }
        do throws(ClientProcess.Mishap) {
            let answer = try await client.perform(.role, timeout: limit)
            guard answer.outcome == .ok else { return nil }
            return try RoleAnswer(answer)
        } catch {
            client.end()
            self.members[member.name]?.roleClient = nil
            log(error.text(during: "role"))
            throw error
        }
    }

    /// The client process that answers for a member's role, which it starts if there is none.
    @discardableResult
    package func roleClient(of member: ResolvedMember) async throws -> ClientProcess {
        let managed = try self.managed(member.name)
        if let client = managed.roleClient, client.isRunning { return client }
        guard let cluster = await self.network?.cluster, let system = cluster.system,
            let namespace = managed.namespace
        else {
            preconditionFailure("\(member.name) is not a member of a system")
        }
        let plan = namespace.placing(system.clientPlan(for: member, of: cluster))
        let client = try await ClientProcess(plan, log: MemberLog(path: self.clientLogPath))
        let goal = "asking the client for roles"
        do { try await client.open(settings: system.settings ?? []) } catch {
            let words = try await ExitReason.spoken(logAt: self.clientLogPath)
            let quote = words.isEmpty ? "" : ": \(words)"
            throw ClustersError(
                goal,
                "it \(error.text(during: "open"))\(quote); its log is \(self.clientLogPath)"
            )
        }
        guard await client.accepts(.role) else {
            throw ClustersError(
                goal,
                "it does not list \"role\" under \"operations\" in its answer to \"open\""
            )
        }
        self.members[member.name]?.roleClient = client
        return client
    }

    private var clientLogPath: String { "\(self.logDirectory)/client.log" }

    /// A command with the directory and the variables of a member, in its namespace or that of `place`.
    func plan(
        of command: [String],
        for member: String,
        on place: String? = nil,
        adding variables: [EnvironmentVariable] = []
    ) throws -> ProcessPlan {
        let unit = try self.managed(member).service.unit
        var environment = Environment.all()
        for variable in unit.environment + variables { environment[variable.name] = variable.value }
        let plan = ProcessPlan(
            command[0],
            Array(command.dropFirst()),
            environment: environment,
            workingDirectory: unit.workingDirectory
        )
        return try self.managed(place ?? member).namespace?.placing(plan) ?? plan
    }
}
