package import Basics
import Glibc
package import NIOCore
package import NIOPosix

extension ServerBootstrap {
    /// Binds a port on an address of this machine, or a Unix socket, as etcd reads a listening URL.
    ///
    /// `0.0.0.0`, `::` and no host at all stand for every address of both families, so that whoever
    /// resolves a name to IPv6 is served as well; `localhost` is 127.0.0.1.
    /// A socket's file goes when the channel is closed.
    package func bind(listeningOn url: MemberURL) -> EventLoopFuture<any Channel> {
        guard !url.isUnix else {
            SocketFile.removeIfStale(url.path)
            return self.bind(unixDomainSocketPath: url.path)
        }
        let (host, port) = (url.host, url.port)
        guard host.isEmpty || url.isWildcard else {
            return self.bind(host: host == "localhost" ? "127.0.0.1" : host, port: port)
        }
        guard Self.hasIPv6 else { return self.bind(host: "0.0.0.0", port: port) }
        let isOnlyIPv6 = ChannelOptions.Types.SocketOption(level: .ipv6, name: .ipv6_v6only)
        return self.serverChannelOption(isOnlyIPv6, value: 0).bind(host: "::", port: port)
    }

    /// Has the socket accept connections only within a limit.
    package func limited(by limit: ConnectionLimit.Shared) -> ServerBootstrap {
        self.serverChannelInitializer { listener in
            listener.eventLoop.makeCompletedFuture { try limit.value.apply(to: listener) }
        }
    }

    /// Whether the kernel knows the family at all; it can be booted without.
    private static var hasIPv6: Bool {
        let descriptor = socket(AF_INET6, Int32(SOCK_STREAM.rawValue) | O_CLOEXEC, 0)
        guard descriptor >= 0 else { return false }
        close(descriptor)
        return true
    }
}
