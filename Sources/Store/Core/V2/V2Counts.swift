import Basics

/// How often each kind of change succeeded and failed, under etcd's names.
struct V2Counts: Sendable {
    static let names =
        ["gets", "sets", "delete", "update", "create", "compareAndSwap", "compareAndDelete"]
        .flatMap { [$0 + "Success", $0 + "Fail"] } + ["expireCount", "watchers"]

    var numbers: [String: UInt64] = [:]

    mutating func add(_ action: V2Event.Action, succeeded: Bool) {
        let name = (action == .set ? "sets" : action.rawValue) + (succeeded ? "Success" : "Fail")
        self.numbers[action == .expire ? "expireCount" : name, default: 0] &+= 1
    }

    func write(to writer: inout JSONWriter) {
        writer.object {
            for name in Self.names {
                $0.name(name)
                $0.uint64(self.numbers[name] ?? 0)
            }
        }
    }
}
