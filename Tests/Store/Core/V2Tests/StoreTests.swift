import Basics
import Testing
import V2

/// What `scripts/differential` cannot ask of the store: snapshots' text, limits, and times to the nanosecond.
@Suite struct StoreTests {
    private static let now = 1_800_000_000 * V2Time.second

    private func set(_ key: String, _ value: String = "v", ttl: Int64? = nil) -> V2Command {
        var command = V2Command(.put, V2Path.keys.appending(key), Array(value.utf8))
        (command.time, command.expiry) = (Self.now, ttl.map { Self.now + $0 * V2Time.second })
        return command
    }

    private func text(_ bytes: [UInt8]?) -> String { String(decoding: bytes ?? [], as: UTF8.self) }

    @Test(arguments: [
        (Int64(0), "1970-01-01T00:00:00Z"), (-1, "1969-12-31T23:59:59.999999999Z"),
        (1_709_210_096_120_000_000, "2024-02-29T12:34:56.12Z"),
        (1_735_689_600_000_000_000, "2025-01-01T00:00:00Z"),
        (.max, "2262-04-11T23:47:16.854775807Z"), (.min, "1677-09-21T00:12:43.145224192Z"),
    ])
    func `a moment is written as Go writes it, and read again`(moment: Int64, text: String) throws {
        #expect(V2Time.text(moment) == text)
        let dump = #"{"Root":{"Children":{"k":{"ExpireTime":"\#(text)"}}}}"#
        #expect(try V2Store(dump: Array(dump.utf8)).nextExpiry == moment)
    }

    @Test func `etcd's text is read with its local time, and its ring from where that begins`()
        throws
    {
        let events = [9, 7, 8].map {
            #"{"action":"set","node":{"key":"/1/k","modifiedIndex":\#($0)}}"#
        }
        let dump = #"""
            {"Root":{"Children":{"1":{"Children":{"k":{"Value":"v","Children":null,
            "ExpireTime":"1970-01-01T02:30:01.5+02:30"}}}}},"New":[{"a":[[],{}]},1],"CurrentIndex":9,
            "WatcherHub":{"EventHistory":{"Queue":{"Events":[\#(events.joined(separator: ",")),null]}}}}
            """#
        let store = try V2Store(dump: Array(dump.utf8))
        #expect(store.nextExpiry == 1_500_000_000 && store.hasContent && !store.isUntouched)
        let watch = V2Watch(.keys, isRecursive: true, since: 8)
        #expect(try store.events(for: watch).map(\.index) == [8, 9])
    }

    @Test(arguments: [
        #"{"Root":{"Children":{"1":{"Children":null}}}}"#, #"{"Root":{"Children":{"a/b":{}}}}"#,
        #"{"Root":{"Children":{"..":{}}}}"#, #"{"Root":{"Children":{"k":{"ExpireTime":"soon"}}}}"#,
        #"{"Root":{"Children":{"k":{"Children":{"l":{}}},"k":{}}}}"#,
        #"{"x":"# + String(repeating: "[", count: 20_000),
    ])
    func `a text that is no tree is refused`(dump: String) {
        #expect(throws: JSONError.self) { try V2Store(dump: Array(dump.utf8)) }
    }

    @Test func `a dump in pieces is of the store as it was, and is read as that`() throws {
        var store = V2Store()
        for key in ["a/b/c", "a/_h", "\u{e9}", "e\u{301}", "t"] {
            _ = try store.apply(self.set(key, "<\n\u{2028}\(key)", ttl: key == "t" ? 5 : nil))
        }
        _ = try store.apply(V2Command(.delete, V2Path("/1/a/b/c")))
        var (dump, steps) = (V2Dump(store), 0)
        let whole = store.dump()
        var made: [UInt8]?
        while made == nil {
            steps += 1
            _ = try store.apply(self.set("a/later\(steps)"))
            made = dump.step(bytes: 200)
        }
        #expect(steps > 5 && made == whole)
        let read = try V2Store(dump: whole)
        #expect(self.text(read.dump()) == self.text(whole))
        #expect(read.children(of: .keys).count == 4 && read.bytes > whole.count / 10)
    }

    @Test func `a key that is a thousand names deep is listed, dumped and deleted`() throws {
        var store = V2Store()
        let empty = store.bytes
        _ = try store.apply(self.set(String(repeating: "/d", count: 1_000)))
        #expect(store.get(.keys, isRecursive: true, at: 0, bytesMax: 1_000) == nil)
        #expect(store.get(.keys, isRecursive: true, at: 0)?.status == 200)
        store = try V2Store(dump: store.dump())
        var deletion = V2Command(.delete, V2Path("/1/d"))
        deletion.isRecursive = true
        _ = try store.apply(deletion)
        #expect(store.bytes == empty && !store.hasContent)
    }

    @Test func `keys expire in the order of their last TTLs, however often they were given one`()
        throws
    {
        var store = V2Store()
        for round in Int64(0)..<100 {
            for (key, ttl) in [("b", 200 - round), ("a", 2 + round), ("never", 50)] {
                _ = try store.apply(self.set(key, ttl: ttl))
            }
        }
        _ = try store.apply(self.set("never"))
        let end = Self.now + 101 * V2Time.second
        #expect(store.expire(at: end - 1).isEmpty && store.nextExpiry == end)
        let lines = store.expire(at: end).map { self.text($0.event.line(at: end)) }
        #expect(lines.map { $0.prefix(37).suffix(4) } == [#""/a""#, #""/b""#])
        #expect(store.nextExpiry == nil && store.children(of: .keys).count == 1)
    }

    @Test func `large values shorten the history`() throws {
        var store = V2Store()
        // Each of these bytes is six in JSON.
        let value = String(repeating: "<", count: 1 << 20)
        for _ in 0..<4 { _ = try store.apply(self.set("k", value)) }
        let error = #expect(throws: V2Error.self) {
            try store.events(for: V2Watch(.keys, isRecursive: true, since: 1))
        }
        #expect(error?.cause == "the requested history has been cleared [3/1]")
    }

    @Test(.timeLimit(.minutes(1)), arguments: [("/d/e", 404), ("/d/k", 400)])
    func `a deep path is followed no further than the tree goes`(end: String, status: Int) throws {
        var store = V2Store()
        _ = try store.apply(self.set("d/k"))
        let path = V2Path.keys.appending(end + String(repeating: "/a", count: 40_000))
        let error = #expect(throws: V2Error.self) { try store.apply(V2Command(.delete, path)) }
        #expect(error?.cause == "/1" + end)
        #expect(store.get(path, isRecursive: false, at: Self.now)?.status == status)
    }

    @Test func `a store is as untouched as one that is read from its snapshot`() throws {
        var store = V2Store()
        _ = try store.apply(self.set("k"))
        _ = try store.apply(V2Command(.delete, V2Path("/1/k")))
        for (count, isUntouched) in [(999, false), (1, true)] {
            for _ in 0..<count { _ = try store.apply(V2Command(.put, V2Path("/0/version"))) }
            #expect(store.isUntouched == isUntouched)
            #expect(try V2Store(dump: store.dump()).isUntouched == isUntouched)
        }
    }

    @Test func `a value that has left the history is let go`() throws {
        var (store, value) = (V2Store(), [UInt8](repeating: 0x78, count: 100))
        _ = try store.apply(V2Command(.put, V2Path("/1/k"), value))
        // The next event has it too, as the value before.
        for _ in 0...1_000 { _ = try store.apply(self.set("k")) }
        // An array moves when it is changed while somebody else holds it.
        let place = value.withUnsafeBytes { Int(bitPattern: $0.baseAddress) }
        value[0] = 0
        #expect(value.withUnsafeBytes { Int(bitPattern: $0.baseAddress) } == place)
        #expect(store.index == 1_002)
    }
}
