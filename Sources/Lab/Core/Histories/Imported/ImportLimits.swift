/// The limits of an imported history, whose file may have any size.
package struct ImportLimits: Sendable {
    /// The size of one record, or of one line of a log.
    package var recordBytes = 256 << 20
    package var operations = 10_000_000
    /// The keys, elements and lists in all operations, which a `History` counts in 32 bits.
    package var values = 1_000_000_000

    package init() {}

    func check(recordBytes: Int, line: Int) throws(ImportError) {
        guard recordBytes > self.recordBytes else { return }
        throw .content(line: line, problem: "a record may have at most \(self.recordBytes) bytes")
    }

    func check(operations: Int, values: Int = 0, line: Int) throws(ImportError) {
        guard operations > self.operations || values > self.values else { return }
        throw .content(
            line: line,
            problem:
                "a history may have at most \(self.operations) operations and \(self.values) values"
        )
    }
}
