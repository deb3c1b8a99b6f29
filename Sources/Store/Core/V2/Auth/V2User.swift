import Basics

/// A user as it is stored, or a change of one.
public struct V2User: Equatable, Sendable {
    var name = ""
    /// bcrypt's hash of it, except in a request.
    public var password = ""
    var roles: [String]?
    var grant: [String] = []
    var revoke: [String] = []

    public var isRoot: Bool { self.roles?.contains(V2Accounts.root) ?? false }

    /// The user `root` has the role `root`, whatever it is told.
    var rooted: V2User {
        var user = self
        if self.name == V2Accounts.root, !self.isRoot {
            user.roles = (self.roles ?? []) + [self.name]
        }
        return user
    }

    func json(withPassword: Bool) -> [UInt8] {
        JSONWriter.text {
            $0.object {
                $0.member("user", self.name)
                if withPassword { $0.member("password", self.password) }
                $0.list("roles", self.roles)
            }
        }
    }
}

extension V2User {
    init(json text: [UInt8]) throws(JSONError) {
        var (user, reader) = (V2User(), JSONReader(text))
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            switch name.lowercased() {
            case "user": user.name = try reader.string()
            case "password": user.password = try reader.string()
            case "roles": user.roles = try reader.list()
            case "grant": user.grant = try reader.strings()
            case "revoke": user.revoke = try reader.strings()
            default: try reader.skip()
            }
        }
        self = user
    }

    /// Reads a request about the user `name`.
    public init(request body: [UInt8], about name: String) throws(V2Refusal) {
        do { try self.init(json: body) } catch { throw .invalidJSON }
        guard self.name == name else {
            throw V2Refusal(400, "User JSON name does not match the name in the URL")
        }
    }
}
