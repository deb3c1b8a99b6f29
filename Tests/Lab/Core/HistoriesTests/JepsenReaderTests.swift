import Histories
import Testing

@Suite struct JepsenReaderTests {
    private static let transactions = """
        ; saved
        [#jepsen.history.Op{:type :invoke, :value [[:append "🐦\\"" 12] [:r 3]]} #_ [1 2]
        {:type :ok, :value [[:append "🐦\\"" 12N] [:r 3 [1 01]]]}]
        // end
        """
    private static let prefixes = [
        "", "INFO  jepsen.util - ", "10:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ",
        "INFO [2020-01-02] jepsen worker 0 - jepsen.util ", "[jepsen worker 0] jepsen.print: ",
    ]

    private func read(
        _ bytes: some Sequence<UInt8>,
        pieceBytes: Int = 16,
        limits: ImportLimits = ImportLimits()
    ) throws -> History {
        let bytes = Array(bytes)
        var reader = JepsenReader(limits: limits)
        for start in stride(from: 0, to: bytes.count, by: pieceBytes) {
            try reader.feed(Array(bytes[start...].prefix(pieceBytes)))
        }
        return try reader.finish()
    }

    /// Each step that may have happened, in words; of a register only the key.
    private func words(_ history: History) -> [String] {
        history.operations.filter { $0.outcome != .fail }.flatMap { operation in
            let steps = history.valueSteps(of: operation)
            return zip(steps.indices, steps).map { index, step in
                var symbols = [step.key]
                if !Verb.ofRegisters.contains(step.verb) {
                    symbols += step.value.map { [$0] } ?? Array(history.values(ofStep: index))
                }
                return symbols.map(history.symbols.text).joined(separator: " ")
            }
        }
    }

    private func log(_ records: [String], prefix: String) -> String {
        records.map { "\(prefix)0\t\($0)\n" }.joined()
    }

    @Test(arguments: ["\n", "\r\n", "\r"])
    func `neither the pieces nor the encoding change the result`(lineEnd: String) throws {
        let text = Self.transactions.replacing("\n", with: lineEnd)
        for marked in [text, "\u{FEFF}" + text] {
            let units = marked.utf16.map { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }
            let wide: [[UInt8]] = [units.flatMap(\.self), units.flatMap { $0.reversed() }]
            for bytes in [Array(marked.utf8)] + (marked == text ? [] : wide) {
                for size in 1...40 {
                    #expect(
                        self.words(try self.read(bytes, pieceBytes: size)) == [
                            "🐦\\\" 12", "3 1 01",
                        ]
                    )
                }
            }
        }
        #expect(throws: ImportError(line: 5, problem: "text follows the end of the history")) {
            try self.read((text + lineEnd + "x").utf8, pieceBytes: 1)
        }
    }

    @Test func `a broken record is refused before the rest of the file`() {
        var reader = JepsenReader()
        #expect(throws: ImportError(line: 2, problem: "] has no matching opening bracket")) {
            try reader.feed(Array("{:type :invoke :f :read}\n{:type ] :ok}\n".utf8))
        }
    }

    @Test(arguments: [
        "{:type :invoke :f :write :value 1} {:type :ok}\n", "0 :invoke :write 1\n0 :ok :write 1\n",
        "jepsen.util - 0 :invoke :write 1\njepsen.util - 0 :ok :write 1\n",
    ])
    func `the limits are on records and operations`(operation: String) throws {
        var limits = ImportLimits()
        limits.recordBytes = 100
        limits.operations = 50
        let full = String(repeating: operation, count: 50)
        #expect(self.words(try self.read(full.utf8, limits: limits)).count == 50)
        for (more, words) in [
            (operation, "50 operations"), (String(repeating: "x", count: 200), "100 bytes"),
        ] {
            let error = #expect(throws: ImportError.self) {
                try self.read((full + more).utf8, limits: limits)
            }
            #expect(error?.problem.contains("at most \(words)") == true)
        }
    }

    @Test(arguments: Self.prefixes)
    func `a log may have any model, and independent keys`(prefix: String) throws {
        let histories = [
            (
                [
                    ":invoke :write [7 1]", ":ok :write [7 1]", ":invoke :read [8 nil]",
                    ":ok :read [8 nil]",
                ], ["7", "8"]
            ),
            (
                [
                    ":invoke :read nil", ":ok :read #{2}", ":invoke :add 1",
                    ":info :add 1\tlost (\"",
                ], ["set 2", "set 1"]
            ),
            ([":invoke :txn [[:r 1 nil]]", ":ok :txn [[:r 1 [2 3]]]"], ["1 2 3"]),
        ]
        for (records, expected) in histories {
            let text = "\(prefix):nemesis :info :start nil\n" + self.log(records, prefix: prefix)
            #expect(self.words(try self.read(text.utf8)) == expected)
        }
    }

    @Test(arguments: Self.prefixes)
    func `a failed cas counts only in an early log`(prefix: String) throws {
        let records = [
            ":invoke :write 1", ":ok :write 1", ":invoke :cas [1 2]", ":fail :cas [1 2]",
            ":invoke :cas [1 3]", ":fail :cas [1 3] :connection-refused",
        ]
        let count = self.words(try self.read(self.log(records, prefix: prefix).utf8)).count
        #expect(count == (prefix.hasSuffix("util - ") ? 2 : 1))
    }

    @Test(arguments: [
        "0 :invoke :read nil\n0\u{A0}:ok :read 1\n",
        "{\"type\":\"info\"}\njepsen.util - 0 :invoke :read nil\njepsen.util - 0 :ok :read 1\n",
    ])
    func `a no-break space or a leading map hides no record`(text: String) throws {
        #expect(self.words(try self.read(text.utf8)) == ["register"])
    }

    @Test func `the records that a log's analysis repeats are passed over`() throws {
        let records = [":invoke :write 1", ":ok :write 1"]
        let text = self.log(records, prefix: "jepsen.util: ") + self.log(records, prefix: "")
        #expect(self.words(try self.read(text.utf8)) == ["register"])
    }

    @Test(arguments: Self.prefixes)
    func `a write of nil has no value`(prefix: String) throws {
        let records = [
            ":invoke :write nil", ":ok :write nil", ":invoke :read nil", ":ok :read nil",
        ]
        let history = try self.read(self.log(records, prefix: prefix).utf8)
        let steps = history.operations.flatMap(history.valueSteps)
        #expect(steps.map(\.verb) == [.write, .read] && steps[0].value == nil)
    }

    @Test(arguments: [("4", false), ("\"4\"", true), ("\"7\"", false)])
    func `a number that returns as a string gets a warning`(result: String, warns: Bool) throws {
        let records = [
            ":invoke :write [7 4]", ":ok :write [7 4]", ":invoke :read [7 nil]",
            ":ok :read [7 \(result)]",
        ]
        #expect(
            (try self.read(self.log(records, prefix: "").utf8).imported?.warning != nil) == warns
        )
    }

    @Test func `transactions without invocations are all concurrent`() throws {
        let text = "{:type :ok :value [[:append :x 1]]} {:type :ok :value [[:r :x []]]}"
        let history = try self.read(text.utf8)
        #expect(history.imported?.hasRealTime == false)
        #expect(history.operations.map { [$0.call, $0.ret] } == [[0, 2], [1, 2]])
    }

    @Test(arguments: [
        ("{:type :ok :value []}\n{:type :invoke :value []}", "line 1: process 0 has no open call"),
        ("0 :invoke :txn [[:r 1]]\n0 :ok :txn [[:r 1]]", "line 2: a transaction must be"),
        ("0 :invoke :txn [[:r 1 2 3]]", "line 1: a transaction must be"),
        ("0 :invoke :read nil\n0 :ok :read", "line 2: the value is incomplete"),
        ("0 :invoke :read nil\n0 :ok :read #{1 ...}", "line 2: the value is incomplete"),
        ("0 :invoke :read nil\n0 :ok :read {0 10}", "bank"),
        ("0 :invoke :write [[:w 1 1]]", "long-fork"),
        ("0 :invoke :read [[:r 1 nil] [:r 2 nil]]", "long-fork"),
        ("0 :invoke :txn [[:w 1 1]]", "rw-register"),
        ("{:type :invoke :f :write}", "a write needs a value"),
        ("0 :invoke :read nil\n0 :ok :read 1", "line 2: the last value may be cut off"),
        ("0 :invoke :read nil\n0 :okk :read 1\n", "line 2: unknown type"),
        ("0 :invoke :read nil\njepsen.util: 0 :ok :read 1\n", "line 2: another test"),
        ("jepsen.util: 0 :invoke :read nil\njepsen.core: Running test:\n", "line 2: another test"),
        ("{:type :invoke :f :read} {:type :ok :value ...}", "abbreviated"),
        ("jepsen.util - 0 :invoke :read nil\njepsen.util - 0 :ok :read ni", "cut off"),
        ("jepsen.util - 0 :invoke :read nil\njepsen.util - 0 :ok :read\t", "cut off"),
        ("0 :invoke :write 1\nc1 :invoke :read nil\n", "line 2: a process must be a number"),
        ("jepsen.util - :r :invoke :read nil\n", "a process must be a number"),
        ("{\0:\0", "UTF-16 without a byte order mark"),
    ])
    func `a refusal names its cause`(text: String, cause: String) throws {
        let error = try #require(throws: ImportError.self) { try self.read(text.utf8) }
        #expect(error.description.contains(cause))
    }
}
