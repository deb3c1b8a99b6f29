import Basics
import EtcdAPI
import EtcdClient
import GRPCTransport
import Platform
import StoreBasics

extension Command {
    static let watch = Command(
        name: "watch",
        operands: "[KEY [RANGE_END]] [-- COMMAND...]",
        summary: "Watch keys and print their changes",
        details: """
            COMMAND runs for each change, with ETCD_WATCH_REVISION, ETCD_WATCH_EVENT_TYPE, \
            ETCD_WATCH_KEY and ETCD_WATCH_VALUE set. The keys can also be given in \
            ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END. With -i, each input line is \
            another watch, or the word progress. If its member fails, a watch resumes at \
            another.
            """,
        example: "watch --prefix config/ -- systemctl reload app",
        options: [KeySpan.prefix, Watch.revision, .previous, Watch.progress, .interactive]
    ) { invocation in
        let single = invocation.isOn(.interactive) ? nil : try Watch(invocation)
        let printer = try Printer(invocation)
        var connection = try Connection(invocation)
        // A member that is cut off would stay silent for ever.
        connection.options.requireLeader = true
        let client = try await connection.client()
        guard let single else {
            return try await Watch.converse(client, printer, invocation.program)
        }
        if let stream = try await single.open(at: client) {
            let notice = "watching API v3; to watch the v2 key of that name, set ETCDCTL_API=2"
            await V2Glance(invocation, connection).value(of: single.request.key, notice: notice)
            try await single.follow(stream, printer)
        }
        throw Failure("watch is canceled by the server", .interrupted)
    }
}

private struct Watch: Sendable {
    static let revision = Option("rev", .integer, "Start at this revision.")
    static let progress = Option(
        "progress-notify",
        .boolean,
        "Request periodic progress notifications."
    )

    let request: WatchCreateRequest
    /// What is run for each change; empty for nothing.
    let command: [String]

    init(_ invocation: Invocation) throws(Failure) {
        var operands = Array(invocation.operands.prefix(invocation.separator ?? .max))
        self.command = invocation.operands.dropFirst(operands.count).map(\.text)
        guard invocation.separator == nil || !self.command.isEmpty else {
            throw .usage("bad number of arguments (found separator --, but no commands)")
        }
        let (key, end) = (
            Environment.get("ETCDCTL_WATCH_KEY"), Environment.get("ETCDCTL_WATCH_RANGE_END")
        )
        if key == nil, let end {
            throw .usage(
                "ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=\(GoValue.quoted(end))"
            )
        }
        if operands.isEmpty { operands = [key, end].compactMap { $0.map { Array($0.utf8) } } }
        guard !operands.isEmpty else { throw .usage("bad number of arguments") }
        guard operands.count != 2 || !invocation.isOn(KeySpan.prefix) else {
            throw .usage("`range_end` and `--prefix` are mutually exclusive")
        }
        // Of more than two operands etcdctl watches the first.
        let keys = try KeySpan(operands.prefix(operands.count == 2 ? 2 : 1), invocation)
        self.request = WatchCreateRequest(
            key: keys.key,
            rangeEnd: keys.end,
            startRevision: invocation.integer(Self.revision),
            progressNotify: invocation.isOn(Self.progress),
            prevKV: invocation.isOn(.previous)
        )
    }

    /// Nil for a line that is no watch, which is said.
    private init?(typed line: [UInt8], in program: Program) {
        do {
            try self.init(TypedLine.read(line, as: [.watch], in: program))
        } catch {
            Console.note(
                "Invalid command \(line.text) (expected watch KEY or progress; \(error))"
            )
            return nil
        }
    }

    /// Opens a watch for each line of the input.
    static func converse(_ client: EtcdClient, _ printer: Printer, _ program: Program) async throws
    {
        var streams: [WatchStream] = []
        while let line = try Console.readLine() {
            if line.text.trimmed == "progress" {
                // One that has ended has said so.
                for stream in streams { try? await stream.requestProgress() }
                continue
            }
            guard let watch = Self(typed: line, in: program),
                let stream = try await watch.open(at: client)
            else { continue }
            streams.append(stream)
            // Detached, since this thread waits for the input.
            Task.detached {
                do { try await watch.follow(stream, printer) } catch { Failure(error).end() }
            }
        }
        throw Failure("error reading watch request line: EOF", .invalidInput)
    }

    /// Nil when the member refuses it, which is said.
    func open(at client: EtcdClient) async throws -> WatchStream? {
        do {
            return try await client.watch(self.request)
        } catch {
            guard error.code == .invalidArgument else { throw error }
            Console.note("watch was canceled (\(error.message))")
            return nil
        }
    }

    /// Prints what it sees, until the member ends it.
    func follow(_ stream: WatchStream, _ printer: Printer) async throws {
        while let response = try await stream.next() {
            if response.canceled {
                let isCompacted = response.compactRevision != 0
                let reason = isCompacted ? EtcdError.compacted.message : response.cancelReason
                Console.note("watch was canceled (\(reason))")
            } else if response.events.isEmpty, let revision = response.header?.revision,
                revision != 0
            {
                Console.print("progress notify: \(revision)")
            }
            try printer.show(Self.answer(response))
            guard !self.command.isEmpty else { continue }
            for event in response.events { try await self.run(for: event, in: response) }
        }
    }

    private func run(for event: Event, in response: WatchResponse) async throws {
        let exit = try await Subprocess.run(
            self.command,
            adding: [
                "ETCD_WATCH_REVISION": "\(response.header?.revision ?? 0)",
                "ETCD_WATCH_EVENT_TYPE": GoValue.quoted(Self.name(of: event)),
                "ETCD_WATCH_KEY": GoValue.quoted(event.kv?.key ?? []),
                "ETCD_WATCH_VALUE": GoValue.quoted(event.kv?.value ?? []),
            ]
        )
        guard exit != .exited(0) else { return }
        throw Failure(
            "command \(self.command.map(GoValue.quoted).joined(separator: " ")) error (\(exit))"
        )
    }

    private static func name(of event: Event) -> String { event.type == .delete ? "DELETE" : "PUT" }

    private static func answer(_ response: WatchResponse) -> Answer {
        Answer { lines in
            for event in response.events {
                lines.add(self.name(of: event))
                lines.add(event.prevKV)
                lines.add(event.kv)
            }
        } fields: { lines in
            lines.fields(response.header)
            for event in response.events {
                lines.field("Type", self.name(of: event))
                lines.fields(event.prevKV, prefix: "Prev")
                lines.fields(event.kv)
            }
        } json: {
            $0.object {
                $0.message(response.header ?? ResponseHeader(), .responseHeader, as: "Header")
                $0.array("Events", of: response.events) { $0.message($1, .event) }
                $0.member("CompactRevision", response.compactRevision)
                $0.member("Canceled", response.canceled)
                $0.member("Created", response.created)
            }
        } protobuf: {
            var shown = response
            (shown.watchID, shown.cancelReason) = (0, "")
            return shown.encode()
        }
    }
}
