import Basics

/// Patterns of keys that may be read and written: whole keys, or their beginnings before a `*`.
///
/// Lists are optional here and in `V2User` since clients see the difference between `null` and `[]`.
struct V2Permissions: Equatable {
    var read: [String]?
    var write: [String]?

    static let all = V2Permissions(read: ["/*"], write: ["/*"])

    var isEmpty: Bool { (self.read ?? []).isEmpty && (self.write ?? []).isEmpty }

    func allow(_ key: [UInt8], writing: Bool, isRecursive: Bool) -> Bool {
        ((writing ? self.write : self.read) ?? []).contains { pattern in
            pattern.utf8.last == UInt8(ascii: "*")
                ? key.starts(with: pattern.utf8.dropLast())
                : !isRecursive && key.elementsEqual(pattern.utf8)
        }
    }

    func write(to writer: inout JSONWriter) {
        writer.object {
            $0.name("kv")
            $0.object {
                $0.list("read", self.read)
                $0.list("write", self.write)
            }
        }
    }
}

extension V2Permissions {
    init(from reader: inout JSONReader) throws(JSONError) {
        var found = V2Permissions()
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            guard name.lowercased() == "kv" else { return try reader.skip() }
            try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
                switch name.lowercased() {
                case "read": found.read = try reader.list()
                case "write": found.write = try reader.list()
                default: try reader.skip()
                }
            }
        }
        self = found
    }
}

/// A role as it is stored, or a change of one.
struct V2Role: Equatable {
    var name = ""
    var permissions = V2Permissions()
    var grant: V2Permissions?
    var revoke: V2Permissions?

    func write(to writer: inout JSONWriter) {
        writer.object {
            $0.member("role", self.name)
            for case (let name, let permissions?) in [
                ("permissions", self.permissions), ("grant", self.grant), ("revoke", self.revoke),
            ] {
                $0.name(name)
                permissions.write(to: &$0)
            }
        }
    }
}

extension V2Role {
    init(json text: [UInt8]) throws(JSONError) {
        var (role, reader) = (V2Role(), JSONReader(text))
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            if try reader.null() { return }
            switch name.lowercased() {
            case "role": role.name = try reader.string()
            case "permissions": role.permissions = try V2Permissions(from: &reader)
            case "grant": role.grant = try V2Permissions(from: &reader)
            case "revoke": role.revoke = try V2Permissions(from: &reader)
            default: try reader.skip()
            }
        }
        self = role
    }
}

extension JSONReader {
    mutating func list() throws(JSONError) -> [String]? { try self.null() ? nil : self.strings() }
}

extension JSONWriter {
    mutating func list(_ name: String, _ values: [String]?) {
        self.name(name)
        guard let values else { return self.null() }
        self.array { for value in values { $0.string(value) } }
    }

    static func text(_ body: (inout JSONWriter) -> Void) -> [UInt8] {
        var writer = JSONWriter()
        body(&writer)
        return writer.bytes
    }
}
