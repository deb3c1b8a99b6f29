import Basics
import DataDirectories
import NIOCore

extension ServerConfiguration {
    private static let electionMillisecondsMax = 50_000

    /// Throws etcd's sentence about the first setting that will not do.
    func validate() throws(ProgramError) {
        try Self.checkBinding(self.listenPeerURLs)
        try Self.checkBinding(self.listenClientURLs)
        try Self.checkBinding(self.listenClientHTTPURLs)
        try Self.checkBinding(self.listenMetricsURLs)
        try Self.checkHosts(self.advertisePeerURLs, "initial-advertise-peer-urls")
        try Self.checkHosts(self.advertiseClientURLs, "advertise-client-urls")
        try self.checkTimes()
        guard !self.advertiseClientURLs.isEmpty else {
            throw ProgramError(
                "--advertise-client-urls is required when --listen-client-urls is set explicitly"
            )
        }
    }

    private static func checkBinding(_ urls: [MemberURL]) throws(ProgramError) {
        for url in urls where !url.isUnix && url.host != "localhost" && !url.isAddress {
            throw ProgramError("expected IP in URL for binding (\(url.text))")
        }
    }

    private static func checkHosts(_ urls: [MemberURL], _ flag: String) throws(ProgramError) {
        for url in urls where !url.isUnix && url.host.isEmpty {
            let list = urls.map(\.text).joined(separator: ",")
            throw ProgramError(
                #"--\#(flag) "\#(list)" must be "host:port" (unexpected empty host (\#(url.text)))"#
            )
        }
    }

    private func checkTimes() throws(ProgramError) {
        let heartbeat = self.heartbeatMilliseconds
        let election = self.electionMilliseconds
        guard heartbeat > 0 else {
            throw ProgramError("--heartbeat-interval must be >0 (set to \(heartbeat)ms)")
        }
        guard election > 0 else {
            throw ProgramError("--election-timeout must be >0 (set to \(election)ms)")
        }
        guard heartbeat <= election / 5 else {
            throw ProgramError(
                "--election-timeout[\(election)ms] should be at least as 5 times as "
                    + "--heartbeat-interval[\(heartbeat)ms]"
            )
        }
        guard election <= Self.electionMillisecondsMax else {
            throw ProgramError(
                "--election-timeout[\(election)ms] is too long, and should be set less than "
                    + "\(Self.electionMillisecondsMax)ms"
            )
        }
    }

    /// Throws what keeps a member without data from founding or joining the initial cluster.
    ///
    /// A restart does not look at these settings.
    package func checkInitialCluster() throws(ProgramError) {
        do { try self.initialCluster.check(self.name, advertising: self.advertisePeerURLs) } catch {
            throw ProgramError(error.description)
        }
    }
}

extension MemberURL {
    /// Whether the host is an IP address rather than a name.
    var isAddress: Bool {
        (try? SocketAddress(ipAddress: self.host, port: self.port)) != nil
    }
}
