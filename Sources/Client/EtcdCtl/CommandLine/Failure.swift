import EtcdAPI
import EtcdClient
import GRPCTransport
import Glibc

/// Why a command ends, and with which status.
struct Failure: Error, CustomStringConvertible {
    /// etcdctl's statuses of API v3.
    enum Status: Int32 {
        case error = 1
        case badConnection = 2
        case invalidInput = 3
        case badFeature = 4
        case interrupted = 5
        case inputOutput = 6
        case usage = 128
    }

    enum Word { case command, option }

    var status: Int32
    /// Empty when all has been said.
    var description: String
    /// What stands before the sentence.
    var label = "Error: "
    /// Set for a word that the table lacks, which another table may have.
    var unknown: Word?
    /// Whether the sentence already gives the right spelling of that word.
    var hasRemedy = false

    init(_ sentence: String, _ status: Status = .error) {
        (self.description, self.status) = (sentence, status.rawValue)
    }

    init(unknown word: Word, _ sentence: String) {
        self.init(sentence)
        self.unknown = word
    }

    /// Any error in the words that scripts know from etcdctl; a `Failure` keeps its status.
    init(_ error: any Error, _ status: Status = .error) {
        switch error {
        case let failure as Failure: self = failure
        case let error as EtcdClientError: self.init(error.sentence(hint: error.hint), status)
        case is CancellationError: self.init("context canceled", status)
        default: self.init("\(error)", status)
        }
    }

    /// The end of a stream that has delivered data, which proves that its endpoint is the right one.
    init(interruptedBy error: EtcdClientError) {
        self.init(error.sentence(hint: ""), .interrupted)
    }

    static func usage(_ sentence: String) -> Failure { Failure(sentence, .usage) }

    /// Gives whatever fails in `body` a status, and with `during` etcdctl's words around its sentence.
    static func with<Value>(
        _ status: Status = .error,
        during deed: String? = nil,
        _ body: () async throws -> Value
    ) async throws(Failure) -> Value {
        do {
            return try await body()
        } catch {
            var failure = Failure(error, status)
            if let deed, !(error is Failure) { failure.description = "\(deed) (\(failure))" }
            throw failure
        }
    }

    func end() -> Never {
        if !self.description.isEmpty { Console.note(self.label + self.description) }
        exit(self.status)
    }
}

extension EtcdClientError {
    /// etcd's own words, or those of etcdctl for an answer that never came, with the cause that it hides.
    fileprivate func sentence(hint: String) -> String {
        let doubt = self.mayHaveHappened ? "; the request may have taken effect" : ""
        switch (self.origin, self.code) {
        case (.server, _) where self.etcdError != nil: return self.message + doubt
        case (.client, .cancelled): return "context canceled\(doubt)"
        case (.server, .deadlineExceeded) where self.message == EtcdError.notProposed.message:
            return "\(self.message): \(self.endpoint) timed out or has no leader\(doubt)"
        case (_, .deadlineExceeded), (.client, .unavailable):
            let address = "\(self.endpoint.host):\(self.endpoint.port): "
            let cause = self.message.replacing(address + address, with: address)
            let place = cause.contains(self.endpoint.host) ? "" : "\(self.endpoint): "
            return "context deadline exceeded: \(place)\(cause)\(hint)\(doubt)"
        default:
            let code = self.code == .cancelled ? "Canceled" : "\(self.code)"
            return "rpc error: code = \(code.prefix(1).uppercased())\(code.dropFirst())"
                + " desc = \(self.message)\(hint)\(doubt)"
        }
    }

    /// For what a port says that is not the one meant.
    fileprivate var hint: String {
        if self.message.contains("SETTINGS expected") {
            return "; this may be a peer port, or not an etcd endpoint"
        }
        let isPlain = !self.endpoint.isSecure && self.message.hasSuffix("closed the connection")
        return isPlain ? "; if it uses TLS, use https://" : ""
    }
}
