import Checkers
import Foundation
import Histories
import TestSupport
import Testing
import Verdicts

@Suite struct JepsenHistoryTests {
    /// The names of the violations, or `unknown`.
    private func findings(_ text: String, isLinearizable: Bool = false) throws -> [String] {
        let history = try JepsenReader.read(Array(text.utf8))
        try #require(!history.operations.isEmpty)
        let outcome = try history.importedVerdict(isLinearizable: isLinearizable).outcome
        return outcome.violations.map(\.name) + outcome.undecided.map { _ in "unknown" }
    }

    private static func call(
        _ function: String,
        _ value: String,
        _ result: String? = nil,
        type: String = "ok"
    ) -> String {
        "{:type :invoke, :process 0, :f :\(function), :value \(value)}\n{:type :\(type), :process 0, :f :\(function), :value \(result ?? value)}\n"
    }

    @Test(arguments: ["fail", "info"])
    func `registers without a response are unknown`(type: String) throws {
        #expect(try self.findings(Self.call("write", "1", type: type)) == ["unknown"])
    }

    @Test(arguments: [
        (["1 []"], 1), (["1 [5]", "1 []"], 0), (["2 []"], 0), (["2 [5]", "1 []"], 1),
    ])
    func `an append is missing if all later reads of its key miss it`(
        reads: [String],
        count: Int
    ) throws {
        let steps = ["[:r 2 []] [:append 1 5]"] + reads.map { "[:r \($0)]" }
        let text = steps.map { Self.call("txn", "[\($0)]") }.joined()
        var history = try JepsenReader.read(Array(text.utf8))
        let json = try history.importedVerdict(level: .serializable).json
        #expect(json.contains("\"missing_appends\":\(count)"))
        history.imported?.hasRealTime = false
        let timeless = try history.importedVerdict().json
        #expect(!timeless.contains("\"strict\"") && !timeless.contains("missing_appends"))
    }

    @Test(arguments: [("nil", [String]()), ("1", ["no-legal-order"])])
    func `a write of nil empties a register`(result: String, expected: [String]) throws {
        let writes = Self.call("write", "1") + Self.call("write", "nil")
        #expect(try self.findings(writes + Self.call("read", "nil", result)) == expected)
    }

    @Test func `a search that reaches its limit is unknown, and names its key`() throws {
        let text = String(repeating: Self.call("write", "1") + Self.call("cas", "[1 2]"), count: 20)
        let history = try JepsenReader.read(Array(text.utf8))
        let check = RegisterCheck(of: history, search: LinearizabilitySearch(statesMax: 1))
        guard case .unknown(let doubt) = check.verdict else {
            Issue.record("\(check.verdict)")
            return
        }
        let verdict = ImportedVerdict(
            CheckOutcome(undecided: [doubt]),
            ImportedSummary(check),
            of: history
        )
        #expect(verdict.json.contains(#""detail":"It stopped at key register"#))
    }

    @Test func `the witness of a stale read has both writes`() throws {
        let text = Self.call("write", "1") + Self.call("write", "2") + Self.call("read", "nil", "1")
        let json = try JepsenReader.read(Array(text.utf8)).importedVerdict().json
        #expect(json.contains(#""witness":[0,2,4]"#) && json.contains(#""witness_index":4"#))
    }

    @Test func `a counter is refused`() {
        #expect(throws: ImportError.self) {
            try self.findings(String(repeating: Self.call("add", "1"), count: 20))
        }
    }

    @Test func `every spelling of a history has the same verdict`() throws {
        let edn = Self.call("txn", "[[:append, 1, 2]]") + Self.call("txn", "[[:r, 1, nil]]")
        let json = edn.replacing(/:(type|process|f|value)\s/) { "\"\($0.1)\" : " }.replacing(
            /:(\w+)/
        ) { "\"\($0.1)\"" }.replacing("nil", with: "null")
        let nemesis =
            ##"{:type :info :process :nemesis :f :cut :value {"n1" #{"a\"}"} \] #object[X 0x1 "y"] ##Inf #"."}}"##
        let spellings = [
            edn, "[\(edn)]", "; saved\n(\(edn))", nemesis + edn, "#_{:type :ok}" + edn,
            edn.replacing("{", with: "#jepsen.history.Op{:index -1 "),
            edn.replacing(" ", with: "\r\n\t"),
            edn.replacing(":r, 1", with: ":r 1N"), json.replacing("1, 2", with: "1.0, 2"),
            "// saved\n" + json, json,
            "[\(json.replacing("}\n{", with: "},{").replacing(" ", with: ""))]",
        ]
        for text in spellings {
            #expect(try self.findings(text) == ["G-single-realtime"], "\(text)")
        }
    }

    @Test(arguments: [
        (Self.call("write", "1") + Self.call("read", "nil", "2"), "the operations has"),
        (
            Self.call("write", "[7 1]") + Self.call("write", "[8 1]")
                + Self.call("read", "[7 nil]", "[7 2]"),
            "the operations on key 7 has"
        ),
    ])
    func `a violation names its key only if there are several`(text: String, words: String) throws {
        let verdict = try JepsenReader.read(Array(text.utf8)).importedVerdict(isLinearizable: false)
        let violation = try #require(verdict.outcome.violations.first)
        #expect(violation.detail.contains(words), "\(violation.detail)")
    }

    @Test func `registers may have independent keys, and a failed cas says nothing`() throws {
        let single = Self.call("write", "1") + Self.call("cas", "[1 2]", type: "fail")
        #expect(try self.findings(single + Self.call("read", "nil", "1")) == [])
        #expect(try self.findings(single + Self.call("read", "nil", "2")) == ["no-legal-order"])
        let keyed =
            Self.call("cas", "[7 [nil 1]]") + Self.call("write", "[8 2]", ":timeout", type: "info")
        #expect(try self.findings(keyed + Self.call("read", "[8 nil]", "[8 2]")) == [])
        #expect(
            try self.findings(keyed + Self.call("read", "[7 nil]", "[7 2]")) == ["no-legal-order"]
        )
    }

    @Test(arguments: [
        (["#{2 1}"], [String]()), (["[1]"], ["lost-write"]), (["#{1}", "(1 2)"], []),
        (["[1 1 2]"], ["duplicate-element"]), (["[2 1 2]", "[1 2]"], ["duplicate-element"]),
        (["#{1 2 3}"], ["never-written"]), ([], ["unknown"]),
    ])
    func `sets show lost, duplicated and unexpected elements`(
        reads: [String],
        expected: [String]
    ) throws {
        let single =
            ["1", "2"].map { Self.call("add", $0) } + reads.map { Self.call("read", "nil", $0) }
        #expect(try self.findings(single.joined()) == expected)
        let keyed =
            ["1", "2"].map { Self.call("add", "[:k \($0)]") }
            + reads.map { Self.call("read", "[:k nil]", "[:k \($0)]") }
        #expect(try self.findings(keyed.joined()) == expected)
    }

    @Test
    func `a stale read of a set is a violation only on request, but a vanished element always`()
        throws
    {
        let add = Self.call("add", "1")
        let full = Self.call("read", "nil", "[1]")
        let empty = Self.call("read", "nil", "[]")
        #expect(try self.findings(add + empty + full, isLinearizable: true) == ["stale-read"])
        #expect(
            try self.findings(Self.call("add", "1", type: "info") + full + empty) == ["lost-write"]
        )
        #expect(try self.findings(empty + add + full, isLinearizable: true) == [])
    }

    @Test(arguments: [
        "", Self.call("read", "nil", type: "fail"), "{:type :invoke :process 1 :f :read}",
    ])
    func `an add after the last successful read leaves a set unknown`(end: String) throws {
        let start = Self.call("add", "1") + Self.call("read", "nil", "[1]")
        #expect(try self.findings(start + Self.call("add", "2") + end) == ["unknown"])
        #expect(try self.findings(start + end + Self.call("add", "2")) == ["unknown"])
        #expect(try self.findings(start + end) == [])
    }

    @Test(arguments: [Self.call("read", "nil", "0"), Self.call("cas", "[0 1]")])
    func `a verdict that depends on a register's initial value needs that value`(
        first: String
    ) throws {
        func exitCode(_ text: String, initial: String? = nil) throws -> Int32? {
            var history = try JepsenReader.read(Array(text.utf8))
            if let initial { history.start(from: initial) }
            return try history.importedVerdict().outcome.verdict.exitCode
        }
        #expect(try exitCode(first) == 2)
        #expect(try exitCode(first, initial: "0") == 0)
        #expect(try exitCode(first, initial: "nil") == 1)
        #expect(try exitCode(first + Self.call("read", "nil", "5")) == 1)
    }

    @Test(arguments: [
        (Self.call("transfer", "1"), true), (Self.call("txn", "[[:w 1 2]]"), true),
        ("{:type", false), (#"{"type":"header"}"#, false),
    ])
    func `an unsupported history is told from another format`(text: String, isJepsen: Bool) throws {
        let error = try #require(throws: ImportError.self) {
            try JepsenReader.read(Array(text.utf8))
        }
        #expect(error.isAboutContent == isJepsen)
    }

    @Test func `a log may start with a map`() throws {
        let log =
            "{:name etcd}\nINFO jepsen.util - 0 :invoke :read nil\nINFO jepsen.util - 0 :ok :read 1\n"
        #expect(try self.findings(log) == ["no-legal-order"])
    }

    @Test(arguments: [
        (Self.call("transfer", "{:from 1}"), "line 1: the operation \"transfer\""),
        (Self.call("txn", "[[:w 1 2]]"), "line 1: the step \"w\""),
        (Self.call("txn", "[[:r 1 nil]]", "[[:r 2 []]]"), "line 2: the steps differ"),
        (Self.call("txn", "[[:r 1 nil]]", "[[:r 1 #{1}]]"), "line 2: a read must return a list"),
        (Self.call("add", "1") + Self.call("write", "1"), "line 3: the operation \"write\""),
        (Self.call("write", "[1 1]") + Self.call("read", "nil"), "line 3: either all values"),
        ("{:type :invoke :f :read :index 4}\n{:type :ok :index 3}", "line 2: the indexes"),
        ("{:type :ok}", "line 1: process 0 has no open call"),
        ("[{:type :invoke :f :read}\n", "line 2: the file ends"),
        (String(repeating: "{", count: 200), "line 1: values are nested"),
    ])
    func `anything else is refused with its line`(text: String, start: String) throws {
        let error = try #require(throws: ImportError.self) {
            try JepsenReader.read(Array(text.utf8))
        }
        #expect(error.description.hasPrefix(start))
    }
}

extension `Imported histories` {
    @Test(arguments: ["elle/expected.tsv", "recorded/verdicts.tsv"])
    func `of transactions get their listed verdicts`(table: String) throws {
        guard let root = TestMachine.outsideData else { try Test.cancel("needs TERN_TEST_DATA") }
        let file = URL(filePath: "\(root)/transactions/\(table)")
        let rows = try String(contentsOf: file, encoding: .utf8).split(separator: "\n").dropFirst()
        #expect(!rows.isEmpty)
        for fields in rows.map({ $0.components(separatedBy: "\t") }) {
            let bytes = try Self.unpacked(
                file.deletingLastPathComponent().appending(path: fields[0])
            )
            let history = try JepsenReader.read(bytes)
            let check = IsolationCheck(of: history)
            let verdicts = try IsolationLevel.allCases.map {
                try history.importedVerdict(level: $0).outcome.status.rawValue
            }
            #expect(verdicts == Array(fields[1...4]) && check.isStrongestLevelKnown, "\(fields[0])")
        }
    }

    private static func unpacked(_ file: URL) throws -> [UInt8] {
        guard file.pathExtension == "xz" else { return [UInt8](try Data(contentsOf: file)) }
        let output = try #require(
            popen("xz -dc '\(file.path.replacing("'", with: #"'\''"#))'", "r")
        )
        defer { pclose(output) }
        return [UInt8](try FileHandle(fileDescriptor: fileno(output)).readToEnd() ?? Data())
    }
}
