import Faults
import Histories
import LabEvents

/// The times in which each member can have claimed to lead, because no poll shows otherwise.
struct PossibleClaims {
    private struct Member {
        let name: String
        let service: String
        /// Without the times in which it was down or paused.
        let possible: [Range<Int64>]
        /// The times in which its polls failed, although it was running and had not been told to leave.
        let unknown: [Range<Int64>]
    }

    private let members: [Member]
    private let interval: Int64

    init(
        _ claims: [LeaderClaim],
        in history: History,
        _ timeline: ClusterTimeline,
        faults: [FaultRecord],
        during run: Range<Int64>
    ) {
        func period(_ start: Int64, _ end: Int64?) -> Range<Int64> {
            (start..<max(start, end ?? run.upperBound)).clamped(to: run)
        }
        let interval = history.pollInterval
        let claims = Dictionary(grouping: claims, by: \.member)
        let failures = Dictionary(grouping: history.failedPolls, by: \.member)
        self.interval = interval
        self.members = Set(claims.keys).union(failures.keys).sorted().map { name in
            let own = claims[name] ?? []
            let failed = failures[name] ?? []
            let spans = timeline.spans(of: name)
            let still = spans.filter { [.down, .paused].contains($0.state) }.map(\.time).merged
            let removals = faults.filter {
                $0.fault.has(.removesMember) && $0.resolved.contains(name)
            }
            var absences = spans.filter { [.down, .starting].contains($0.state) }.map(\.time)
            absences += (timeline.stops[name] ?? []) + removals.map { $0.window(until: .max) }
            absences = absences.merged
            var possible = own.map { claim in
                let assumed = claim.hasEnded ? claim.until + interval : nil
                return period(claim.after ?? claim.since - interval, claim.before ?? assumed)
            }
            possible += failed.map { period($0.after, $0.before) }
            let unknown = failed.map { polls in
                let absence = absences[absences.countInFront { $0.upperBound <= polls.after }...]
                return period(
                    polls.since,
                    min(polls.until ?? .max, absence.first?.lowerBound ?? .max)
                )
            }
            return Member(
                name: name,
                service: own.first?.service ?? failed.first?.service ?? "",
                possible: possible.merged.flatMap(still.gaps),
                unknown: unknown.merged.flatMap(still.gaps)
            )
        }
    }

    /// The bounds of the proved overlaps, and of those for which polls failed for longer than their interval.
    ///
    /// A shorter overlap can fall between two polls, so every hand-over would leave room for one.
    func bounds(of overlaps: [LeaderClaims.Overlap]) -> [OverlapBounds] {
        var all: [OverlapBounds] = []
        for (index, one) in self.members.enumerated() {
            for other in self.members[(index + 1)...] where other.service == one.service {
                all += self.bounds(of: overlaps, between: one, and: other)
            }
        }
        return all.sorted { $0.time.lowerBound < $1.time.lowerBound }
    }

    private func bounds(
        of overlaps: [LeaderClaims.Overlap],
        between one: Member,
        and other: Member
    ) -> [OverlapBounds] {
        let names = [one.name, other.name]
        let proved = overlaps.filter { [$0.first.member, $0.second.member].sorted() == names }
        // A poll that outlasts a short pause continues its claim.
        let seen = proved.map {
            $0.time.lowerBound..<max($0.time.upperBound, $0.time.lowerBound + 1)
        }
        let unknown = (one.unknown + other.unknown).merged
        return (one.possible.flatMap(other.possible.parts) + seen).merged.compactMap { time in
            let longest = proved.filter { time.contains($0.time.lowerBound) }.max {
                $0.time.count < $1.time.count
            }
            let failures = unknown.parts(of: time)
            guard longest != nil || failures.length > self.interval else { return nil }
            return OverlapBounds(
                members: names,
                time: time,
                proved: longest,
                isWidenedByFailedPoll: !failures.isEmpty
            )
        }
    }
}

extension History {
    /// The last report of each series of failed polls, in order of their starts.
    var failedPolls: [FailedPolls] {
        let reports = self.events(of: FailedPolls.self).map(\.event)
        return Dictionary(grouping: reports, by: \.member).values.flatMap { own in
            Dictionary(own.map { ($0.since, $0) }) { $1 }.values
        }.sorted { ($0.since, $0.member) < ($1.since, $1.member) }
    }
}
