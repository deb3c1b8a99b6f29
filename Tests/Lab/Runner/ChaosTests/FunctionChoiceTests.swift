import Chaos
import Testing

@Suite struct FunctionChoiceTests {
    @Test(arguments: [
        "runtime.mallocgc", "net/http.(*conn).serve", "sync.(*Mutex).Lock", "_start",
        "_ZN4core3fmt5write17h0123456789abcdefE", "_ZNSt6vectorIiE9push_backEi",
    ])
    func `the language's own functions are known`(name: String) {
        #expect(FunctionChoice.isOfRuntime(name))
    }

    @Test(arguments: [
        "main.serve", "go.etcd.io/raft/v3.(*raft).Step", "mine/log.Append[go.shape.int]", "apply",
        "log.part.0", "_ZN4Raft5applyEv", "_Z5applyv",
    ])
    func `a program's functions are not the language's`(name: String) {
        #expect(!FunctionChoice.isOfRuntime(name))
    }

    @Test func `a small package comes first as often as a large one`() {
        let names = ["small.only"] + (0..<100).map { "large.f\($0)" }
        let firsts = (0..<200).count { FunctionChoice.order(of: names, seed: $0)[0] == 0 }
        #expect((70...130).contains(firsts))
    }

    @Test func `a seed keeps its choice when other functions are missing`() {
        let names = (0..<100).map { "p\($0 % 7).f\($0)" }
        let first = names[FunctionChoice.order(of: names, seed: 1)[0]]
        let fewer = names.filter { $0 == first || $0.hasSuffix("0") }
        #expect(fewer[FunctionChoice.order(of: fewer, seed: 1)[0]] == first)
    }
}
