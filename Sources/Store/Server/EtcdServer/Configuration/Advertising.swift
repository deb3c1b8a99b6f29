import Basics
import DataDirectories

/// Works out which URLs others are given for this member.
struct Advertising {
    private let values: FlagValues
    private let host: () -> String?
    /// What of it was not written but found out, each with a sentence.
    private(set) var remarks: [String] = []
    /// Whether somebody wrote the peer URLs down, so that they are no default.
    private(set) var arePeerURLsWritten = false

    /// `host` gives this machine's address on its default route, if it has one.
    init(_ values: FlagValues, host: @escaping () -> String?) {
        self.values = values
        self.host = host
    }

    /// The peer URLs: as given, or as the cluster that is joined was told of them, or the default.
    ///
    /// A founding member has to say them, as in etcd: they go into its id, and a slip would make
    /// another member. A joining one has its id from `member add` already.
    mutating func peerURLs(_ name: String, _ cluster: InitialCluster?) -> [MemberURL] {
        let isJoining = self.values["initial-cluster-state"] == "existing"
        self.arePeerURLsWritten = self.values.isGiven("initial-advertise-peer-urls")
        if isJoining, !self.arePeerURLsWritten, let own = cluster?.member(name) {
            self.arePeerURLsWritten = true
            return own.peerURLs
        }
        return self.urls("initial-advertise-peer-urls", listening: "listen-peer-urls")
    }

    mutating func clientURLs() -> [MemberURL] {
        self.urls("advertise-client-urls", listening: "listen-client-urls")
    }

    /// Nobody else reaches the default, localhost, so where every address is listened on, this
    /// machine's own takes its place, as in etcd.
    private mutating func urls(_ flag: String, listening: String) -> [MemberURL] {
        let urls = self.values.urls(flag)
        let isDefault = urls.map(\.text) == [FlagTable.byName[flag]?.initial]
        guard isDefault, let listener = self.values.urls(listening).first, listener.isWildcard
        else {
            return urls
        }
        guard let host = self.host() else {
            self.remarks.append(
                "--\(flag) is \(urls[0].text), which is reachable only from this machine, "
                    + "and there is no default route to take an address from; set it explicitly"
            )
            return urls
        }
        let url = MemberURL(urls[0].scheme, host, listener.port)
        self.remarks.append("--\(flag) is \(url.text), detected from the default route")
        return [url]
    }
}
