import Basics
import EtcdAPI

/// One line of JSON, as etcdctl writes it or for people.
struct Document {
    private let style: JSONStyle
    var writer: JSONWriter

    static func line(_ style: JSONStyle = .structs, _ body: (inout Document) -> Void) -> [UInt8] {
        var document = Document(
            style: style,
            writer: JSONWriter(escapes: style == .text ? .plain : .go)
        )
        body(&document)
        document.writer.endLine()
        return document.writer.bytes
    }

    mutating func object(_ name: String? = nil, _ body: (inout Document) -> Void) {
        if let name { self.writer.name(name) }
        self.writer.open("{")
        body(&self)
        self.writer.close("}")
    }

    mutating func array<Element>(
        _ name: String? = nil,
        of elements: [Element],
        _ body: (inout Document, Element) -> Void
    ) {
        if let name { self.writer.name(name) }
        self.writer.open("[")
        for element in elements { body(&self, element) }
        self.writer.close("]")
    }

    mutating func message(
        _ message: some WireMessage,
        _ schema: MessageSchema,
        as name: String? = nil
    ) {
        if let name { self.writer.name(name) }
        self.write(message.encode(), schema)
    }

    private mutating func write(_ bytes: [UInt8], _ schema: MessageSchema) {
        do throws(WireError) {
            try schema.write(bytes.span, as: self.style, to: &self.writer)
        } catch {
            preconditionFailure("\(schema.name) does not read what it wrote: \(error)")
        }
    }

    /// The members of a header among those of its response, as the answers about leases have them.
    mutating func members(of header: ResponseHeader?) {
        let header = header ?? ResponseHeader()
        self.member("cluster_id", header.clusterID)
        self.member("member_id", header.memberID)
        self.member("revision", header.revision)
        self.member("raft_term", header.raftTerm)
    }

    /// The responses of several members, each beside its endpoint.
    mutating func responses(
        _ all: [(endpoint: String, value: some WireMessage)],
        _ schema: MessageSchema,
        as name: String
    ) {
        guard !all.isEmpty else { return self.writer.null() }
        self.array(of: all) { list, one in
            list.object {
                $0.member("Endpoint", one.endpoint)
                $0.message(one.value, schema, as: name)
            }
        }
    }

    mutating func stored(_ bytes: [UInt8]) { self.style.write(bytes.span, to: &self.writer) }

    mutating func member(_ name: String, _ text: String) { self.writer.member(name, text) }

    mutating func member(_ name: String, _ number: some BinaryInteger) {
        self.writer.name(name)
        if number < 0 {
            self.writer.int64(Int64(number))
        } else {
            self.writer.uint64(UInt64(number))
        }
    }

    mutating func member(_ name: String, _ value: Bool) {
        self.writer.name(name)
        self.writer.bool(value)
    }

    mutating func null(_ name: String) {
        self.writer.name(name)
        self.writer.null()
    }
}
