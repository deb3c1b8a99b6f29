/// A change that is asked of the store.
public struct V2Command: Equatable, Sendable {
    public enum Method: String, Sendable {
        case put = "PUT"
        /// Makes a node below `path`, which is named after its index.
        case post = "POST"
        case delete = "DELETE"
    }

    public var method: Method
    public var path: V2Path
    /// UTF-8, as is `prevValue`.
    public var value: [UInt8]
    public var isDirectory = false
    public var isRecursive = false
    /// Empty for any.
    public var prevValue: [UInt8] = []
    /// 0 for any.
    public var prevIndex: UInt64 = 0
    public var prevExist: Bool?
    /// In nanoseconds since 1970.
    public var expiry: Int64?
    public var isRefresh = false
    /// When it was asked for, by its proposer's clock; 0 in etcd's, which do not say.
    public var time: Int64 = 0
    /// Whether its client does not want to hear of the node that was written; no entry says it.
    public var isTerse = false
    /// Whether the key was written with a final slash, which roles' patterns can match; not replicated.
    public var hasFinalSlash = false

    public init(_ method: Method, _ path: V2Path, _ value: [UInt8] = []) {
        self.method = method
        self.path = path
        self.value = value
    }

    var compares: Bool { self.prevIndex > 0 || !self.prevValue.isEmpty }

    var action: V2Event.Action {
        switch self.method {
        case .post: .create
        case .delete: self.compares ? .compareAndDelete : .delete
        case .put where self.prevExist == false: .create
        case .put where self.compares: .compareAndSwap
        case .put: self.prevExist == true ? .update : .set
        }
    }

    /// By how much it may let the store grow: by its node, and by each directory on the way.
    public var bytes: Int {
        guard self.method != .delete else { return 0 }
        return V2Node.bytes(self.path, self.value) + self.path.depth * V2Node.bytes(self.path, nil)
    }
}
