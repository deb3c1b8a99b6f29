import Basics
import DataDirectories

extension MemberURL {
    /// The socket, as etcd's log names it.
    var address: String { self.isUnix ? self.path : self.authority }
}

extension [MemberURL] {
    /// Those that need a socket of their own: a wildcard serves its port on every address.
    ///
    /// It does so for its own scheme alone, so that no address is served otherwise than it is written.
    var sockets: [MemberURL] {
        self.filter { !$0.isSecure }.socketsOfOneScheme + self.filter(\.isSecure).socketsOfOneScheme
    }

    private var socketsOfOneScheme: [MemberURL] {
        let open = Set(self.filter(\.isWildcard).map(\.port))
        var taken: Set<Int> = []
        return self.filter { url in
            url.isUnix || !open.contains(url.port)
                || (url.isWildcard && taken.insert(url.port).inserted)
        }
    }
}

extension Result where Failure == MemberURLError {
    var refusal: String? {
        if case .failure(let error) = self { error.description } else { nil }
    }
}
