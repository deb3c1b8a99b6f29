package import Histories

/// The canary of a data model without revisions: plain writes of unique values, and reads.
package struct ValueCanary: CanarySource {
    private let writeVerb: Verb
    private let readVerb: Verb
    private let keepsEveryWrite: Bool
    private var count: Int32 = 0

    /// If a key keeps every write, the writes move from key to key and the reads go to an empty one.
    package init(write: Verb, read: Verb, keepsEveryWrite: Bool) {
        self.writeVerb = write
        self.readVerb = read
        self.keepsEveryWrite = keepsEveryWrite
    }

    package mutating func write(symbols: inout SymbolTable) -> Canary.Request {
        let number = Int(self.count) / (2 * SetWorkload.setSize)
        let key = symbols.intern(self.keepsEveryWrite ? "canary\(number)" : "canary")
        let step = ValueStep(
            self.writeVerb,
            key: key,
            value: symbols.intern("canary.\(self.count)")
        )
        return Canary.Request(.values([step]), isWrite: true, counting: &self.count)
    }

    package mutating func read(symbols: inout SymbolTable) -> Canary.Request {
        let step = ValueStep(self.readVerb, key: symbols.intern("canary"))
        return Canary.Request(.values([step]), isWrite: false, counting: &self.count)
    }

    package func completed(_ request: Canary.Request, result: WorkloadResult) {}
}
