import Faults
import Histories
import LabEvents

/// The holders of a resource, by the claims and the actions that a program has printed.
struct ReportedResource: HolderEvidence {
    let name: String
    /// One for each action.
    private(set) var tenures: [Tenure] = []
    /// Each time at which the newest claim changed, with its instance; nil if it ended.
    private var claims: [(time: Int64, instance: String?)] = []
    /// The times of the program's unreadable lines, ascending.
    private var unreadable: [Int64] = []

    private init(name: String) { self.name = name }

    /// The resources that have an action, in order of name.
    static func all(in events: [ProgramEvent]) -> [ReportedResource] {
        var resources: [String: ReportedResource] = [:]
        var current = CurrentClaims()
        for event in events {
            let (name, instance, time) = (event.text, event.instance, event.time)
            if event.kind == .act {
                let start = (time - Tenure.resolution)...time
                let tenure = Tenure(instance: instance, time: time..<time + 1, start: start)
                resources[name, default: Self(name: name)].tenures.append(tenure)
            }
            for name in current.take(event) {
                let holder = current.holder(of: name)
                resources[name, default: Self(name: name)].claims.append((time, holder))
            }
        }
        let unreadable = events.filter { $0.kind == .malformed }.map(\.time)
        return resources.values.filter { !$0.tenures.isEmpty }.sorted { $0.name < $1.name }.map {
            var resource = $0
            resource.unreadable = unreadable
            return resource
        }
    }

    func hasAction(of programs: Set<String>) -> Bool {
        self.tenures.contains { programs.contains(ProgramTimeline.program(of: $0.instance)) }
    }

    func firstAction(from time: Int64, where counts: (Tenure) -> Bool) -> Tenure? {
        self.tenures[self.tenures.countInFront { $0.time.lowerBound < time }...].first(
            where: counts
        )
    }

    func holder(hitBy fault: FaultRecord) -> (instance: String, since: ClosedRange<Int64>)? {
        let earlier = self.claims[..<self.claims.countInFront { $0.time < fault.requestedStart }]
        guard let (time, claimant) = earlier.last, let claimant, fault.hit.contains(claimant)
        else { return nil }
        return (claimant, time...time)
    }

    func unknown(during time: Range<Int64>) -> [UnknownTime] {
        let first = self.unreadable[self.unreadable.countInFront { $0 < time.lowerBound }...].first
        guard let first, first < time.upperBound else { return [] }
        return [UnknownTime(first..<time.upperBound, .unreadableLine)]
    }
}

extension UnknownReason {
    static let unreadableLine = Self("a line of the program was unreadable", mayHaveServed: true)
}
