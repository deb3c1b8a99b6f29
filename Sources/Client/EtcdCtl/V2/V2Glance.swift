import Basics
import Platform

/// A look at v2's keys for a command of v3: tutorials `set` a key, and then `get`, `watch` or save it.
///
/// A member that does not answer in a second, or not to this user, counts as having none.
struct V2Glance {
    private let invocation: Invocation
    private let connection: Connection

    init(_ invocation: Invocation, _ connection: Connection) {
        (self.invocation, self.connection) = (invocation, connection)
    }

    /// The value that v2 has of a key, unless an API was chosen; when there is one, `notice` is given.
    @discardableResult
    func value(of key: [UInt8], notice: String) async -> [UInt8]? {
        // In v2, `a/../b` would be `b`.
        let path = V2Client.canonical(key).joined(separator: "/".utf8)
        guard !self.invocation.isGiven(API.option), Environment.get("ETCDCTL_API") == nil,
            path.elementsEqual(key.trimmingPrefix("/".utf8)),
            case .string(let value) = await self.node(key)["value"]
        else { return nil }
        Console.note("\(self.invocation.program): \(notice)")
        return Array(value.utf8)
    }

    /// Whether v2 has keys, or authentication, which may hide them.
    var hasData: Bool {
        get async {
            guard await self.node([])["nodes"].items.isEmpty else { return true }
            let client = try? V2Client(self.invocation, self.connection)
            let state = try? await client?.resource("GET", "auth", "enable", timeout: .seconds(1))
            return state?["enabled"].compact() == "true"
        }
    }

    private func node(_ key: [UInt8]) async -> JSONText {
        let client = try? V2Client(self.invocation, self.connection)
        return (try? await client?.key("GET", key, timeout: .seconds(1)))?.json["node"] ?? .null
    }
}
