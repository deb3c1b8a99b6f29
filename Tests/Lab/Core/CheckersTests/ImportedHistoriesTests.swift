import Checkers
import Foundation
import Histories
import TestSupport
import Testing

/// Histories others published, with the verdicts they published.
@Suite struct `Imported histories` {

    private static func expected(_ name: String) throws -> [(file: URL, isLinearizable: Bool)] {
        guard let folder = TestMachine.outsideData.map({ URL(filePath: "\($0)/histories/\(name)") })
        else {
            try Test.cancel("needs TERN_TEST_DATA")
        }
        let table = try String(
            contentsOf: folder.appendingPathComponent("expected.txt"),
            encoding: .utf8
        )
        return table.split(separator: "\n").map { line in
            let fields = line.split(separator: " ")
            return (folder.appendingPathComponent(String(fields[0])), fields[1] == "linearizable")
        }
    }

    @Test func `of Jepsen's etcd tests get Jepsen's verdict`() throws {
        let files = try Self.expected("jepsen")
        #expect(files.count > 10)
        for (file, isLinearizable) in files {
            let history = ValueHistory(of: try JepsenReader.read([UInt8](Data(contentsOf: file))))
            #expect(history.operations.count > 20, "\(file.lastPathComponent)")
            let verdict = LinearizabilitySearch().check(history)
            #expect((verdict == .linearizable) == isLinearizable, "\(file.lastPathComponent)")
        }
    }

    @Test func `of Porcupine's key-value tests get Porcupine's verdict`() throws {
        for (file, isLinearizable) in try Self.expected("kv") {
            let history = ValueHistory(
                of: try PorcupineReader.read([UInt8](Data(contentsOf: file)))
            )
            let verdict = LinearizabilitySearch().check(history)
            #expect((verdict == .linearizable) == isLinearizable, "\(file.lastPathComponent)")
        }
    }

    private func jepsen(_ lines: [String]) throws -> ValueHistory {
        let log = lines.map { "INFO  jepsen.util - " + $0 + "\n" }.joined()
        return ValueHistory(of: try JepsenReader.read(Array(log.utf8)))
    }

    @Test func `of Jepsen may hold failures, unknown outcomes and other lines`() throws {
        let history = try self.jepsen([
            "0\t:invoke\t:write\t1", "0\t:ok\t:write\t1", ":nemesis\t:info\t:start\tnil",
            "1\t:invoke\t:cas\t[2 3]", "2\t:invoke\t:read\tnil", "1\t:fail\t:cas\t[2 3]",
            "2\t:info\t:read\t:timed-out", "3\t:invoke\t:write\t7", "3\t:fail\t:write\t7",
            "4\t:invoke\t:write\t5", "4\t:info\t:write\t:timed-out",
        ])
        #expect(history.operations.count == 3)
        #expect(history.operations.map { $0.ret == .max } == [false, false, true])
        #expect(LinearizabilitySearch().check(history) == .linearizable)
    }

    @Test(arguments: ["\t", " ", "    ", " \t "])
    func `of Jepsen may be separated by any run of blanks`(blanks: String) throws {
        let lines = [
            "0 :invoke :cas [1 2]", "1 :invoke :read nil", "0 :fail :cas [1 2]", "1 :ok :read nil",
        ]
        let text = lines.map { "INFO jepsen.util - \($0)\r\n".replacing(" ", with: blanks) }
            .joined()
        let history = ValueHistory(of: try JepsenReader.read(Array(text.utf8)))
        #expect(history.operations.map(\.call) == [1, 2])
        let compare = ValueAction.compareAndSet(
            expected: history.symbols.symbol(of: Array("1".utf8)) ?? Symbol(index: 0),
            new: history.symbols.symbol(of: Array("2".utf8)) ?? Symbol(index: 0),
            answer: .mismatched
        )
        #expect(history.operations.map(\.action) == [compare, .read(nil)])
    }

    @Test func `of Jepsen are refused at the line that makes no sense`() {
        let open = #expect(throws: ImportError.self) {
            try self.jepsen(["0\t:invoke\t:read\tnil", "0\t:invoke\t:read\tnil"])
        }
        #expect(open?.description == "line 2: process 0 already has an open call")
        let unknown = #expect(throws: ImportError.self) {
            try self.jepsen(["0\t:invoke\t:pop\tnil"])
        }
        #expect(unknown?.description.hasPrefix("line 1: the operation \"pop\"") == true)
    }

    @Test func `of Porcupine are refused at the line that makes no sense`() {
        let text = "{:process 0, :type :ok, :f :get, :key \"a\", :value \"\"}\n"
        #expect(throws: ImportError(line: 1, problem: "process 0 has no open call")) {
            try PorcupineReader.read(Array(text.utf8))
        }
        #expect(throws: ImportError(line: 1, problem: "not an EDN map")) {
            try PorcupineReader.read(Array("hello\n".utf8))
        }
    }
}
