import Foundation

// The load behind scripts/bench-store, which starts the clusters and prints the table.
//
//     tern-bench-store load KIND ENDPOINTS CLIENTS SECONDS KEYS PIDS [BYTES]   a `LoadKind`
//     tern-bench-store fill ENDPOINTS FIRST COUNT BYTES BATCH [STEP]           writes keys, BATCH a transaction
//     tern-bench-store await ENDPOINT                                          until a linearizable read succeeds
//
// ENDPOINTS is a list of host:port; PIDS a list of the servers' processes, whose processor time is
// added up. What is measured is printed as JSON. `--tls CA,CERTIFICATE,KEY` may stand before each.
// Before its JSON, `load` prints the lines `begin` and `end` when it starts and stops counting.

/// The name of a key by its number; all are of one length.
func keyName(_ number: Int) -> [UInt8] {
    let digits = String(number)
    return Array(("key" + String(repeating: "0", count: max(0, 9 - digits.count)) + digits).utf8)
}

func list(_ text: String) -> [String] { text.split(separator: ",").map(String.init) }

func fail(_ message: String, status: Int32) -> Never {
    FileHandle.standardError.write(Data("tern-bench-store: \(message)\n".utf8))
    exit(status)
}

let words = Array(CommandLine.arguments.dropFirst())
let isSecure = words.count > 1 && words[0] == "--tls"
let arguments = Array(words.dropFirst(isSecure ? 2 : 0))

/// The size of a load's small values; by default as in the tables of etcd's own documentation.
let valueBytes = arguments.count == 8 ? Int(arguments[7]) ?? -1 : 256

do {
    let dialler = try Dialler(tls: isSecure ? list(words[1]) : [])
    switch (arguments.first, arguments.count) {
    case ("load", 7...8):
        guard let kind = LoadKind(rawValue: arguments[1]),
            let clients = Int(arguments[3]), let seconds = Double(arguments[4]),
            let keys = Int(arguments[5])
        else { fail("load takes a kind, endpoints, clients, seconds, keys and pids", status: 64) }
        guard valueBytes >= 0 else { fail("the value size must be a number of bytes", status: 64) }
        let connections = try await Connections.open(list(arguments[2]), clients: clients, dialler)
        let workload = try await kind.workload(connections, clients: clients, keys: keys)
        // The clients of `events` are the watchers of one writer.
        let writers = kind == .events ? 1 : clients
        let load = Load(workload, kind.pacing, clients: writers, keys: keys, on: connections.loop)
        let measured = try await load.run(
            seconds: seconds,
            processes: list(arguments[6]).compactMap { Int32($0) }
        )
        print(measured.json)
    case ("fill", 6...7):
        guard let first = Int(arguments[2]), let count = Int(arguments[3]),
            let bytes = Int(arguments[4]), let batch = Int(arguments[5]), bytes >= 0, batch > 0,
            let step = arguments.count == 7 ? Int(arguments[6]) : 1, step > 0
        else {
            fail(
                "fill takes endpoints, first key, count, value size, batch size and step",
                status: 64
            )
        }
        let connections = try await Connections.open(list(arguments[1]), clients: 30, dialler)
        try await Filling(
            connections,
            first: first,
            count: count,
            bytes: bytes,
            batch: batch,
            step: step
        ).run()
    case ("await", 2):
        print(try await FirstRead(arguments[1], dialler).succeeded())
    default:
        fail("the first lines of Benchmarks/Store/main.swift say what it takes", status: 64)
    }
} catch {
    fail("\(error)", status: 3)
}
