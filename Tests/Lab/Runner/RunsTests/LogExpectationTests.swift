import Foundation
import Platform
import RunSets
import Runs
import TestSupport
import Testing

/// The expectations `forbiddenLogs` and `requiredLogs`.
@Suite struct LogExpectationTests {
    /// The system of `tern init --system`, whose members first run a command.
    private func shell(
        expecting keys: String,
        after command: String = "echo 'a 100% sound start'"
    ) async throws -> Shell {
        let shell = try Shell(
            experiment:
                "rate: 20\nclients: 2\nclientTimeout: 5s\nduration: 2s\nexpectations: {\(keys)}",
            cluster: "./system.yaml"
        )
        let file = try await shell.succeed("init", "--system").output
        let service =
            "    - {name: side, members: 1, command: [sh, start.sh], ready: {output: ready}}\n"
        try shell.write(
            file.replacing("\n  client:", with: "\n\(service)  client:"),
            to: "system.yaml"
        )
        try shell.write("\(command); echo ready; exec sleep 600", to: "start.sh")
        return shell
    }

    private func words(of result: ToolResult) -> String {
        (result.output + result.errors).replacing(/\s+/, with: " ")
    }

    @Test(arguments: [
        ("forbiddenLogs: [assertion], requiredLogs: [{pattern: '^tick \\d+$'}]", 0, "Holds"),
        ("forbiddenLogs: ['100% sound']", 1, "side1 logged \"100% sound\""),
        ("forbiddenLogs: [{pattern: 'x|a .* start'}]", 1, "logged a match of \"x|a .* start\""),
        ("requiredLogs: [tick, snapshot]", 2, "No member was seen to log \"snapshot\","),
        ("requiredLogs: [sound]", 2, "to log \"sound\" after the load began"),
    ])
    func `a run and its history are judged by the lines`(
        _ keys: String,
        _ status: Int,
        _ text: String
    ) async throws {
        let ticks = "(for i in $(seq 300); do echo tick $i; sleep 0.2; done) & true"
        let start = #"printf 'a 100%% \033[1msound\033[0m start\n'"#
        let shell = try await self.shell(expecting: keys, after: "\(start); \(ticks)")
        for command in ["run try.yaml --out run", "check run/history.jsonl"] {
            let result = try await shell.ternWithoutRoot(command)
            #expect(
                result.status == status && self.words(of: result).contains(text),
                "\(self.words(of: result))"
            )
        }
    }

    @Test(arguments: [
        ("(0+)+$", "printf '%060d!\\n' 0", "too much time or memory"),
        ("^0.*1$", "printf %01200000d 0; sleep 1; echo 1", "longer than 1 MiB"),
    ])
    func `a pattern that cannot be matched with a line is undecided`(
        _ pattern: String,
        _ command: String,
        _ cause: String
    ) async throws {
        let keys = "forbiddenLogs: [{pattern: '\(pattern)'}]"
        let shell = try await self.shell(expecting: keys, after: command)
        let result = try await shell.ternWithoutRoot("run try.yaml --out run")
        #expect(result.status == 2 && self.words(of: result).contains(cause), "\(result.output)")
    }

    @Test(arguments: [
        "\u{1B}[1;31mERROR\u{1B}[0m raft: x", "\u{1B}[38:5:1mERROR\u{1B}(B\u{1B}[m raft: x",
        "ERROR \u{1B}]8;;file:///a\u{1B}\\raft\u{1B}]8;;\u{07}: x", "\u{1B}[\nERROR raft: x",
        "\u{1B}]0;\nERROR raft: x",
    ])
    func `escape sequences hide nothing`(_ text: String) {
        var lines = LogLines(Data("\(text)\n".utf8))
        #expect(lines.excerpt(around: "ERROR raft:") == "ERROR raft: x")
        let strings = lines.strings
        #expect(strings.last == "ERROR raft: x")
    }

    @Test func `a pattern is still searched after a line that is too long`() async throws {
        let shell = try await self.shell(
            expecting: "forbiddenLogs: [{pattern: '^broken$'}]",
            after: "printf %01200000d 0; sleep 1; echo 1; echo broken"
        )
        let result = try await shell.ternWithoutRoot("run try.yaml --out run")
        #expect(result.status == 1, "\(self.words(of: result))")
    }

    @Test func `a text may ask for a colour`() {
        #expect(LogLines(Data("a \u{1B}[31mb\n".utf8)).excerpt(around: "\u{1B}[31m") != nil)
    }

    @Test func `each forbidden text is a symptom of its own`() async throws {
        let shell = try await self.shell(expecting: "forbiddenLogs: [sound, start, absent]")
        _ = try await shell.ternWithoutRoot("run try.yaml --out run")
        #expect(
            try Symptom.all(ofRun: shell.path("run")).map(\.name) == [
                "logged \"sound\"", "logged \"start\"",
            ]
        )
    }

    @Test func `a crash and its own forbidden line are one symptom`() async throws {
        let shell = try await self.shell(
            expecting: "forbiddenLogs: [FATAL]",
            after: "echo ready; sleep 1.5; echo 'FATAL: bad index'; kill -ABRT $$"
        )
        _ = try await shell.ternWithoutRoot("run try.yaml --out run")
        let names = try Symptom.all(ofRun: shell.path("run")).map(\.name)
        #expect(names == ["crash: FATAL: bad index"])
    }

    @Test(arguments: [
        ("--launcher systemd", "own launcher"),
        ("--flag log-outputs=/dev/null", "log-outputs of n1"),
    ])
    func `no text can be forbidden where lines may be missing`(
        _ option: String,
        _ cause: String
    ) async throws {
        let shell = try Shell(
            experiment: "expectations: {forbiddenLogs: [panic]}",
            cluster: "three"
        )
        let result = try await shell.ternWithoutRoot(
            "run try.yaml --store tern --dry-run \(option)"
        )
        #expect(result.status == 64 && self.words(of: result).contains(cause), "\(result.errors)")
    }

    @Test func `a line counts although its log has been rotated away`() async throws {
        let flood =
            "for i in 1 2 3 4 5; do yes \"$(printf %0999d 0)\" | head -c 8000000; sleep 0.5; done"
        let shell = try await self.shell(
            expecting: "forbiddenLogs: [broken]",
            after: "echo broken; sleep 1; \(flood)"
        )
        let result = try await shell.ternWithoutRoot("run try.yaml --out run")
        #expect(result.status == 1, "\(self.words(of: result))")
        for name in ["side1.log", "side1.log.1"] {
            #expect(
                try !Files.read(shell.path("run/logs/\(name)"), bytesMax: 1 << 25).contains(
                    UInt8(ascii: "b")
                )
            )
        }
    }

    @Test func `a follower follows one rotation, and admits that two may hide lines`() throws {
        let directory = try TemporaryDirectory()
        defer { withExtendedLifetime(directory) {} }
        let path = "\(directory.path)/log"
        func rotate(to text: String) throws {
            rename(path, "\(path).1")
            try Files.writeAtomically(text.utf8, to: path)
        }
        var follower = LogFollower(path: path)
        try rotate(to: "one\ntw")
        #expect(follower.lines(isFinal: false) == Data("one\n".utf8))
        try rotate(to: "o\n")
        #expect(follower.lines(isFinal: false) == Data("two\n".utf8) && !follower.isIncomplete)
        try rotate(to: "three\n")
        try rotate(to: "four")
        #expect(follower.lines(isFinal: true) == Data("three\nfour".utf8) && follower.isIncomplete)
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `a run of a search holds without a required text, but the search does not`()
        async throws
    {
        let shell = try await self.shell(expecting: "requiredLogs: [never]")
        let result = try await BuiltTool.run(
            BuiltTool.path("tern"),
            ["explore", "try.yaml", "--seeds", "1..1"],
            environment: shell.environment,
            directory: shell.scratch.path,
            limit: .seconds(300)
        )
        let words = self.words(of: result)
        #expect(result.status == 2 && words.contains("seed 1: holds"), "\(words)")
        #expect(words.contains("No run logged \"never\"."))
    }
}
