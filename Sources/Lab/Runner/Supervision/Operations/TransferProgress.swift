import Launchers
import YAMLFiles
import ClusterModel

/// Follows the snapshot that a member receives, by the size of its snapshot directory.
struct TransferProgress {
    /// Less than this may be the ordinary growth of a backend.
    private static let stepBytes = 1_000_000

    private let member: ResolvedMember
    private let admin: ClusterAdmin
    private var initial: Int?
    private var received = 0
    private var due = ContinuousClock.now

    init(to member: ResolvedMember, admin: ClusterAdmin) {
        self.member = member
        self.admin = admin
    }

    /// Whether more has arrived than ever before, so that a transfer that starts over does not count.
    mutating func hasAdvanced() async -> Bool {
        guard .now >= self.due else { return false }
        self.due = .now + .seconds(1)
        let output = try? await self.admin.host.files(of: self.member).run(
            "du",
            ["-sk", "\(self.member.dataDirectory)/member/snap"]
        )
        let size = (output.flatMap { Int($0.prefix(while: \.isNumber)) } ?? 0) * 1_024
        let (growth, total) = (size - (self.initial ?? size), self.admin.databaseBytes)
        self.initial = self.initial ?? size
        guard growth >= self.received + Self.stepBytes else { return false }
        self.received = growth
        await self.admin.roster.show(
            "\(self.member.name) has received \(Quantity.text(ofBytes: min(growth, total))) of \(Quantity.text(ofBytes: total))"
        )
        return true
    }
}
