import Basics

/// The field `access` of an invocation, written and read.
extension HistoryWriter {
    mutating func access(_ change: AccessChange, of history: History) {
        self.name("access")
        self.open()
        self.text("op", change.action.rawValue)
        self.text("role", change.role)
        if !change.user.isEmpty { self.text("user", change.user) }
        if let permission = change.permission {
            self.bytes("key", permission.key, of: history)
            if let end = permission.rangeEnd { self.bytes("end", end, of: history) }
            self.text("use", permission.use.rawValue)
        }
        self.close()
    }
}

extension HistoryReader {
    mutating func access() throws -> AccessChange {
        var (action, role, user, use) = ("", "", "", KeyPermission.Use.read.rawValue)
        var key: Symbol?
        var end: Symbol?
        try self.eachField { reader, name in
            switch name {
            case .op: action = try reader.json.string()
            case .role: role = try reader.json.string()
            case .user: user = try reader.json.string()
            case .use: use = try reader.json.string()
            case .key: key = try reader.symbol()
            case .end: end = try reader.symbol()
            default: try reader.json.skip()
            }
        }
        guard let action = AccessChange.Action(rawValue: action),
            let use = KeyPermission.Use(rawValue: use)
        else { throw Malformed("has an unknown role operation") }
        if key == nil, action == .grantPermission || action == .revokePermission {
            throw Malformed("has a permission without a key")
        }
        let permission = key.map { KeyPermission(use, key: $0, rangeEnd: end) }
        return AccessChange(action, role: role, user: user, permission: permission)
    }
}
