import NIOHTTP1
import ReplicaCore
import V2

/// What a request below `/v2/keys` asks for.
struct V2KeyRequest {
    enum Wish {
        case read(isQuorum: Bool)
        case watch(since: UInt64, isStream: Bool)
        case write(V2Command)
    }

    let path: V2Path
    let isRecursive: Bool
    let wish: Wish
    let access: V2Access

    /// Each directory on the way has its whole path in a snapshot, whose text nests by two for each.
    private static let depthMax = 128

    /// Reads the fields in etcd's order, which decides the error where several are wrong.
    init(_ method: HTTPMethod, key: [UInt8], _ form: V2Form, at now: Int64) throws(V2Error) {
        self.path = V2Path.keys.appending(V2Text.mended(key))
        var command = V2Command(.put, self.path, form["value"] ?? [])
        command.hasFinalSlash = key.last == UInt8(ascii: "/")
        command.prevIndex = try form.number("prevIndex", or: .indexNotNumber)
        let since = try form.number("waitIndex", or: .indexNotNumber)
        self.isRecursive = try form.boolean("recursive") ?? false
        _ = try form.boolean("sorted")
        let waits = try form.boolean("wait") ?? false
        command.isDirectory = try form.boolean("dir") ?? false
        let isQuorum = try form.boolean("quorum") ?? false
        let isStream = try form.boolean("stream") ?? false
        guard !waits || method == .GET else {
            throw V2Error(.invalidField, "\"wait\" can only be used with GET requests")
        }
        guard form["prevValue"] != [] else {
            throw V2Error(.prevValueRequired, "\"prevValue\" cannot be empty")
        }
        command.prevValue = form["prevValue"] ?? []
        command.isTerse = try form.boolean("noValueOnSuccess") ?? false
        try Self.readLife(form, at: now, into: &command)
        guard let kind = V2Command.Method(rawValue: method.rawValue) else {
            self.wish =
                waits && !isQuorum
                ? .watch(since: since, isStream: isStream) : .read(isQuorum: isQuorum)
            self.access = V2Access(
                self.path,
                hasFinalSlash: command.hasFinalSlash,
                writes: false,
                isRecursive: self.isRecursive
            )
            return
        }
        guard kind == .delete || self.path.depth <= Self.depthMax + 1 else {
            throw V2Error(.invalidField, "a key has at most \(Self.depthMax) path components")
        }
        (command.method, command.isRecursive, command.time) = (kind, self.isRecursive, now)
        self.wish = .write(command)
        self.access = V2Access(command)
    }

    private static func readLife(
        _ form: V2Form,
        at now: Int64,
        into command: inout V2Command
    ) throws(V2Error) {
        if form["ttl"]?.isEmpty == false {
            // In etcd a TTL that ends after 2262 wraps round, and may be over at once.
            let span = Int128(try form.number("ttl", or: .ttlNotNumber)) * Int128(V2Time.second)
            command.expiry = Int64(clamping: Int128(now) + span)
        }
        command.prevExist = try form.boolean("prevExist", isQuoted: false)
        command.isRefresh = try form.boolean("refresh", isQuoted: false) ?? false
        guard command.isRefresh else { return }
        guard command.value.isEmpty else {
            throw V2Error(.refreshValue, "A value was provided on a refresh")
        }
        guard command.expiry != nil else { throw V2Error(.refreshWithoutTTL, "No TTL value set") }
    }
}
