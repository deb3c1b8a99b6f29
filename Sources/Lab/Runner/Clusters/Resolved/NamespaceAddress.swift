import Basics
package import ClusterModel

/// The addresses in a cluster with `links: netns`, by the number of a client or a member.
package enum NamespaceAddress {
    package static func client(_ number: Int) -> String { Self.address(1, number) }
    package static func member(_ number: Int) -> String { Self.address(2, number) }
    /// The supervisor's way to a member; no fault matches it.
    package static func management(_ number: Int) -> String { Self.address(3, number) }

    private static func address(_ block: Int, _ number: Int) -> String {
        "127.\(block).\(number / 256).\(number % 256)"
    }
}

extension ResolvedMember {
    /// Gives it the addresses of a number.
    ///
    /// It listens for clients on both.
    package mutating func place(inNamespace number: Int) {
        func moved(_ url: MemberURL, to host: String) -> MemberURL {
            MemberURL(url.scheme, host, url.port)
        }
        self.networkNumber = number
        self.host = NamespaceAddress.member(number)
        self.advertiseClientURL = moved(self.advertiseClientURL, to: self.host)
        self.advertisePeerURL = moved(self.advertisePeerURL, to: self.host)
        self.listenClientURL = moved(self.advertiseClientURL, to: "0.0.0.0")
        self.listenPeerURL = self.advertisePeerURL
    }
}
