/// A digest of all that a member of a system has applied up to a committed position.
package struct StateDigest: Codable, Hashable, Sendable {
    package var member: String
    package var service: String
    package var position: Int64
    package var digest: String

    /// False for position 0, at which a member has applied nothing, and may give any digest.
    package var coversEntries: Bool { self.position > 0 }

    package init(member: String, service: String, position: Int64, digest: String) {
        self.member = member
        self.service = service
        self.position = position
        self.digest = digest
    }
}
