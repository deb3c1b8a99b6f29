package import Basics
package import Histories
import ClusterModel
import Platform

/// A request of the client protocol, which `docs/reference/client-protocol.md` defines.
package struct ClientRequest: Sendable {
    static let version = 1
    /// The operations that a client gets without declaring them.
    static let basicOperations: Set = ["open", "read", "write", "cas", "add", "list"]

    /// The field `op`.
    package let name: String
    package var fields: [(String, JSONText)]
    /// The fields of a request of a user-defined workload, which the client need not declare; nil for others.
    private(set) var ownFields: [JSONMembers.Member]?

    package init(_ request: OwnRequest) {
        self.init(name: request.name, fields: [])
        self.ownFields = request.fields
    }

    package init(name: String, fields: [(String, JSONText)]) {
        self.name = name
        self.fields = fields
    }

    static let role = ClientRequest(name: "role", fields: [])

    static func open(settings: [ClientSetting]) -> ClientRequest {
        var request = ClientRequest(name: "open", fields: [("version", .integer(Self.version))])
        if !settings.isEmpty {
            request.fields.append(
                ("settings", .object(settings.map { ($0.name, .string($0.value)) }))
            )
        }
        return request
    }

    func line(id: Int, timeout: Duration) -> String {
        var object = JSONMembers()
        object.append("id", .integer(id))
        object.append("op", .string(self.name))
        for (name, value) in self.fields { object.append(name, value) }
        object.members += self.ownFields ?? []
        object.append("timeout", .number(Double(timeout.nanoseconds) / 1e9))
        return object.json
    }
}
