import Workloads
import ClusterCommands
import Basics
import NIOPosix
import Verdicts
import Histories
import Experiments
import ClusterModel
import Clusters
import EtcdAPI
import Faults
import LabPlatform
import Launchers
import Platform
import Supervision
import WorkloadMessages

/// The client program of a system, as the target of a run's load; each member of the first service has a route.
struct SystemTarget: LoadTarget {
    let version = 0
    let routes: [LoadRoute]
    private let system: ReplicatedSystem
    private let supervision: RunSupervision

    /// Waits until the system serves.
    init(_ system: ReplicatedSystem, _ supervision: RunSupervision) async throws {
        let (access, session) = (supervision.roster.access, supervision.session)
        let log = try MemberLog(path: supervision.directory.logPath(of: system.client.name))
        (self.system, self.supervision) = (system, supervision)
        self.routes = system.mainMembers.compactMap { name in
            guard let member = access.cluster[name],
                let index = supervision.roster.names.firstIndex(of: name)
            else { return nil }
            var environment = Environment.all()
            for variable in access.cluster.variables(of: member) {
                environment[variable.name] = variable.value
            }
            environment["PYTHONUNBUFFERED"] = "1"
            let plan = ProcessPlan(
                system.client.command[0],
                Array(system.client.command.dropFirst()),
                environment: environment,
                workingDirectory: system.client.directory
            )
            return LoadRoute(name: name, index: Int16(index), address: member.host) { number, _ in
                // The connection's own client is never used.
                var connection = LoadConnection(
                    access.client(of: member, group: .singletonMultiThreadedEventLoopGroup),
                    namespace: nil
                )
                let timeout = session.experiment.timeout
                connection.gateway = SystemClient(
                    plan,
                    log: log,
                    session: session,
                    timeout: number == nil ? max(timeout, .seconds(5)) : timeout,
                    processCount: number == session.experiment.clients
                        ? 2 * Canary.systemOpenMax : 1
                )
                return connection
            }
        }
        if let problem = try await self.awaitService() {
            throw ControlError(
                "\(system.name) does not serve: \(problem); the logs, with client.log, are in \(supervision.directory.logsPath)"
            )
        }
    }

    /// Waits until exactly one member leads, if there are roles, and a write succeeds through any route.
    ///
    /// A deposed leader that still serves would hide the writes that it is about to lose.
    ///
    /// - Returns: The obstacle if the time is over, or if the client is defective before the load; otherwise nil.
    func awaitService() async throws -> String? {
        let connections = self.routes.map { $0.connect(nil, nil) }
        defer { Task { for connection in connections { await connection.shutdown() } } }
        var problem: String?
        try await pollUntil(within: ClusterReadiness.usualLimit, every: .milliseconds(200)) {
            let roles = try await self.supervision.client.status().members.compactMap(
                \.observation?.role
            )
            let leaders = roles.count(where: RoleTracker.isLeader)
            guard leaders == 1 || !self.system.hasRoles else {
                problem =
                    "\(leaders == 0 ? "no" : "more than one") role command prints leader, primary or master"
                return false
            }
            for connection in connections {
                // No check looks at this key.
                let put = PutRequest(
                    key: Array("ready".utf8),
                    value: Array("\(MonotonicClock.now())".utf8)
                )
                do throws(LoadConnection.Failure) {
                    _ = try await connection.perform(.put(put))
                    problem = nil
                    return true
                } catch {
                    let defect = await (connection.gateway as? SystemClient)?.defect
                    problem = defect ?? "a write ends with \"\(error.label)\""
                    if defect != nil, self.supervision.session.board.snapshot.loadStart == nil {
                        return true
                    }
                }
            }
            return false
        }
        try Task.checkCancellation()
        return problem
    }
}
