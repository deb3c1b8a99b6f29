import Basics

public enum PeerURLs {
    /// Checks a list of URLs as etcd does.
    ///
    /// - Parameter urls: URLs such as `http://10.0.0.1:2380`; spaces around them do not count.
    /// - Returns: The URLs in ascending order.
    /// - Throws: `ClusterError` with the first that will not do.
    public static func check(_ urls: [String]) throws(ClusterError) -> [String] {
        guard !urls.isEmpty else { throw ClusterError("no valid URLs given") }
        var checked: [String] = []
        for url in urls { checked.append(try Self.check(url)) }
        return checked.sorted(by: Self.precedes)
    }

    /// Go compares bytes; Swift's own order of strings is another one.
    static func precedes(_ left: String, _ right: String) -> Bool {
        left.utf8.lexicographicallyPrecedes(right.utf8)
    }

    private static func check(_ text: String) throws(ClusterError) -> String {
        guard let url = try? MemberURL(parsing: text),
            url.isUnix || url.path.isEmpty && url.port > 0 && !url.host.isEmpty,
            !url.host.contains(where: { "[]@ ".contains($0) })
        else { throw ClusterError("no URL of a peer: \(text)") }
        return url.text
    }
}
