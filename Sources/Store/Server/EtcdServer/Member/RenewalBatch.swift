import Basics

// The bodies of `POST /leases/batch`, which only ternd serves:
//
//     request    field 1, repeated int64: the IDs of the leases
//     response   field 1, repeated int64: for each ID in order, the TTL, `notFound` or `notRenewed`

/// The encoding of lease renewals that a follower sends to the leader together.
enum RenewalBatch {
    static let path = "/leases/batch"
    static let leasesMax = 4_096
    static let notFound: Int64 = 0
    /// The receiver is not the leader, or its leadership was not confirmed in time.
    static let notRenewed: Int64 = -1

    static func encode(_ numbers: [Int64]) -> [UInt8] {
        var writer = WireWriter()
        for number in numbers { writer.int64(1, number, always: true) }
        return writer.bytes
    }

    /// Nil for a malformed body.
    static func decode(_ body: [UInt8]) -> [Int64]? {
        var numbers: [Int64] = []
        var cursor = WireCursor(body.span)
        do throws(WireError) {
            while let tag = try cursor.nextTag(body.span) {
                guard tag.number == 1, numbers.count < Self.leasesMax else { return nil }
                numbers.append(try cursor.int64(body.span, tag))
            }
        } catch {
            return nil
        }
        return numbers
    }
}
