import Foundation
import TestSupport
import Testing

@Suite struct `tern check` {
    private func check(
        _ lines: [String],
        format: String,
        options: [String] = []
    ) async throws -> ToolResult {
        let directory = try TemporaryDirectory()
        let file = "\(directory.path)/history"
        try Data(lines.map { $0 + "\n" }.joined().utf8).write(to: URL(fileURLWithPath: file))
        return try await BuiltTool.tern(["check", file, "--format", format] + options)
    }

    private func jepsen(_ lines: [String]) async throws -> ToolResult {
        try await self.check(lines.map { "INFO  jepsen.util - " + $0 }, format: "jepsen")
    }

    private static let write = ["0\t:invoke\t:write\t1", "0\t:ok\t:write\t1"]

    @Test func `searches a Jepsen log and ends with the verdict's status`() async throws {
        let legal = try await self.jepsen(
            Self.write + ["1\t:invoke\t:read\tnil", "1\t:ok\t:read\t1"]
        )
        #expect(legal.status == 0)
        #expect(legal.output.contains("linearizable"))
        let stale = try await self.jepsen(
            Self.write + ["1\t:invoke\t:read\tnil", "1\t:ok\t:read\tnil"]
        )
        #expect(stale.status == 1)
        #expect(stale.output.contains("line 3"))
    }

    @Test func `a history that is invalid only by its times is unknown`() async throws {
        let lines = [
            "{:process 0, :type :invoke, :f :write, :value 1, :time 10}",
            "{:process 0, :type :ok, :f :write, :value 1, :time 11}",
            "{:process 0, :type :invoke, :f :read, :value nil, :time 90}",
            "{:process 0, :type :ok, :f :read, :value 1, :time 91}",
            "{:process 1, :type :invoke, :f :write, :value 2, :time 30}",
            "{:process 1, :type :ok, :f :write, :value 2, :time 31}",
        ]
        let result = try await self.check(lines, format: "jepsen")
        #expect(result.status == 2 && result.output.contains("contradict"), "\(result.output)")
    }

    @Test func `a log that Windows saved again has the same verdict`() async throws {
        let lines = Self.write + ["1\t:invoke\t:read\tnil", "1\t:ok\t:read\t1"]
        let text = "\u{FEFF}" + lines.map { "INFO  jepsen.util - \($0)\r\n" }.joined()
        let directory = try TemporaryDirectory()
        let file = "\(directory.path)/history.log"
        let wide = text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
        try Data(wide).write(to: URL(fileURLWithPath: file))
        let result = try await BuiltTool.tern(["check", file, "--format", "jepsen"])
        #expect(result.status == 0, "\(result.errors)")
    }

    @Test(arguments: ["\r\n", "\n"])
    func `a log whose tabs became spaces has the same verdict, however its lines end`(
        end: String
    ) async throws {
        let answers = ["nil", "1"]
        for answer in answers {
            let lines = Self.write + ["1\t:invoke\t:read\tnil", "1\t:ok\t:read\t\(answer)"]
            let clean = try await self.jepsen(lines)
            let directory = try TemporaryDirectory()
            let file = "\(directory.path)/history.log"
            let text = lines.map { "INFO  jepsen.util - \($0)\(end)" }.joined()
                .replacingOccurrences(of: "\t", with: "   ")
            try Data(text.utf8).write(to: URL(fileURLWithPath: file))
            let copied = try await BuiltTool.tern(["check", file, "--format", "jepsen"])
            #expect(clean.status == (answer == "1" ? 0 : 1))
            #expect(copied.status == clean.status && copied.output == clean.output)
        }
    }

    @Test(arguments: [
        ([String](), 1), (["--isolation", "serializable"], 0), (["--isolation", "typo"], 64),
        (["--initial", "0"], 64), (["--linearizable"], 64),
    ])
    func `holds transactions to the given level`(options: [String], status: Int) async throws {
        let lines = ["[:append 1 2]", "[:r 1 nil]"].map {
            "{:type :invoke :value [\($0)]} {:type :ok :value [\($0)]}"
        }
        let result = try await self.check(lines, format: "jepsen", options: options)
        #expect(Int(result.status) == status)
    }

    @Test func `reads Porcupine's key-value histories`() async throws {
        let lost = try await self.check(
            [
                #"{:process 0, :type :invoke, :f :put, :key "a", :value "x"}"#,
                #"{:process 0, :type :ok, :f :put, :key "a", :value "x"}"#,
                #"{:process 0, :type :invoke, :f :get, :key "a", :value nil}"#,
                #"{:process 0, :type :ok, :f :get, :key "a", :value ""}"#,
            ],
            format: "porcupine-kv"
        )
        #expect(lost.status == 1)
    }

    @Test func `refuses what is no history with its line`() async throws {
        let result = try await self.check(["hello"], format: "porcupine-kv")
        #expect(result.status == 64)
        #expect(result.errors.contains("line 1"))
        let empty = try await self.check(["hello"], format: "jepsen")
        #expect(empty.status == 64)
        #expect(empty.errors.contains("contains no operations"))
    }

    private static let header = #"{"type":"header","version":1}"#
    private static let answered = [
        Self.header,
        #"{"type":"invoke","id":0,"process":0,"time":1,"ops":[{"op":"put","key":"a","value":"1"}]}"#,
        #"{"type":"ok","id":0,"time":2,"revision":2,"term":1,"results":[{}]}"#,
    ]

    @Test(arguments: [
        ([], "is empty"),
        ([#"{"type":"header","version":13}"#], "has format version 13, but only"),
        ([#"{"type":"header"}"#], "is a header without a version"),
    ])
    func `refuses an empty file and a format it does not know`(
        lines: [String],
        sentence: String
    ) async throws {
        let result = try await self.check(lines, format: "tern")
        #expect(result.status == 64)
        #expect(result.errors.contains(sentence))
    }

    @Test func `says of a file that is no history what it lacks, not where it was misread`()
        async throws
    {
        let result = try await self.check(["{", #"  "verdict": "holds","#, "}"], format: "tern")
        #expect(result.status == 64)
        #expect(
            result.errors.contains(
                "is not a valid history: the first line is not a history header. Give"
            ),
            "\(result.errors)"
        )
    }

    @Test func `calls nothing valid that shows nothing`() async throws {
        let empty = try await self.check([Self.header], format: "tern")
        #expect(empty.status == 2)
        #expect(empty.output.hasPrefix("unknown: The history contains no operations"))
        let open = try await self.check(Array(Self.answered.prefix(2)), format: "tern")
        #expect(open.status == 2)
        #expect(open.output.hasPrefix("unknown: No operation in the history succeeded"))
    }

    @Test func `takes a run's directory and says first that the last line was cut`() async throws {
        let directory = try TemporaryDirectory()
        let file = URL(fileURLWithPath: "\(directory.path)/history.jsonl")
        let none = try await BuiltTool.tern(["check", directory.path])
        #expect(none.status == 64)
        #expect(none.errors.contains("is a directory without a history.jsonl"))
        try Data().write(to: URL(fileURLWithPath: "\(directory.path)/set.json"))
        let ofSet = try await BuiltTool.tern(["check", directory.path])
        #expect(ofSet.status == 64 && ofSet.errors.contains("is a set of runs"))
        let text = Self.answered.map { $0 + "\n" }.joined() + #"{"type":"invo"#
        try Data(text.utf8).write(to: file)
        let cut = try await BuiltTool.tern(["check", directory.path])
        #expect(cut.status == 2)
        #expect(cut.output.hasPrefix("valid up to the truncated last line: "))
    }

    @Test func `reads a history that an editor saved with a byte order mark`() async throws {
        let marked = try await self.check(
            ["\u{FEFF}" + Self.answered[0]] + Self.answered.dropFirst(),
            format: "tern"
        )
        #expect(marked.status == 0, "\(marked.errors)")
        #expect(marked.output.hasPrefix("valid: "))
    }
}

@Suite struct `tern report` {
    private static let lines = [
        #"{"type":"header","version":1,"run":"r","expected":"linearizable operations=1"}"#,
        #"{"type":"invoke","id":0,"process":0,"time":1,"ops":[{"op":"put","key":"a","value":"1"}]}"#,
        #"{"type":"ok","id":0,"time":2,"revision":2,"term":1,"results":[{}]}"#,
        #"{"type":"invoke","id":1,"process":1,"time":3,"ops":[{"op":"range","key":"a"}]}"#,
    ]
    private static let answers = [
        #"{"type":"ok","id":1,"time":4,"revision":2,"term":1,"results":[{"kvs":["#
            + #"{"key":"a","value":"1","create":2,"mod":2,"version":1}],"count":1}]}"#,
        #"{"type":"ok","id":1,"time":4,"revision":1,"term":1,"results":[{}]}"#,
    ]

    @Test func `leaves no file in a run's directory that says something else`() async throws {
        let place = try TemporaryDirectory()
        let run = "\(place.path)/.tern/runs/r"
        try FileManager.default.createDirectory(
            atPath: run,
            withIntermediateDirectories: true
        )
        for (answer, word) in zip(Self.answers, ["Holds: ", "Violated: "]) {
            let text = (Self.lines + [answer]).map { $0 + "\n" }.joined()
            try Data(text.utf8).write(to: URL(fileURLWithPath: "\(run)/history.jsonl"))
            let told = try await BuiltTool.tern(["report", "r"], directory: place.path)
            #expect(told.output.hasPrefix(word), "\(told.output)\(told.errors)")
            let sentence = try #require(told.output.split(separator: "\n").first)
            for file in ["verdict.json", "summary.md"] {
                let text = try String(contentsOfFile: "\(run)/\(file)", encoding: .utf8)
                #expect(sentence.split(separator: ". ").allSatisfy { text.contains($0) }, "\(file)")
            }
            let listed = try await BuiltTool.tern(["ls"], directory: place.path)
            #expect(listed.output.contains("  \(word.dropLast(2))  "), "\(listed.output)")
        }
    }
}
