import NIOCore
import NIOPosix

/// What certificates say, and what comes of a handshake, for people.
package enum Inspection {
    /// A line for each certificate of a file, and whether all are valid by this clock.
    package static func file(_ path: String) throws(TLSError) -> (lines: [String], isTimely: Bool) {
        let all = try PEM.certificates(try CredentialFile(path).content, path)
        let lines = all.map { certificate in
            let hosts = (certificate.hosts.names + certificate.hosts.addresses).map(
                Certificate.quoted
            )
            let usages = [(true, "client"), (false, "server")]
                .filter { certificate.misuse(asClient: $0.0) == nil }.map(\.1)
            return "\(path): \(certificate.title) from \(certificate.issuerTitle);"
                + " usage: \(usages.isEmpty ? "none" : usages.joined(separator: ", "));"
                + " hosts: \(hosts.isEmpty ? "none" : hosts.joined(separator: ", "));"
                + " \(certificate.untimeliness ?? "valid until \(certificate.end)")"
        }
        return (lines, all.allSatisfy { $0.untimeliness == nil })
    }

    /// Verifies a client's certificates as a handshake would, without a connection.
    ///
    /// - Parameters:
    ///   - chain: In DER, the client's own first.
    ///   - authorities: The content of a CA file.
    ///   - revocations: The content of a CRL file.
    /// - Returns: The reason for a refusal or nil, and the cost of finding out.
    /// - Throws: If a file is unusable, or the chain is empty or cannot be decoded.
    package static func verify(
        client chain: [[UInt8]],
        authorities: [UInt8],
        revocations: [UInt8]? = nil
    ) throws(TLSError) -> (refusal: String?, work: VerificationWork) {
        let rules = CertificateRules(
            settings: TLSSettings(),
            authorities: try Authorities("the CA file", authorities),
            revocations: try revocations.map { content throws(TLSError) in
                try Revocations("the CRL file", content)
            }
        )
        return try Self.verify(client: chain, by: rules)
    }

    /// The same with the present files of a server, and with what it knows from earlier clients.
    package static func verify(
        client chain: [[UInt8]],
        at server: TLSContext
    ) throws(TLSError) -> (refusal: String?, work: VerificationWork) {
        guard let rules = server.currentRules(isDialling: false) else {
            return (nil, VerificationWork())
        }
        return try Self.verify(client: chain, by: rules)
    }

    private static func verify(
        client chain: [[UInt8]],
        by rules: CertificateRules
    ) throws(TLSError) -> (refusal: String?, work: VerificationWork) {
        let received = chain.compactMap { LibraryCertificate($0) }
        guard !chain.isEmpty, received.count == chain.count else {
            throw TLSError("the client's certificates cannot be decoded")
        }
        var work = VerificationWork()
        do throws(Rejection) {
            _ = try rules.check(received, server: nil, work: &work)
            return (nil, work)
        } catch {
            return (error.words, work)
        }
    }

    /// Shakes hands and asks for something: in TLS 1.3 only an answer shows that the client was let in.
    ///
    /// - Throws: The rule that fails, or why nobody was reached.
    package static func handshake(host: String, port: Int, _ tls: TLSContext) async throws(TLSError)
    {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let answered = loop.makePromise(of: Void.self)
        do {
            let channel = try await ClientBootstrap(group: loop).channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    // Offered h2, etcd takes it, and may hang up on the request without a word.
                    try channel.pipeline.syncOperations.addHandler(
                        TLSHandler(dialling: host, tls, protocols: ["http/1.1"])
                    )
                    try channel.pipeline.syncOperations.addHandler(FirstAnswer(answered))
                }
            }.connect(host: host, port: port).get()
            defer { channel.close(promise: nil) }
            let timer = loop.scheduleTask(in: .seconds(10)) {
                answered.fail(TLSError("the server accepted the connection but did not respond"))
            }
            defer { timer.cancel() }
            let request = ByteBuffer(string: "GET /version HTTP/1.1\r\nHost: \(host)\r\n\r\n")
            channel.writeAndFlush(request, promise: nil)
            try await answered.futureResult.get()
        } catch {
            answered.fail(error)
            throw error as? TLSError
                ?? TLSError("cannot connect: nothing is listening, or the connection is blocked")
        }
    }
}

private final class FirstAnswer: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let answered: EventLoopPromise<Void>
    private static let closed = TLSError(
        "the server closed the connection without a reason, as a peer port does if the "
            + "certificate does not list the client's address; see the server's log"
    )

    init(_ answered: EventLoopPromise<Void>) {
        self.answered = answered
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { self.answered.succeed() }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if let error = error as? TLSError { self.answered.fail(error) }
    }

    func channelInactive(context: ChannelHandlerContext) { self.answered.fail(Self.closed) }
}
