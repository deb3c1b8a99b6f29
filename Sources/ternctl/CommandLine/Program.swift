/// The name that this program was called by.
enum Program: String, Sendable {
    case ternctl
    /// Prints nothing that etcdctl would not, and does not look for a lab's cluster.
    case etcdctl
    /// `ternctl util`.
    case etcdutl

    init(path: String) {
        self = path.split(separator: "/").last.flatMap { Self(rawValue: String($0)) } ?? .ternctl
    }

    /// What a command line asks for.
    func read(_ words: [[UInt8]]) throws(Failure) -> Invocation {
        try CommandLineReader(self, root: self.root).read(words)
    }

    var root: Command { self == .etcdutl ? .util : .v3 }
}
