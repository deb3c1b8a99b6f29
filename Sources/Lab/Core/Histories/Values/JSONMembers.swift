package import Basics

/// A JSON object whose values stay as they were written, so that no number loses a digit.
package struct JSONMembers: Hashable, Sendable {
    package struct Member: Hashable, Sendable {
        package let name: String
        package let json: String
    }

    package var members: [Member] = []

    package init() {}

    package init(parsing line: [UInt8]) throws(JSONError) {
        var reader = JSONReader(line, readsLines: true)
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            _ = reader.peek()
            let start = reader.position
            try reader.skip()
            let json = String(decoding: line[start..<reader.position], as: UTF8.self)
            self.append(name, json: json)
        }
        try reader.end()
    }

    /// The JSON of the last member with this name.
    package subscript(name: String) -> String? { self.members.last { $0.name == name }?.json }

    /// Nil unless the member is a string.
    package func string(_ name: String) -> String? {
        var reader = JSONReader(Array((self[name] ?? "").utf8), readsLines: true)
        return try? reader.string()
    }

    /// Nil unless the member is a list of integers.
    package func integers(_ name: String) -> [Int64]? {
        var reader = JSONReader(Array((self[name] ?? "").utf8), readsLines: true)
        var integers: [Int64] = []
        do {
            try reader.array { (reader: inout JSONReader) throws(JSONError) in
                integers.append(try reader.int64())
            }
        } catch { return nil }
        return integers
    }

    package mutating func append(_ name: String, json: String) {
        self.members.append(Member(name: name, json: json))
    }

    package mutating func append(_ name: String, _ value: JSONText) {
        self.append(name, json: value.compact())
    }

    /// The object on one line.
    package var json: String {
        let parts = self.members.map { "\(JSONEscapes.plain.quoted($0.name)):\($0.json)" }
        return "{\(parts.joined(separator: ","))}"
    }
}
