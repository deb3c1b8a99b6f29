import Experiments
import Histories
import LabEvents
import LabPlatform
import Workloads

/// Tests whether a member serves a user-defined workload, with the requests and the process of one of the load's clients.
///
/// A further client would stop in the middle of its work, and another process lacks what belongs to the
/// connection. Either could hold or lose a lock, and make a checker convict a healthy system.
struct OwnProbe: Sendable {
    /// After this many requests, the probe assumes that the generator has none of the wanted class.
    static let requestsMax = 200

    /// The number of the load's client, counted from 1.
    private let number: Int
    private let client: OwnClient
    private let generator: OwnGenerator
    private let session: RunSession

    /// Nil if no client of the load uses the member, or the workload is a built-in one.
    init?(of member: String, on target: any LoadTarget, session: RunSession) {
        guard let generator = session.generator,
            let (index, route) = target.firstClient(of: member, in: session.experiment)
        else { return nil }
        self.number = index + 1
        self.client = OwnClient(of: member, through: route.connect(index, nil), session: session)
        self.generator = generator
        self.session = session
    }

    /// The error that shows that the member does not serve such requests; nil also if the generator has failed.
    func error(of wanted: OperationClass) async -> String? {
        let isLoading = self.session.liveState.snapshot.phase == .load
        return isLoading ? await self.watchLoad(for: wanted) : await self.send(until: wanted)
    }

    /// Sends the idle client's next request; nil if the generator has failed.
    func sendNext() async -> (request: OwnRequest, outcome: Outcome, error: String)? {
        guard let request = await self.generator.next(for: self.number) else { return nil }
        let result = await self.client.send(request, label: History.probeLabel, for: self.number)
        await self.generator.note(result.id, of: self.number)
        return (request, result.outcome, result.error)
    }

    /// Sends the idle client's requests until one has the wanted class.
    private func send(until wanted: OperationClass) async -> String? {
        var error: String?
        for _ in 0..<Self.requestsMax {
            guard let result = await self.sendNext() else { return nil }
            error = result.outcome == .ok ? nil : result.error
            // Each further timeout would take seconds.
            if result.request.isReadOnly == (wanted == .read) || result.outcome == .info { break }
        }
        return error
    }

    /// Waits for the next such request of the load through this member, or else takes any other.
    private func watchLoad(for wanted: OperationClass) async -> String? {
        let (experiment, recorder) = (self.session.experiment, self.session.recorder)
        let interval = Duration.seconds(Double(experiment.clients) / experiment.rate)
        let first = recorder.inspect(\.operations.count)
        var error: String? = "no answer"
        await pollUntil(within: experiment.timeout + .seconds(1) + interval * 3) {
            let isSeen = recorder.inspect { history in
                let ended = history.operations[first...].filter {
                    $0.member == self.client.member && !$0.isOpen && !$0.isCanary
                }
                let own = ended.filter { history.operationClass($0) == wanted }
                if let last = own.last(where: { $0.outcome == .ok }) ?? own.last ?? ended.last {
                    error = last.outcome == .ok ? nil : history.labels[Int(last.error)]
                }
                return !own.isEmpty
            }
            return isSeen || self.session.liveState.endsEarly
        }
        return self.session.liveState.endsEarly ? nil : error
    }
}

extension LoadTarget {
    /// The first client of the load that uses a member, numbered from 0.
    func firstClient(of member: String, in experiment: Experiment) -> (Int, LoadRoute)? {
        for number in 0..<experiment.clients {
            let route = self.route(ofClient: number, pinning: experiment.pinning)
            if let route, route.name == member { return (number, route) }
        }
        return nil
    }
}
