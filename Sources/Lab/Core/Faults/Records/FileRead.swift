/// A period in which the lab reads a member's files, and the member cannot start or go on.
///
/// Times are in nanoseconds.
package struct FileRead: Codable, Hashable, Sendable {
    package var start: Int64
    /// Nil while it is in progress.
    package var length: Int64?
    /// How long the member was to stay down anyway, counted from `start`; nil for until its fault is healed.
    package var downtime: Int64?

    package init(start: Int64, length: Int64? = nil, downtime: Int64?) {
        self.start = start
        self.length = length
        self.downtime = downtime
    }
}
