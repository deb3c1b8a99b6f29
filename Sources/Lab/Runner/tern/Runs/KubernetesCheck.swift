import ArgumentParser
import Basics
import Runs
import TLS

/// `tern check kubernetes`: checks the requirements through each endpoint in turn.
struct KubernetesCheck: Sendable {
    private struct Clause: Encodable {
        let endpoint: String
        let clause: String
        let breach: String?
    }

    let endpoints: [String]
    let tls: TLSContext?

    /// Prints the results.
    ///
    /// An endpoint that cannot be checked does not stop the others, but its error sets the exit code.
    func run(_ options: OutputOptions) async throws {
        let (checked, failures) = try await Interruption.whileWatching { await self.checkAll() }
        let clauses = checked.flatMap { endpoint, contract in
            contract.clauses.map {
                Clause(endpoint: endpoint, clause: $0.clause, breach: $0.breach)
            }
        }
        let text = checked.map { endpoint, contract in
            (self.endpoints.count > 1 ? "endpoint \(endpoint)\n" : "") + contract.text
        }.joined(separator: "\n\n")
        if !checked.isEmpty { print(try options.show(["clauses": clauses], as: text)) }
        for failure in failures.dropLast() { note("tern: \(failure)") }
        if let failure = failures.last { throw failure }
        throw ExitCode(clauses.allSatisfy { $0.breach == nil } ? 0 : 1)
    }

    private func checkAll() async -> ([(String, KubernetesContract)], [any Error]) {
        var (checked, failures) = ([(String, KubernetesContract)](), [any Error]())
        for endpoint in self.endpoints where !Task.isCancelled {
            do {
                let contract = try await KubernetesContract(endpoint: endpoint, tls: self.tls)
                checked.append((endpoint, contract))
            } catch {
                failures.append(error)
            }
        }
        return (checked, failures)
    }
}
