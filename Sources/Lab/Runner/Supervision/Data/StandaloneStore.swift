import Launchers
import Basics
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import LabPlatform
import NIOPosix
import Platform

/// A member's program as a cluster of one, on ports that no client or peer knows.
struct StandaloneStore {
    let member: ResolvedMember
    let cluster: ResolvedCluster
    let arguments: [String]
    var credentials: EtcdCredentials?

    /// Starts it, passes a client and the first revision that it serves to `body`, and stops it gracefully.
    func run<Result>(_ body: (EtcdClient, Int64) async throws -> Result) async throws -> Result {
        let reservation = try PortReservation(count: 2, for: "\(self.cluster.name)/standalone")
        defer { withExtendedLifetime(reservation) {} }
        let port = reservation.ports.lowerBound
        let log =
            "\(self.cluster.stateDirectory)/tern-standalone-\(UInt64.random(in: .min ... .max)).log"
        let leftovers = Leftovers([log], haveUniqueNames: true)
        defer { leftovers.delete() }
        let output = try Files.openForAppending(log)
        defer { Files.close(output) }
        var plan = ProcessPlan(
            self.cluster.executable(of: self.member),
            self.arguments(port: port),
            environment: Environment.all().filter { !$0.key.hasPrefix("ETCD_") }
        )
        (plan.standardOutput, plan.standardError) = (.descriptor(output), .descriptor(output))
        let process = try await ChildProcess.start(plan)
        var options = EtcdClientOptions.lab
        (options.credentials, options.timeout) = (self.credentials, .seconds(60))
        let client = EtcdClient(
            endpoints: [Endpoint(host: "127.0.0.1", port: port)],
            group: .singletonMultiThreadedEventLoopGroup,
            options: options
        )
        func stop(within limit: Duration) async {
            await client.shutdown()
            process.signal(Signals.terminate)
            await pollUntil(within: limit) { process.exitStatus != nil }
            process.signalGroup(9)
            _ = await process.wait()
        }
        do {
            var revision: Int64?
            await pollUntil(within: ClusterAdmin.transferLimit + self.cluster.extraTime) {
                revision = try? await ClusterAdmin.read(through: client)
                return revision != nil || process.exitStatus != nil
            }
            try Task.checkCancellation()
            guard let revision else {
                throw ControlError(
                    "\(self.member.name) does not start by itself: \(self.cluster.quotable(ExitReason.of(logAt: log)))"
                )
            }
            let result = try await body(client, revision)
            await stop(within: .seconds(30))
            return result
        } catch {
            await stop(within: .zero)
            throw error
        }
    }

    private func arguments(port: Int) -> [String] {
        let (name, peer) = (self.member.name, self.member.advertisePeerURL)
        let kept = ["compat-version", "quota-backend-bytes", "enable-v2"].compactMap { flag in
            self.member.setting(flag).map { "--\(flag)=\($0)" }
        }
        return [
            "--name=\(name)", "--initial-cluster=\(name)=\(peer)",
            "--initial-advertise-peer-urls=\(peer)",
            "--listen-client-urls=http://127.0.0.1:\(port)",
            "--advertise-client-urls=\(self.member.advertiseClientURL)",
            "--listen-peer-urls=http://127.0.0.1:\(port + 1)",
        ] + kept + self.arguments
    }
}
