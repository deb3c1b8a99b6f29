import Basics
import EtcdAPI
import EtcdClient
import NIOCore
import NIOPosix
package import TLS

/// Puts a store through the calls that kube-apiserver makes, a clause at a time.
///
/// It writes only below a prefix of its own, which it deletes again, and compacts nothing.
package struct KubernetesContract: Encodable, Sendable {
    package struct Result: Encodable, Sendable {
        package let clause: String
        /// What was seen instead; nil when the clause holds.
        package let breach: String?
    }

    /// The endpoint is none, or nobody answers there.
    private struct Unreachable: ExitCoded {
        let description: String
        let exitCode: Int32
    }

    package private(set) var clauses: [Result] = []

    /// How long a clause may take: a lease has to end within it, on a busy machine too.
    private static let patience = Duration.seconds(30)

    package init(endpoint text: String, tls: TLSContext? = nil) async throws {
        let endpoint: Endpoint
        do {
            endpoint = try Endpoint(parsing: text)
        } catch {
            throw Unreachable(description: error.description, exitCode: 64)
        }
        var options = EtcdClientOptions(mode: .lab, timeout: .seconds(10))
        options.tls = tls
        let client = EtcdClient(
            endpoints: [endpoint],
            group: .singletonMultiThreadedEventLoopGroup,
            options: options
        )
        let root = "/tern-check/\(String(UInt64.random(in: 0 ... .max), radix: 16))/"
        let whole = KubernetesClause.Place(client: client, prefix: root)
        do {
            _ = try await client.range(RangeRequest(key: whole.key("")))
        } catch {
            await client.shutdown()
            throw Unreachable(description: error.description, exitCode: 3)
        }
        for (number, clause) in KubernetesClause.all.enumerated() where !Task.isCancelled {
            let place = KubernetesClause.Place(client: client, prefix: "\(root)\(number)/")
            self.clauses.append(
                Result(clause: clause.text, breach: await Self.breach(of: clause, place))
            )
        }
        // In a task of its own, which an interruption does not cancel.
        await Task {
            let left = try? await client.range(
                RangeRequest(key: whole.key(""), rangeEnd: whole.end)
            )
            for object in left?.kvs ?? [] { try? await whole.delete(object) }
            await client.shutdown()
        }.value
    }

    private static func breach(
        of clause: KubernetesClause,
        _ place: KubernetesClause.Place
    ) async -> String? {
        await withTaskGroup(of: String?.self) { group in
            group.addTask {
                do {
                    try await clause.check(place)
                    return nil
                } catch {
                    return "\(error)"
                }
            }
            group.addTask {
                try? await Task.sleep(for: Self.patience)
                return "timed out after \(Self.patience.components.seconds) s"
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
    }

    package var holds: Bool { self.clauses.allSatisfy { $0.breach == nil } }

    /// A sentence, and a line for each clause.
    package var text: String {
        let broken = self.clauses.count { $0.breach != nil }
        let head =
            self.holds
            ? "Holds: all \(self.clauses.count) clauses of the Kubernetes storage contract."
            : "Violated: \(broken) of \(self.clauses.count) clauses of the Kubernetes storage contract."
        let lines = self.clauses.map { result in
            result.breach.map { "  FAIL \(result.clause): \($0)" } ?? "  ok   \(result.clause)"
        }
        return ([head] + lines).joined(separator: "\n")
    }
}
