import Basics

/// The commands that read, write and remove keys and directories of API v2.
enum V2Keys {
    static let commands = [
        get, list, set, make, update, makeDirectory, setDirectory, updateDirectory, remove,
        removeDirectory,
    ]

    static let recursive = Option(
        "recursive",
        .boolean,
        "Include all keys under the directory.",
        others: ["r"]
    )
    private static let ttl = Option("ttl", .integer, "Time to live, in seconds.")
    private static let sort = Option("sort", .boolean, "Sort by key.")
    private static let quorum = Option(
        "quorum",
        .boolean,
        "Read through the quorum (linearizable).",
        others: ["q"]
    )
    private static let slash = Option("p", .boolean, "Append a slash to directory names.")
    private static let inOrder = Option(
        "in-order",
        .boolean,
        "Create an in-order key in the directory KEY."
    )
    private static let directory = Option("dir", .boolean, "Also remove an empty directory.")
    private static let (swapValue, swapIndex) = conditions("swap-with")
    private static let (withValue, withIndex) = conditions("with")

    private static let get = Command(
        name: "get",
        operands: "KEY",
        summary: "Print a key's value",
        example: "--api-version 2 get /greeting",
        options: [sort, quorum]
    ) { invocation in
        let (printer, reply) = (
            try V2Printer(invocation), try await read(key(invocation), invocation)
        )
        let node = reply.json["node"]
        guard !node["dir"].isTrue else {
            throw Failure(bare: "\(node["key"].text): is a directory")
        }
        printer.show(reply)
    }

    private static let list = Command(
        name: "ls",
        operands: "[KEY]",
        summary: "List a directory",
        example: "ls --recursive /",
        options: [sort, recursive, slash, quorum]
    ) { invocation in
        let printer = try V2Printer(invocation)
        let reply = try await read(invocation.operands.first ?? [], invocation)
        guard printer.isSimple else { return printer.show(reply) }
        let (top, mark) = (reply.json["node"], invocation.isOn(slash) ? "/" : "")
        var lines = Lines(isHex: false)
        func add(_ node: JSONText) {
            lines.add(node["key"].text + (node["dir"].isTrue ? mark : ""))
            for child in node["nodes"].items { add(child) }
        }
        for node in top["dir"].isTrue ? top["nodes"].items : [top] { add(node) }
        Console.write(lines.bytes)
    }

    private static let set = writing(
        "set",
        "Write a key",
        exists: nil,
        more: [swapValue, swapIndex]
    )
    private static let make = writing(
        "mk",
        "Create a key that does not exist",
        exists: false,
        more: [inOrder]
    )
    private static let update = writing("update", "Update an existing key", exists: true)
    private static let makeDirectory = writing("mkdir", "Create a directory", exists: false)
    private static let setDirectory = writing(
        "setdir",
        "Create a directory, replacing a key of that name",
        exists: nil
    )
    private static let updateDirectory = writing(
        "updatedir",
        "Update a directory's TTL",
        exists: true
    )

    private static let remove = Command(
        name: "rm",
        operands: "KEY",
        summary: "Remove a key, or a directory",
        example: "rm --recursive /config",
        options: [directory, recursive, withValue, withIndex]
    ) {
        try await delete(
            $0,
            [
                $0.field("dir", directory), $0.field("recursive", recursive),
                $0.field("prevValue", withValue), $0.field("prevIndex", withIndex),
            ]
        )
    }

    private static let removeDirectory = Command(
        name: "rmdir",
        operands: "KEY",
        summary: "Remove an empty directory, or a key",
        example: "rmdir /config"
    ) { try await delete($0, [("dir", Array("true".utf8))]) }

    static func key(_ invocation: Invocation) throws(Failure) -> [UInt8] {
        guard let key = invocation.operands.first else { throw Failure(v2: "key required", .usage) }
        return key
    }

    /// A command that writes a key, or a directory if its name says so, and that wants it there or not.
    private static func writing(
        _ name: String,
        _ summary: String,
        exists: Bool?,
        more: [Option] = []
    ) -> Command {
        let isDirectory = name.hasSuffix("dir")
        return Command(
            name: name,
            operands: isDirectory ? "KEY" : "KEY [VALUE]",
            summary: summary,
            details: isDirectory ? "" : "Without VALUE, the value is read from standard input.",
            example: "\(name) \(isDirectory ? "/config" : "/greeting hello") --ttl 60",
            options: [self.ttl] + more
        ) { invocation in
            let (key, printer) = (try key(invocation), try V2Printer(invocation))
            var value: [UInt8]?
            if !isDirectory {
                value = try invocation.operands.dropFirst().first ?? Console.readAll()
                guard invocation.operands.count > 1 || value != [] else {
                    throw Failure(v2: "value required", .usage)
                }
            }
            let isNumbered = invocation.isOn(inOrder)
            let reply = try await V2Client(invocation).key(
                isNumbered ? "POST" : "PUT",
                key,
                query: [
                    ("dir", isDirectory ? Array("true".utf8) : nil),
                    ("prevExist", isNumbered ? nil : exists.map { Array("\($0)".utf8) }),
                    invocation.field("prevValue", swapValue),
                    invocation.field("prevIndex", swapIndex),
                ],
                form: [("value", value), invocation.field("ttl", ttl)]
            )
            if !isDirectory || !printer.isSimple { printer.show(reply) }
        }
    }

    private static func read(
        _ key: [UInt8],
        _ invocation: Invocation
    ) async throws -> V2Client.Reply {
        let query = [("recursive", self.recursive), ("sorted", self.sort), ("quorum", self.quorum)]
        return try await V2Client(invocation).key("GET", key, query: query.map(invocation.field))
    }

    private static func delete(_ invocation: Invocation, _ query: [V2Client.Field]) async throws {
        let (key, printer) = (try self.key(invocation), try V2Printer(invocation))
        let reply = try await V2Client(invocation).key("DELETE", key, query: query)
        if !reply.json["node"]["dir"].isTrue || !printer.isSimple { printer.show(reply) }
    }

    private static func conditions(_ name: String) -> (Option, Option) {
        (
            Option("\(name)-value", .text("VALUE"), "Require this current value."),
            Option("\(name)-index", .integer, "Require this modification index.")
        )
    }
}
