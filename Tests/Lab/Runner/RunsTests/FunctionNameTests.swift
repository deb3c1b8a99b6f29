import Testing
import Tracing

@Suite struct FunctionNameTests {
    private static let full = "github.com/hashicorp/raft.(*Raft).dispatchLogs"
    private static let oldGo = ELFSymbols(names: ["runtime.main", full])

    @Test(arguments: ["raft.Raft.dispatchLogs", "raft.(*Raft).dispatchLogs", "dispatchLogs"])
    func `a short name in an old Go program is answered with the full symbol`(name: String) {
        #expect(Self.oldGo.matching(name).isEmpty && Self.oldGo.matching(Self.full).count == 1)
        #expect(Self.oldGo.absence(of: name).hasSuffix("'call:\(Self.full)'"))
    }

    @Test func `a function that is absent is not blamed on the version of Go`() {
        #expect(Self.oldGo.absence(of: "raft.other").hasPrefix("has no such function"))
        #expect(ELFSymbols(names: ["apply.cold"]).absence(of: "cold").hasPrefix("has no such"))
    }
}
