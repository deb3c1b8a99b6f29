package import Basics
import Glibc
package import NIOCore
package import NIOPosix

extension ServerBootstrap {
    /// Binds a port on an address of this machine, or a Unix socket, as etcd reads a listening URL.
    ///
    /// `0.0.0.0`, `::` and no host at all stand for every address of both families, so that whoever
    /// resolves a name to IPv6 is served as well; `localhost` is 127.0.0.1, or ::1 on a host without it.
    /// A socket's file goes when the channel is closed.
    package func bind(listeningOn url: MemberURL) -> EventLoopFuture<any Channel> {
        guard !url.isUnix else {
            SocketFile.removeIfStale(url.path)
            return self.bind(unixDomainSocketPath: url.path)
        }
        var (bootstrap, host) = (self, url.host)
        if host == "localhost" {
            host = ["127.0.0.1", "::1"].first(where: Self.canBind) ?? "127.0.0.1"
        } else if host.isEmpty || url.isWildcard {
            host = Self.canBind("::") ? "::" : "0.0.0.0"
        }
        if host == "::" {
            let isOnlyIPv6 = ChannelOptions.Types.SocketOption(level: .ipv6, name: .ipv6_v6only)
            bootstrap = self.serverChannelOption(isOnlyIPv6, value: 0)
        }
        // The resolver rejects even a numeric address if only the loopback interface has its family.
        guard let address = try? SocketAddress(ipAddress: host, port: url.port) else {
            return bootstrap.bind(host: host, port: url.port)
        }
        return bootstrap.bind(to: address)
    }

    /// Has the socket accept connections only within a limit.
    package func limited(by limit: ConnectionLimit.Shared) -> ServerBootstrap {
        self.serverChannelInitializer { listener in
            listener.eventLoop.makeCompletedFuture { try limit.value.apply(to: listener) }
        }
    }

    /// Whether this host has the address, and its kernel the address family.
    private static func canBind(_ host: String) -> Bool {
        guard let address = try? SocketAddress(ipAddress: host, port: 0) else { return false }
        let descriptor = socket(
            address.protocol.rawValue,
            Int32(SOCK_STREAM.rawValue) | O_CLOEXEC,
            0
        )
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        return address.withSockAddr { Glibc.bind(descriptor, $0, socklen_t($1)) == 0 }
    }
}
