/// Follows the number of frames that the kernel has dropped as an interface sent them.
///
/// A veth counts a frame there if the processor's backlog is full. Its drops on receipt are no
/// evidence of a loss, because they include the frames of protocols that nobody reads.
package struct InterfaceDrops {
    /// Each line has a name, eight counters of receipt, and the sent bytes, packets, errors and drops.
    static let tablePath = "/proc/thread-self/net/dev"
    private static let column = 12

    private let interface: String
    private var count: UInt64?

    package init(interface: String) { self.interface = interface }

    /// Whether the count has grown since the last table; false if either lacks it.
    package mutating func hasGrown(in table: String) -> Bool {
        let previous = self.count
        self.count = nil
        for line in table.split(separator: "\n") {
            let fields = line.split(whereSeparator: { $0 == " " || $0 == ":" })
            guard fields.count > Self.column, fields[0] == self.interface else { continue }
            self.count = UInt64(fields[Self.column])
        }
        guard let previous, let count = self.count else { return false }
        return count > previous
    }
}
