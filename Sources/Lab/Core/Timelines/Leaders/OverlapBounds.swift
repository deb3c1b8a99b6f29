/// The length of a time in which two members claimed to lead, or may have, in nanoseconds.
package struct OverlapBounds: Sendable {
    package let members: [String]
    /// The longest time in which both can have claimed the role.
    package let time: Range<Int64>
    /// The longest part of it that the polls prove; nil if they prove none.
    package let proved: LeaderClaims.Overlap?
    package let isWidenedByFailedPoll: Bool

    /// An overlap that a single poll has seen lasted longer than zero.
    package var least: Int64 { self.proved.map { max(1, Int64($0.time.count)) } ?? 0 }
    package var most: Int64 { Int64(self.time.count) }
}
