/// Why a data directory or a snapshot file is left as it was, in one sentence.
package struct DataError: Error, Hashable, CustomStringConvertible {
    package let description: String

    init(_ description: String) {
        self.description = description
    }
}
