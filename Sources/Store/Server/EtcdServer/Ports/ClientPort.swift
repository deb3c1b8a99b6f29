import Basics
import GRPCTransport
import Glibc
import HTTP
import NIOCore
import NIOPosix
import TLS

/// A port for clients or for probes, on one socket or on several.
///
/// Sockets are bound before anything of the member is touched, so that a port in use is found
/// first; nobody is accepted until `serve`.
final class ClientPort: Sendable {
    private let listeners: [any Channel]

    private init(listeners: [any Channel]) {
        self.listeners = listeners
    }

    /// Takes over a connection that was accepted, on its loop.
    typealias Accept = (any Channel) throws -> Void

    /// Binds the URLs' sockets; accepted connections wait in the kernel.
    ///
    /// - Parameters:
    ///   - urls: Where to listen.
    ///   - flag: Which flag the URLs came from, for whoever has to change them.
    ///   - tls: For the URLs that ask for TLS.
    ///   - protocols: What ALPN may agree on there, the preferred first.
    ///   - reusesPort: Whether other processes may listen there too.
    ///   - limit: How many connections may be open, here and at other ports that share it.
    ///   - group: The loops that get the connections in turn. The loop of `limit` accepts them.
    ///   - accept: What takes them over.
    /// - Returns: The port, which accepts nobody yet.
    /// - Throws: Where and why listening is impossible.
    static func bind(
        _ urls: [MemberURL],
        flag: String,
        tls: TLSContext?,
        protocols: [String],
        reusesPort: Bool,
        limit: ConnectionLimit.Shared,
        on group: any EventLoopGroup,
        accept: @escaping @Sendable (any Channel) throws -> Void
    ) throws(ProgramError) -> ClientPort {
        var listeners: [any Channel] = []
        let sockets = urls.sockets
        for url in sockets {
            // An address that is written with both schemes has one socket, which takes both.
            let hasTwin = sockets.contains {
                $0.isSecure != url.isSecure && $0.address == url.address
            }
            guard url.isSecure || !hasTwin else { continue }
            precondition(tls != nil || !url.isSecure, "\(url) was checked to have a certificate")
            let listenerTLS = ListenerTLS(
                tls: url.isSecure ? tls : nil,
                protocols: protocols,
                takesPlainText: hasTwin
            )
            do {
                let channel = try Self.bootstrap(limit.eventLoop, group, reusesPort && !url.isUnix)
                    .childChannelInitializer { channel in
                        channel.eventLoop.makeCompletedFuture {
                            try listenerTLS.admit(channel, accept)
                        }
                    }
                    .limited(by: limit)
                    .bind(listeningOn: url).wait()
                if !url.isUnix { Self.limitUnsentBytes(channel) }
                listeners.append(channel)
            } catch {
                ClientPort(listeners: listeners).close()
                throw ProgramError(
                    "listen \(url.isUnix ? "unix" : "tcp") \(url.address): bind:"
                        + " \(Self.reason(error)); see --\(flag)"
                )
            }
        }
        return ClientPort(listeners: listeners)
    }

    private static func bootstrap(
        _ loop: any EventLoop,
        _ group: any EventLoopGroup,
        _ reusesPort: Bool
    ) -> ServerBootstrap {
        ServerBootstrap(group: loop, childGroup: group)
            .serverChannelOption(.backlog, value: 4096)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelOption(
                .socketOption(NIOBSDSocket.Option(rawValue: SO_REUSEPORT)),
                value: reusesPort ? 1 : 0
            )
            .serverChannelOption(.autoRead, value: false)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.writeBufferWaterMark, value: GRPCServer.writeBufferWaterMark)
    }

    /// Keeps the kernel from queueing megabytes for a slow client, which would hide its progress.
    ///
    /// Accepted sockets inherit the option. A kernel without it serves them all the same.
    private static func limitUnsentBytes(_ listener: any Channel) {
        let option = NIOBSDSocket.Option(rawValue: TCP_NOTSENT_LOWAT)
        try? listener.setOption(.tcpOption(option), value: 256 << 10).wait()
    }

    func serve() {
        for listener in self.listeners {
            listener.setOption(.autoRead, value: true).whenSuccess { listener.read() }
        }
    }

    /// Stops listening, which removes the files of Unix sockets; not for the loop's thread.
    func close() {
        for listener in self.listeners { try? listener.close().wait() }
    }

    /// Does the same without waiting.
    func stopListening() {
        for listener in self.listeners { listener.close(promise: nil) }
    }

    /// The system's words, in lower case as Go prints them.
    static func reason(_ error: any Error) -> String {
        guard let error = error as? IOError else { return "\(error)" }
        let words = SystemError.text(error.errnoCode)
        return words.prefix(1).lowercased() + words.dropFirst()
    }
}
