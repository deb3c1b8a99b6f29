import Faults
import Histories
import LabEvents

/// The times in which the lab sent a running member no request of one class.
///
/// A request that fails or hangs shows only that its member did not serve when it was sent. Any running member
/// may have served between two such requests, so a gap is an outage only as far as all of them were asked.
struct RequestPauses {
    private struct Member {
        var running: [Range<Int64>]
        /// The moments of the calls, and the whole waits of the requests that were only slow; ascending.
        var asked: [Range<Int64>]
    }

    /// A longer pause may hide a time of service.
    ///
    /// It lets a client with the default timeout try again.
    private static let pauseMax: Int64 = 1_500_000_000
    /// The same if a step or an exit falls into the pause, since that may have begun a second outage.
    static let pauseAtOnsetMax: Int64 = 500_000_000

    private let members: [Member]
    /// The times at which a step began or a member stopped running, ascending.
    private let onsets: [Int64]
    /// The times in which the lab kept all attempts from a member.
    private let clientStarts: [Range<Int64>]
    /// The time for which an ordinary request may be open.
    private let floor: Int64
    /// Nil for requests that need no quorum.
    private let majority: MajorityTime?

    init(
        between attempts: [Int16: [OutageSearch.Attempt]],
        in requests: LoadRequests,
        floor: Int64,
        majority: MajorityTime?
    ) {
        let failovers = requests.possibleFailovers
        let servers = requests.servers
        let stops = servers.flatMap(\.running).map(\.upperBound)
        self.onsets = (requests.history.faults.map(\.start) + stops).sorted()
        self.members = servers.map { server in
            let asked = (server.index.flatMap { attempts[$0] } ?? []).map { attempt in
                let wasOnlySlow =
                    attempt.isAcknowledged && failovers.parts(of: attempt.time).isEmpty
                let call = attempt.time.lowerBound
                return call..<max(call + 1, wasOnlySlow ? attempt.time.upperBound : call)
            }
            return Member(running: server.running, asked: asked.merged)
        }
        self.clientStarts =
            requests.labWaits.flatMap { member, waits in
                waits.flatMap((attempts[member] ?? []).map(\.time).merged.gaps)
            }.filter { $0.count > LoadRequests.ordinaryPauseMax }.merged
        self.floor = floor
        self.majority = majority
    }

    /// The unknown time of a gap between two acknowledgements, from its first request on.
    ///
    /// A long pause may divide the gap. A short one matters only at its edges, as their resolution.
    func unknown(in gap: Range<Int64>, from firstRequest: Int64) -> [UnknownTime] {
        let time = firstRequest..<gap.upperBound
        let pauses = self.members.flatMap { member in
            member.running.parts(of: gap).flatMap(member.asked.gaps)
        }
        let long = pauses.filter(self.isLong).merged.parts(of: time)
        let short = pauses.filter { !self.isLong($0) }
        // The requests of the last moments may have been served, so they do not close a pause.
        let resolution = short.filter { $0.upperBound > gap.upperBound - self.floor }
            .map(self.counted).reduce(History.canaryInterval, max)
        let end = max(firstRequest, gap.upperBound - resolution)..<gap.upperBound
        // A member may still have served until its first request, so an unusual wait for it is unknown time.
        let first = short.filter {
            $0.lowerBound <= gap.lowerBound + 1 && $0.count > LoadRequests.ordinaryPauseMax
        }
        let starts = self.clientStarts.parts(of: time)
        return long.flatMap(starts.gaps).unknown(because: .noRequest)
            + long.flatMap(starts.parts).unknown(because: .longClientStart)
            + starts.flatMap(long.gaps).unknown(because: .clientStart)
            + (first.merged.parts(of: time) + [end]).unknown(because: .resolution)
    }

    private func isLong(_ pause: Range<Int64>) -> Bool {
        // A member's own stop is the end of its pause.
        let hasOnset = self.onsets.count(in: pause.lowerBound..<pause.upperBound + 1) > 0
        return self.counted(pause) > (hasOnset ? Self.pauseAtOnsetMax : Self.pauseMax)
    }

    private func counted(_ time: Range<Int64>) -> Int64 {
        self.majority?.length(within: time) ?? Int64(time.count)
    }
}
